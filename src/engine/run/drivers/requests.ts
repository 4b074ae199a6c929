import { accountsByCluster, areNodeAccounts, createAccountSampler } from '../../../runtime/clients/account-sampler.js';
import { accountsInArguments, nodesServing, transferShareOf } from '../../../runtime/clients/operation.js';
import type { OperationCompletion, OperationRequest } from '../../../runtime/clients/session.js';
import { createStickyContacts, nodeAfter } from '../../../runtime/clients/sticky-contacts.js';
import { keyedRandom, pickWeighted } from '../../../runtime/node-api/random.js';
import type { ScenarioWorkload } from '../../scenario/scenario.js';
import type { WorkloadContext } from './driver.js';

/** Generates the operations of a workload, and chooses the nodes to contact. */
export interface RequestGenerator {
  /** Returns a client's nth operation. Its name, accounts and amount depend only on the seed, the client and the ordinal. */
  generate(client: string, clientIndex: number, ordinal: number): OperationRequest;
  /** Call when an operation has completed, so that `route: sticky` can leave a node that did not reply. */
  observe(client: string, request: OperationRequest, completion: OperationCompletion): void;
}

export function createRequestGenerator(workload: ScenarioWorkload, context: WorkloadContext): RequestGenerator {
  const { mix, amount, route, keys, crossShard } = workload;
  const { seed, nodes, accounts, placement, operations, config, workloadRevision } = context;
  const hasNodeAccounts = areNodeAccounts(accounts, nodes);
  const sampler =
    keys &&
    createAccountSampler(
      // Skew applies within a cluster, so a node that holds only its own account must not count as one.
      hasNodeAccounts ? [accounts] : accountsByCluster(accounts, placement.latest.holders),
      keys,
      crossShard && crossShard / transferShareOf(mix, operations),
    );
  const nodeSampler = hasNodeAccounts ? sampler : undefined;
  const contacts = createStickyContacts();
  const { contactIn } = contacts;
  const state = {};
  const indefinite = new Map<string, number>();
  let generated = 0;

  return {
    generate(client, clientIndex, ordinal) {
      const draw = (purpose: string) => keyedRandom(seed, purpose, client)(ordinal);
      const pickNode = (among: readonly string[]): string => {
        if (route === 'sticky') return contactIn(among);
        return among[(route === 'own' ? clientIndex : Math.floor(draw('route') * among.length)) % among.length]!;
      };
      // Draws are keyed, so a transfer that samples its pair gets this node as the sender.
      const at = nodeSampler?.pair(draw)[0] ?? pickNode(nodes);
      const name = pickWeighted(draw('mix'), mix);
      const operation = operations[name]!;
      const args = operation.draw({
        at,
        client,
        clientIndex,
        indefinite: indefinite.get(client) ?? 0,
        draw,
        nodes,
        accounts,
        sampler,
        placement: placement.latest,
        amount,
        config,
        workloadRevision,
        state,
        ordinal: generated++,
      });
      const map = placement.of(client);
      if (route === 'sticky') {
        for (const [contact, account] of Object.entries(operation.contacts ?? {}))
          args[contact] = contactIn(map.holders(String(args[account])));
      }
      const serving = nodesServing(operation, args, map);
      const request = { at: serving === undefined ? at : pickNode(serving), name, operation, arguments: args };
      return route === 'sticky' ? { ...request, contacts } : request;
    },

    observe(client, { at, operation, arguments: args }, { kind, repliers = [] }) {
      if (kind === 'info') indefinite.set(client, (indefinite.get(client) ?? 0) + 1);
      if (route !== 'sticky') return;
      const contacted = [at, ...Object.keys(operation.contacts ?? {}).map((contact) => args[contact])];
      for (const cluster of new Set(accountsInArguments(operation, args).map(placement.of(client).holders))) {
        const contact = contactIn(cluster);
        // An operation that began before the contact last changed says nothing about the current one.
        if (!contacted.includes(contact)) continue;
        const fallback = kind === 'info' ? nodeAfter(contact, cluster) : contact;
        contacts.setContact(cluster, repliers.findLast((node) => cluster.includes(node)) ?? fallback);
      }
    },
  };
}
