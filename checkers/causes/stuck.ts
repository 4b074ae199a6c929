import type { History } from '../../src/history/history.js';
import { type Deed, first, shown, type Transaction, transactionsOf } from '../atomic-commit/transactions.js';
import { nameBallot, type Poll, stepOf } from '../consensus/watch.js';
import { groupsFor } from '../evidence/concerned.js';
import { holdersIn } from '../evidence/holders.js';
import { nodeAt } from '../evidence/lives.js';
import { operationsOf } from '../evidence/operations.js';
import { type Order, ordersOf } from '../evidence/orders.js';
import { isBelow, nameValue } from '../evidence/paxos-words.js';
import { often } from '../verdict/counted.js';
import { type Argument, step, withCause } from '../verdict/findings.js';
import { begunAt, lockOn, type Trail, trailOf, transactionIn } from './trail.js';

/** One cluster's share of a transaction, as far as it had come before the row `end`. */
interface Share {
  trail: Trail;
  order: Order;
  group: number;
  end: number;
  /** The polls that count for its entry and for the decision on it. */
  entry: Poll | undefined;
  decision: Poll | undefined;
  /** Of two-phase commit, in all clusters. */
  deeds: readonly Deed[];
}

/** What a transaction goes through, in this order: one cluster may only be waiting for the other, which has come less far. */
const STAGES: readonly ((share: Share) => Argument | undefined)[] = [
  (share) => (share.entry === undefined ? notProposed(share) : undefined),
  (share) => notChosen(share, share.entry),
  (share) => notExecuted(share, share.entry),
  decidedElsewhere,
  (share) => notChosen(share, share.decision),
  (share) => notExecuted(share, share.decision),
  notTold,
  notDecided,
];

/** Where a transaction had got stuck before a row; undefined where nothing shows that it had. */
export function whyStuck(history: History, tx: string, end = history.length): Argument | undefined {
  const [trail, order] = [trailOf(history), ordersOf(history).get(tx)];
  if (trail === undefined || order === undefined) return undefined;
  const { watch } = trail;
  const groups = groupsFor(history, order);
  // Where leaders do not tell their own votes, nobody knows what was chosen.
  if (groups.some((group) => group < 0 || watch.silent.has(group))) return undefined;
  const deeds = (transactionsOf(history).get(order.tx)?.deeds ?? []).filter(({ row }) => row < end);
  const shares = groups.map((group): Share => {
    const polls = trail.pollsFor(group, order.tx).filter((poll) => begunAt(poll) < end);
    const [entry, decision] = [true, false].map((isEntry) => {
      const all = polls.filter(({ instance }) => (instance.phase === watch.ordered) === isEntry);
      const executed = all.find((poll) => poll.chosen! < end && trail.executionsOf(group, poll.instance)[0] < end);
      return executed ?? all.find(({ chosen }) => chosen! < end) ?? all.at(-1);
    });
    return { trail, order, group, end, entry, decision, deeds };
  });
  return STAGES.flatMap((stage) => shares.map(stage)).find((cause) => cause !== undefined);
}

/**
 * What kept a system from rest, in which the message of this row was sent again and again: the transaction that it names, or else the
 * first that was left prepared; or that it goes to the wrong node of another cluster.
 */
export function whyRestless(history: History, repeated: number, end: number): Argument | undefined {
  const tx = repeated < 0 ? undefined : transactionIn(history, repeated);
  const isOpen = (one: Transaction) =>
    one.concerned.some(
      (group) => first(one, 'hold', group) && !first(one, 'post', group) && !first(one, 'release', group),
    );
  const stuck = tx ?? [...transactionsOf(history).values()].find(isOpen)?.tx;
  const [trail, cause] = [trailOf(history), stuck === undefined ? undefined : whyStuck(history, stuck, end)];
  if (trail === undefined || cause !== undefined || tx === undefined) return cause;
  const group = trail.watch.groupOf(addressee(history, repeated));
  const leader = trail.leaderAt(group, end);
  if (leader === undefined || leader.node === nodeAt(history, repeated)) return undefined;
  const isForLeader = (row: number) =>
    history.type[row] === history.type[repeated] && addressee(history, row) === leader.node;
  if (trail.sendsAbout(tx).some(isForLeader)) return answeredAstray(trail, tx, leader.node, nodeAt(history, repeated));
  return [
    `it never went to ${leader.node}, which leads ${trail.watch.nameCluster(group)}`,
    step(`${leader.node} is elected`, leader.row),
  ];
}

/** A leader hears of a transaction again and again, and speaks of it only to another node of the asker's cluster. */
function answeredAstray(trail: Trail, tx: string, leader: string, asker: string): Argument | undefined {
  const { history, watch } = trail;
  const isBack = (row: number) => watch.groupOf(addressee(history, row)) === watch.groupOf(asker);
  const back = trail.sendsAbout(tx).filter((row) => nodeAt(history, row) === leader && isBack(row));
  const last = back.at(-1);
  if (last === undefined || back.some((row) => addressee(history, row) === asker)) return undefined;
  const sent = `${leader} sent its ${history.types[history.type[last]]} to ${addressee(history, last)}`;
  return [`${sent}, and never to ${asker}`, step(sent, last)];
}

