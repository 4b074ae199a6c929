/** Writes the steps of an edge scenario. If the specification fixes the results, a model of the balances supplies them. */

import { createLatestWrites } from '../../system/clients/latest-writes.js';
import {
  type ClusterOptions,
  clientAt,
  type Drawing,
  describeCluster,
  drawCall,
  type EdgeBasis,
  type EdgeCall,
  type Fields,
  routeCall,
  withSourceOperations,
} from './basis.js';
import { createBalanceModel, type EdgeLedger, findLedger, listBasicMoves, type Move } from './moves.js';

interface StepOptions {
  at?: string;
  requirement?: string | undefined;
  /** Further keys of the step. */
  keys?: Fields;
  /** Expects nothing, and does not wait until the nodes have settled. */
  isHurried?: boolean;
}

export interface Script {
  add(step: Fields): void;
  call(call: EdgeCall, keys?: Fields): void;
  /** Requests a move, and returns the result that the model gives it. The system must have a ledger. */
  move(move: Move, options?: StepOptions): string;
  /** Calls each operation of the mix once at a node, the updates first. A ledger moves one coin. */
  round(at: string, drawing: Drawing, options?: StepOptions): void;
  /** Waits until restarted nodes serve reads again. No update is sent meanwhile, because it could hide what they have lost. */
  awaitReads(): void;
  /** Waits until they serve updates too. */
  awaitUpdates(): void;
  /** Reads the keys and accounts of the latest updates at every node, if the specification does not fix the results. */
  readBack(): void;
  readAccounts(): void;
  /** Returns the keys of a scenario that has the steps so far, and then reads what they wrote. */
  finish(options?: Pick<ClusterOptions, 'losesRequests'>): Fields;
}

interface ScriptOptions {
  ledger?: EdgeLedger | undefined;
  /** Whether the balances must stay as they are. */
  sendsNoUpdates?: boolean;
}

/** Replicas may still write after the reply to an update, and restarted nodes need a moment to come up. */
export const SETTLING_TIME = '300ms';

/** Returns reads of the latest keys that `calls` have written. The client of each node reads there, and so does the writer if it may move. */
function listReadBackSteps(basis: EdgeBasis, calls: readonly EdgeCall[]): Fields[] {
  const { system, nodes, updates, mayMove } = basis;
  const reads = [...new Set([...basis.reads, ...(system.finalRead?.operations ?? [])])];
  const latest = createLatestWrites(system, reads);
  for (const { at, operation: name, args } of calls)
    if (updates.includes(name)) latest.add({ name, arguments: args }, clientAt(basis, at));
  return latest.list().flatMap(({ read, writer }, round) =>
    nodes.map((node) => {
      const drawn = drawCall(basis, read.name, node, { round });
      const { at, args } = routeCall(basis, { ...drawn, args: { ...drawn.args, ...read.arguments } });
      return { client: mayMove ? writer : clientAt(basis, at), at, do: { [read.name]: args } };
    }),
  );
}

export function createScript(basis: EdgeBasis, initialBalance = 10, options: ScriptOptions = {}): Script {
  const { isExact, awaitsService, warmUpMs, contacts } = basis;
  const { ledger = findLedger(basis), sendsNoUpdates } = options;
  const model = ledger && createBalanceModel(ledger, initialBalance);
  const warmUp: Fields[] = warmUpMs === 0 ? [] : [{ wait: `${warmUpMs}ms` }];
  const steps: Fields[] = awaitsService ? [{ until: sendsNoUpdates ? 'serving reads' : 'serving' }] : [...warmUp];
  const calls: EdgeCall[] = [];
  const listReadBack = () => (awaitsService ? listReadBackSteps(basis, calls) : []);

  function toStep({ at, operation, args }: EdgeCall, keys: Fields = {}): Fields {
    return { client: clientAt(basis, at), at, do: { [operation]: args }, ...keys };
  }

  function call(one: EdgeCall, keys?: Fields): void {
    calls.push(one);
    steps.push(toStep(one, keys));
  }

  function listAccountReads(): Fields[] {
    return Object.entries(model?.balances ?? {}).flatMap(([account, balance]) => {
      const read = ledger!.read(account);
      return read === undefined ? [] : [toStep(read, isExact ? { expect: { balance } } : {})];
    });
  }

  function move(one: Move, { at = contacts[0], requirement, keys, isHurried }: StepOptions = {}): string {
    const result = model!.move(one);
    call(ledger!.move(one, at), { ...keys, ...(isExact && !isHurried && { expect: { result }, requirement }) });
    // Without a pause, money may still be in flight, or an account locked.
    if (!isHurried) steps.push({ until: 'settled' });
    return result;
  }

  return {
    add: (step) => void steps.push(step),
    call,
    move,
    round(at, drawing, options = {}) {
      const [from, to] = ledger?.accounts ?? [];
      // A system file's generators may never draw this move, so its nodes may reject it as malformed.
      if (ledger !== undefined) move({ from, to, amount: 1 }, isExact ? { ...options, at } : { at });
      const others = withSourceOperations(basis, [...basis.updates, ...basis.reads]).filter(
        (name) => !isExact || !ledger?.operations.includes(name),
      );
      for (const operation of others) call(drawCall(basis, operation, at, drawing), options.keys);
    },
    awaitReads() {
      const until = basis.reads.length > 0 ? 'serving reads' : 'serving';
      steps.push(...(awaitsService ? [{ wait: SETTLING_TIME }, { until: 'settled' }, { until }] : warmUp));
    },
    awaitUpdates: () => void steps.push(...(awaitsService ? [{ until: 'serving' }] : [])),
    readBack: () => void steps.push(...listReadBack()),
    readAccounts: () => void steps.push(...listAccountReads()),
    finish({ losesRequests } = {}) {
      const finalState = isExact && model && { finally: { balances: { ...model.balances } } };
      const cluster = describeCluster(basis, { config: ledger?.configure(initialBalance), losesRequests });
      return { ...cluster, steps: [...steps, ...listReadBack(), ...listAccountReads()], ...finalState };
    },
  };
}

/** Requests the basic moves at each contact, and returns them with the results of the model. */
export function runBasicMoves({ contacts }: EdgeBasis, ledger: EdgeLedger, script: Script, unit: number) {
  return contacts.flatMap((at, i) =>
    listBasicMoves(ledger, unit, i === 0 ? 't' : `${at}-t`).map((move) => ({
      move,
      at,
      result: script.move(move, { at }),
    })),
  );
}
