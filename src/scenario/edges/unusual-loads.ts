/** Workloads that are unusual in one way: their length, their number of nodes, or what happens to the clients' messages. */

import { countContendingClients } from '../../history/lock-spec.js';
import { CHECKS_OF_ONE_CLIENT, declaresMeaning, meaningOf } from '../../history/meaning.js';
import { findBoundary } from '../../system/clients/transactions.js';
import {
  buildFirstRequest,
  type ClusterOptions,
  describeCluster,
  drawCall,
  type Edge,
  type EdgeBasis,
  type Fields,
  findMarked,
} from './basis.js';
import { findLedger } from './moves.js';
import { carriesTx } from './retries.js';

const NETWORK = { delay: { exponential: '3ms' } };
const CLIENTS = ['c1', 'c2', 'c3'];

interface LoadOptions extends Pick<ClusterOptions, 'losesRequests'> {
  /** The initial balance of each account of a ledger. */
  balance?: number;
}

/** Returns the keys of a scenario with this workload. */
export function describeLoad(
  basis: EdgeBasis,
  workload: Fields,
  { balance = 10, losesRequests }: LoadOptions = {},
): Fields {
  const { system, setup, isExact, awaitsService, warmUpMs, mayMove } = basis;
  const mayRedirect = mayMove || !system.spec.checks.some((name) => CHECKS_OF_ONE_CLIENT.includes(name));
  // The clients of a built-in protocol wait for a leader by themselves.
  const patience = !isExact && {
    ...(awaitsService
      ? { awaitService: true, readBack: true }
      : { periods: [{ at: '0ms', for: `${warmUpMs}ms`, think: `${2 * warmUpMs}ms` }] }),
    think: { uniform: ['0ms', '20ms'] },
    ...(mayRedirect && basis.contacts.length > 1 && { redirect: true }),
  };
  const usual = { mix: setup.mix, amount: [1, 6], route: mayMove ? 'any' : 'own', ...patience };
  const config = findLedger(basis)?.configure(balance);
  const contending = Math.min(
    countContendingClients(system.spec.mutualExclusion),
    Number(workload.operations ?? Infinity),
  );
  // A scenario with a lone client is meant to have no concurrency.
  const clients = workload.clients === 1 ? 1 : Math.max(Number(workload.clients), contending);
  return { ...describeCluster(basis, { config, losesRequests }), workload: { ...usual, ...workload, clients } };
}

const SIZE_TITLES: Readonly<Record<number, string>> = { 1: 'a single node', 2: 'a pair of nodes', 11: 'eleven nodes' };

export function useOtherSize(basis: EdgeBasis): Edge[] {
  const { length: count } = basis.nodes;
  const operations = basis.isExact ? Math.max(12, 2 * count) : Math.max(30, 4 * count);
  return [
    {
      name: `size-${count}`,
      title: SIZE_TITLES[count] ?? `${count} nodes`,
      comment: 'Nothing may assume three nodes, or that a name has one digit.',
      requirements: findMarked(basis, 'sizes'),
      keys: { ...describeLoad(basis, { clients: count, operations }), network: NETWORK },
    },
  ];
}

/** The other workloads are too light to use up the permits of a semaphore, or to make readers and writers meet. */
export function crowdLock(basis: EdgeBasis): Edge[] {
  const contending = countContendingClients(basis.system.spec.mutualExclusion);
  if (contending === 1) return [];
  const clients = 2 * contending;
  return [
    {
      name: 'crowded-lock',
      title: 'more clients want the lock than it admits',
      comment: 'Each client asks again at once.',
      requirements: [],
      keys: { ...describeLoad(basis, { clients, operations: 10 * clients, think: '0ms' }), network: NETWORK },
    },
  ];
}

export function runLong(basis: EdgeBasis): Edge[] {
  return [
    {
      name: 'long-run',
      title: 'a long run',
      comment: 'Counters, logs and tables grow past the sizes that the other scenarios reach.',
      requirements: findMarked(basis, 'long-run'),
      keys: {
        ...describeLoad(basis, { clients: CLIENTS.length, operations: 300 }, { balance: 1000 }),
        network: NETWORK,
      },
    },
  ];
}

/** The other workloads leave clients time to think, so their transactions and scans seldom meet. */
export function contendForKeys(basis: EdgeBasis): Edge[] {
  const { spec, operations, defaultMix } = basis.system;
  const begin = findBoundary(operations, 'begin');
  if (begin === undefined && !declaresMeaning(spec, 'scan')) return [];
  // A scan may take no time, so it meets an update only if clients do not think. Write skew needs two transactions that both commit,
  // and more clients or many single writes would abort one of them.
  const load =
    begin === undefined
      ? { clients: 5, think: '0ms' }
      : { clients: 3, think: { uniform: ['0ms', '20ms'] }, mix: { ...defaultMix, [begin]: 20 } };
  // Each period has other keys in common.
  const periods = Array.from({ length: 20 }, (_, i) => ({
    at: `${250 * i}ms`,
    for: '200ms',
    think: load.think,
    contend: true,
  }));
  const workload = { ...load, operations: 400, periods, calm: 'all' };
  return [
    {
      name: 'contention',
      title: 'clients contend for a few keys',
      comment: 'Reads of several keys overlap the writes of those keys.',
      requirements: [],
      keys: { ...describeLoad(basis, workload), network: NETWORK },
    },
  ];
}