/** What an operation was waiting for at a row: its transaction, or of a read the leader of its account. */
export function whyWaiting(history: History, operation: number, end: number): Argument | undefined {
  const [clause, ...steps] = waitedFor(history, operation, end) ?? [];
  // What never happened by then may have happened later.
  const isFinal = clause === waitedFor(history, operation, history.length)?.[0];
  return clause === undefined ? undefined : [isFinal ? clause : `as long as the client waited: ${clause}`, ...steps];
}

function waitedFor(history: History, operation: number, end: number): Argument | undefined {
  const { tx, account, amount } = operationsOf(history).asked(operation);
  if (amount !== undefined) return whyStuck(history, String(tx), end);
  const [trail, group] = [trailOf(history), holdersIn(history).ofAccount(String(account), end)];
  if (trail === undefined || group < 0 || trail.watch.silent.has(group)) return undefined;
  const leader = trail.leaderAt(group, end);
  if (leader === undefined) return [`nobody ever came to lead ${trail.watch.nameCluster(group)}`];
  const { node, ballot, row } = leader;
  const lock = lockOn(trail, node, String(account), end);
  if (lock !== undefined) {
    const held = `${node} held account ${account} for ${lock.tx}`;
    return withCause(whyStuck(history, lock.tx, end), held, step(held, lock.row));
  }
  const isIdle = !trail.polls.some((poll) => poll.ballot.key === ballot.key && begunAt(poll) < end);
  return [
    `${node} had been elected and reports no lock on account ${account}${isIdle ? '; no transaction had gone through its ballot yet' : ''}`,
    step(`${node} is elected`, row),
  ];
}

function notProposed(share: Share): Argument | undefined {
  const { trail, order, group, end, deeds } = share;
  const { history, watch } = trail;
  const sends = trail
    .sendsAbout(order.tx)
    .filter((row) => row < end && watch.groupOf(addressee(history, row)) === group);
  // What is aborted need not be prepared any more.
  if (deeds.some(({ does }) => does === 'abort')) return undefined;
  const held = deeds.find(({ does }) => does === 'hold');
  if (sends.length === 0)
    return held && [`nobody ever asked ${watch.nameCluster(group)} to prepare ${order.tx}`, shown(held)];
  const { leader, cause } = reception(share, sends);
  if (leader === undefined) return cause;
  const [beside, ...steps] = obstacle(share, leader);
  return [`${cause[0]}, and never proposed it${beside}`, cause[1], ...steps];
}

/** Whether one of these messages reached who led the cluster just then, and in words what became of them. */
function reception(
  { trail, order, group, end }: Share,
  sends: readonly number[],
): { leader?: string; cause: Argument } {
  const { history, watch, leaderAt, cameAt } = trail;
  const cluster = watch.nameCluster(group);
  const latest = leaderAt(group, end);
  if (latest === undefined) return { cause: [`nobody ever came to lead ${cluster}`] };
  const came = sends.filter((row) => cameAt(row) < end);
  const heard = came.find((row) => addressee(history, row) === leaderAt(group, cameAt(row))?.node);
  const last = heard ?? came.at(-1) ?? sends.at(-1)!;
  const [what, to] = [`the ${history.types[history.type[last]]} for ${order.tx}`, addressee(history, last)];
  if (heard !== undefined)
    return { leader: to, cause: [`${to}, leader of ${cluster}, got ${what}`, step(`${to} gets it`, cameAt(last))] };
  const sent = step('it is sent', last);
  if (came.length === 0)
    return {
      cause: [`${what} to ${cluster} was sent ${often(sends.length)}, never came, and was not sent again`, sent],
    };
  const reached = [...new Set(came.map((row) => addressee(history, row)))].join(', ');
  const why = `${what} reached only ${reached}, not leading then; the latest leader of ${cluster} is ${latest.node}`;
  return { cause: [why, step(`${latest.node} is elected`, latest.row), sent] };
}

/** What else was so when a leader did not propose, as the rest of a sentence. */
function obstacle({ trail, order, group, end }: Share, leader: string): Argument {
  const { history } = trail;
  const accounts = [order.account, order.to];
  const [lock] = accounts.flatMap((account) => lockOn(trail, leader, account, end) ?? []);
  if (lock !== undefined) {
    const held = `held account ${lock.account} for ${lock.tx}`;
    return [`, nor its abort: it ${held}`, step(`${leader} ${held}`, lock.row)];
  }
  const before = trail.polls.filter((poll) => poll.group === group && begunAt(poll) < end);
  const orders = before.flatMap(({ value }) => ordersOf(history).get(value.tx ?? '') ?? []);
  const [refusal] = accounts.flatMap((account): Argument[] => {
    const other = orders.findLast((one) => one.account === account || one.to === account);
    const refused = `${other?.tx}, the last to use account ${account}, had been refused`;
    return other?.refused === undefined ? [] : [[refused, step(refused, other.refused)]];
  });
  const last = before.at(-1);
  if (last === undefined || !(last.chosen! < end) || begunAt(last) > order.row) return withCause(refusal, '');
  const { key } = last.instance;
  return withCause(
    refusal,
    `, nor anything else after ${key}, though that had been chosen`,
    step(`${key} is chosen`, last.chosen),
  );
}

