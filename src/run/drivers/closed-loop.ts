import { type DurationDistribution, sampleDuration } from '../../node-api/duration.js';
import { keyedRandom, pickWeighted } from '../../node-api/random.js';
import { accountsInArguments } from '../workload/operation.js';
import type { ClientSession, OperationRequest } from '../workload/session.js';
import type { WorkloadContext } from './driver.js';

/** A closed-loop workload: each client waits for a think time, performs an operation to completion, and repeats. */
export interface ClosedLoop {
  /** The total across all clients. */
  operations: number;
  /** Weights by operation name. */
  mix: Readonly<Record<string, number>>;
  amount: readonly [number, number];
  think: DurationDistribution;
  /** `own` pins each client to one node, and `any` picks a random node for each operation. */
  route: 'own' | 'any';
}

/** Divides the operations among the clients and runs them. Calls `done` when all have completed. */
export function runClosedLoop(
  loop: ClosedLoop,
  clients: ReadonlyMap<string, Pick<ClientSession, 'perform'>>,
  context: WorkloadContext,
  done: () => void,
): void {
  const names = [...clients.keys()];
  let busy = names.length;
  for (const [clientIndex, client] of names.entries()) {
    const share = Math.floor(loop.operations / names.length) + (clientIndex < loop.operations % names.length ? 1 : 0);
    const think = keyedRandom(context.seed, 'think', client);
    let performed = 0;
    const next = (): void => {
      if (performed === share) {
        if (--busy === 0) done();
        return;
      }
      const pause = sampleDuration(loop.think, () => think(performed));
      context.schedule(context.now() + pause, () => {
        const request = generateRequest(loop, context, client, clientIndex, performed++);
        clients.get(client)!.perform(request, (completion) => {
          // A client that is permanently down skips its remaining operations.
          if (completion === undefined) performed = share;
          next();
        });
      });
    };
    next();
  }
  if (names.length === 0) done();
}

/** Generates a client's nth operation. It depends only on the seed, the client and the ordinal. */
export function generateRequest(
  loop: ClosedLoop,
  context: WorkloadContext,
  client: string,
  clientIndex: number,
  ordinal: number,
): OperationRequest {
  const random = (purpose: string) => keyedRandom(context.seed, purpose, client)(ordinal);
  const pickNode = (nodes: readonly string[]): string => {
    const node = loop.route === 'own' ? clientIndex : Math.floor(random('route') * nodes.length);
    return nodes[node % nodes.length]!;
  };
  const { nodes, accounts } = context;
  const at = pickNode(nodes);
  const name = pickWeighted(random('mix'), loop.mix);
  const operation = context.operations[name]!;
  const args = operation.draw({ at, nodes, accounts, amount: loop.amount, draw: random });
  const [account] = accountsInArguments(operation, args);
  return { at: account === undefined ? at : pickNode(context.holders(account)), name, operation, arguments: args };
}