function listRequestTypes(basis: EdgeBasis, operations: readonly string[]): string[] {
  const calls = operations.map((name) => drawCall(basis, name, basis.nodes[0], { round: 0 }));
  return [...new Set(calls.flatMap((call) => buildFirstRequest(basis, call, 't')?.type ?? []))];
}

/** A client that misses a reply may never release a lock, or stop halfway through a program. Only a system that tolerates loss must recover from that. */
function survivesLostReply({ system: { spec, operations }, isExact }: EdgeBasis, operation: string): boolean {
  const { joinsTransaction } = operations[operation];
  const needsFollowUp =
    'program' in operations[operation] || meaningOf(spec, operation) === 'acquire' || joinsTransaction;
  return isExact || spec.tolerates.loss || !needsFollowUp;
}

/** Nodes may forward requests and replies to each other, so each fault names a client. */
export function loseReplies(basis: EdgeBasis): Edge[] {
  const { system, isExact, isSimulated } = basis;
  const updates = (findLedger(basis)?.operations ?? basis.updates).filter((name) => survivesLostReply(basis, name));
  const requests = listRequestTypes(basis, [...updates, findBoundary(system.operations, 'commit') ?? []].flat());
  const replies = Object.entries(system.spec.messages).flatMap(([type, { answers = '', alsoAnswers = [] }]) =>
    [answers, alsoAnswers].flat().some((request) => requests.includes(request)) ? type : [],
  );
  if (replies.length === 0) return [];
  const load = describeLoad(
    basis,
    {
      clients: CLIENTS.length,
      // With fewer, the reply to every update might be lost, which would leave the run undecided.
      operations: 54,
      amount: [4, 12],
      redirect: undefined,
      // Something must show that the system works after the losses.
      calm: isExact || system.finalRead !== undefined ? undefined : 'all',
    },
    { losesRequests: true },
  );
  // A short timeout saves time, but the operations of a system file may be slow.
  const keepsTimeout = system.limits?.timeout !== undefined || (isSimulated && system.specifications === undefined);
  const limits = keepsTimeout ? load.limits : { ...Object(load.limits), timeout: '1s' };
  // No node misses a message, so the final state must be right even if the system does not tolerate loss.
  const tolerates = isExact ? undefined : { loss: true };
  const faults = replies.flatMap((message) => CLIENTS.map((to) => ({ at: '0ms', loss: 0.3, only: { message, to } })));
  return [
    {
      name: 'lost-replies',
      title: 'replies and refusals are lost',
      comment: 'Clients never learn some results, so later reads must show what became of those requests.',
      requirements: findMarked(basis, 'lost-replies'),
      keys: { ...load, faults, limits, tolerates },
    },
  ];
}

/** Only the checks of money know a step that repeats a `tx` as a retry. For the others, the network repeats the request. */
export function repeatRequests(basis: EdgeBasis): Edge[] {
  const moves = findLedger(basis)?.operations ?? [];
  const withTx = basis.updates.filter((name) => !moves.includes(name) && carriesTx(basis, name));
  const types = listRequestTypes(basis, withTx);
  if (types.length === 0) return [];
  const describeRepeats = (workload: Fields, fault: Fields) => ({
    ...describeLoad(basis, { clients: CLIENTS.length, ...workload }),
    network: NETWORK,
    faults: types.flatMap((message) => CLIENTS.map((from) => ({ ...fault, only: { message, from } }))),
    // Only the copies are late, so nothing between the nodes is reordered.
    tolerates: { duplication: true, reordering: true },
  });
  const comment = 'A request with the transaction ID of an earlier one is a retry, and must not take effect again.';
  const requirements = findMarked(basis, 'retries');
  const afterWarmUp = (ms: number) => `${basis.warmUpMs + ms}ms`;
  const soon = describeRepeats({ operations: 60 }, { at: '0ms', duplicate: 0.5 });
  const late = describeRepeats(
    { duration: afterWarmUp(7000) },
    { at: '0ms', for: afterWarmUp(300), duplicate: 1, by: { uniform: ['6s', '6500ms'] } },
  );
  return [
    { name: 'repeated-requests', title: 'requests arrive twice', comment, requirements, keys: soon },
    {
      name: 'late-repeats',
      title: 'requests arrive again after hundreds of others',
      comment,
      requirements,
      keys: late,
    },
  ];
}