function notChosen({ trail: { watch }, order, group, end }: Share, poll: Poll | undefined): Argument | undefined {
  if (poll === undefined || poll.chosen! < end) return undefined;
  const other = watch.pollsOf(group, poll.instance).find(({ chosen }) => chosen! < end);
  const votes = [...poll.votes.values()].filter((row) => row < end);
  const instead = other === undefined ? '' : `; ${nameValue(other.value)} was chosen there`;
  return [
    `${order.tx} was proposed as ${watch.nameInstance(group, poll.instance)}, and never chosen, with the votes of ${watch.shareOf(votes.length, group)}${instead}`,
    step('it is proposed', begunAt(poll)),
    stepOf('votes', votes),
  ];
}

function notExecuted({ trail, order, group, end }: Share, poll: Poll | undefined): Argument | undefined {
  const { watch } = trail;
  if (poll === undefined || trail.executionsOf(group, poll.instance)[0] < end) return undefined;
  const chosen = `${order.tx} was chosen as ${watch.nameInstance(group, poll.instance)}`;
  const gap = watch.chosenUpTo(group) + 1;
  if (gap >= poll.instance.number)
    return [`${chosen}, and no node reports to have carried that out`, step(chosen, poll.chosen)];
  const tried = watch.pollsOf(group, { key: `${watch.ordered} ${gap}` });
  const isSkipped = tried.every(({ ballot }) => isBelow(ballot, poll.ballot));
  const why = isSkipped
    ? `nothing, not even a no-op, was proposed in ${nameBallot(poll.ballot)}`
    : 'no majority ever voted';
  return [
    `${chosen}, and waits behind a gap: for ${watch.ordered} ${gap} ${why}`,
    step(`what had been proposed for number ${gap}`, tried.at(-1)?.proposal?.row),
    step(chosen, poll.chosen),
  ];
}

function decidedElsewhere({ trail, order, group, entry, decision }: Share): Argument | undefined {
  if (entry === undefined || decision === undefined || decision.instance.number === entry.instance.number)
    return undefined;
  return [
    `${order.tx} was prepared as ${trail.watch.nameInstance(group, entry.instance)}, and its decision proposed under number ${decision.instance.number} instead of the same one`,
    step('it is prepared', begunAt(entry)),
    step('the decision is proposed', begunAt(decision)),
  ];
}

/** Somebody has decided, and this cluster has not followed. */
function notTold(share: Share): Argument | undefined {
  if (!isInDoubt(share)) return undefined;
  const { trail, order, group, deeds } = share;
  const ended = deeds.find((deed) => deed.group !== group && (deed.does === 'post' || deed.does === 'release'));
  const unsent = `nobody ever sent ${trail.watch.nameCluster(group)} the decision on ${order.tx}`;
  return unheeded(share, ['commit', 'abort']) ?? (ended && [unsent, shown(ended)]);
}

/** Nobody has decided: a vote has not been given, or the coordinator has made nothing of it. */
function notDecided(share: Share): Argument | undefined {
  const { trail, order, group, deeds } = share;
  if (!isInDoubt(share)) return undefined;
  const asked = deeds.find(({ does, to = '' }) => does === 'prepare' && trail.watch.groupOf(to) === group);
  if (asked === undefined) return unheeded(share, ['vote']);
  if (deeds.some((deed) => deed.does === 'vote' && deed.group === group)) return undefined;
  return [
    `${trail.watch.nameCluster(group)} prepared ${order.tx}, and never sent its vote`,
    step('it is asked', asked.row),
  ];
}

function isInDoubt({ group, decision, deeds }: Share): boolean {
  return decision === undefined && deeds.some((deed) => deed.does === 'hold' && deed.group === group);
}

/** What became of the messages by which a cluster was to come to its decision. */
function unheeded(share: Share, kinds: readonly Deed['does'][]): Argument | undefined {
  const { trail, group, deeds } = share;
  const told = deeds.filter(({ does, to = '' }) => kinds.includes(does) && trail.watch.groupOf(to) === group);
  if (told.length === 0) return undefined;
  const { leader, cause } = reception(
    share,
    told.map(({ row }) => row),
  );
  return leader === undefined ? cause : [`${cause[0]}, and never proposed a decision`, cause[1]];
}

function addressee({ participants, to }: History, row: number): string {
  return participants[to[row]];
}
