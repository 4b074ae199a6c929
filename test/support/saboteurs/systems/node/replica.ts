/**
 * Every architecture but `failover`. Each update has an *owner*, which executes it and logs it as an entry. Other nodes forward
 * requests to the owner. If the architecture has copies, the owner sends its entries to the others after a delay, and a node
 * serves reads itself once it has what the client's token names. Nothing leaves a node before its log is durable.
 */

import { createWriteAheadLog } from '../../../../../src/banks/common/paxos/write-ahead-log.js';
import { ERROR_CODES } from '../../../../../src/history/error-codes.js';
import type { Body } from '../../../../../src/hosts/node-api/message.js';
import type { NodeContext } from '../../../../../src/hosts/node-api/program.js';
import { sum } from '../../../../../src/support/numbers.js';
import { type Blueprint, isRead } from '../blueprint.js';
import {
  type Clock,
  type Command,
  GIVE_UP_MS,
  listNodes,
  type Outcome,
  repeatUntil,
  type StartService,
} from './service.js';
import { createStateMachine, keyOf } from './state-machine.js';

interface Entry {
  origin: string;
  /** The origin's clock before this entry. */
  after: Clock;
  command: Command;
}

const ENTRIES_PER_MESSAGE = 200;
/** An endless timer that is faster only makes the simulation of long outages slow. */
const MIN_TICK_MS = 200;
const FORWARD_TIMEOUT_MS = 1000;
const BATCH_MS = 10;

export const startReplica: StartService = (node, system, balances) => {
  const { architecture, sabotage, timerMs, follower, replication } = system;
  const hasCopies = architecture === 'replicas' || architecture === 'causal';
  const log = openLog(node, system, balances);
  const send = (dest: string, body: Body) => log.whenDurable(() => isAlone || node.send(dest, body));
  const mayLose = system.tolerates.loss === true || system.tolerates.crashes === true;
  const sendUntil = (isDone: () => boolean, action: () => void) =>
    mayLose ? repeatUntil(node, timerMs, isDone, action) : action();
  const forwarded = new Map<string, (outcome: Outcome) => void>();
  const acknowledged = new Map(node.peers.map((peer) => [peer, 0]));
  let waiting: { isReady: () => boolean; resume: () => void }[] = [];
  let isFlushPlanned = false;
  /** Whether the node has taken over, with the sabotage "has a split brain". It then never speaks to the others again. */
  let isAlone = false;

  function ownerOf(command: Command): string {
    if (isAlone || architecture === 'causal' || (hasCopies && isRead(command.kind))) return node.id;
    const nodes = listNodes(node);
    const hash = architecture === 'shards' ? sum([...keyOf(command)].map((letter) => letter.codePointAt(0)!)) : 0;
    return nodes[hash % nodes.length]!;
  }

  function executeHere(command: Command, respond: (outcome: Outcome) => void): void {
    const outcome = log.execute(system.data === 'holds' ? { ...command, nowMs: node.now() / 1e6 } : command);
    const token = { ...command.token };
    for (const [origin, count] of Object.entries(log.clock)) token[origin] = Math.max(token[origin] ?? 0, count);
    const reply = () => log.whenDurable(() => respond({ ...outcome, token }));
    if (!hasCopies || isAlone || isRead(command.kind)) return reply();
    if (replication === 'synchronous') {
      const count = log.own.length;
      waitUntil(() => acknowledged.values().every((one) => one >= count), reply);
      return flush();
    }
    reply();
    if (replication === 'delayed') planFlush();
  }

  function waitUntil(isReady: () => boolean, resume: () => void): void {
    waiting.push({ isReady, resume });
  }

  function resumeWaiting(): void {
    const ready = waiting.filter(({ isReady }) => isReady());
    waiting = waiting.filter((one) => !ready.includes(one));
    for (const { resume } of ready) resume();
  }

  const flush = () => node.peers.forEach(flushTo);

  function tick(): void {
    for (const peer of node.peers) sendEntries(peer, 0);
    node.after(Math.max(timerMs, MIN_TICK_MS), tick);
  }

  function planFlush(): void {
    if (isFlushPlanned) return;
    isFlushPlanned = true;
    node.after(timerMs, () => {
      isFlushPlanned = false;
      flush();
    });
  }

  /** For each peer: the number of entries that it was sent. */
  const flushed = new Map<string, number>();
  /** The peers whose entries are being repeated. A new flush must not restart that timer, or steady updates would keep it from firing. */
  const repeating = new Set<string>();

  function flushTo(peer: string): void {
    sendEntries(peer, flushed.get(peer) ?? 0);
    flushed.set(peer, log.own.length);
    if (!mayLose || repeating.has(peer)) return;
    repeating.add(peer);
    const isDone = () => acknowledged.get(peer)! >= flushed.get(peer)! && repeating.delete(peer);
    node.after(timerMs, () => repeatUntil(node, timerMs, isDone, () => sendEntries(peer, 0)));
  }

  function sendEntries(peer: string, start: number): void {
    for (let i = Math.max(start, acknowledged.get(peer)!); i < log.own.length; i += ENTRIES_PER_MESSAGE)
      send(peer, { type: 'entries', entries: log.own.slice(i, i + ENTRIES_PER_MESSAGE) });
  }

  function execute(command: Command, respond: (outcome: Outcome) => void): void {
    const owner = ownerOf(command);
    if (owner !== node.id) return forward(owner, command, respond);
    const { token = {} } = command;
    if (!hasCopies || isAlone || sabotage === 'ignores the session' || log.covers(token))
      return executeHere(command, respond);
    waitUntil(
      () => log.covers(token),
      () => executeHere(command, respond),
    );
    sendUntil(
      () => log.covers(token),
      () => {
        for (const peer of node.peers) if ((token[peer] ?? 0) > (log.clock[peer] ?? 0)) send(peer, { type: 'pull' });
      },
    );
  }

  function forward(owner: string, command: Command, respond: (outcome: Outcome) => void): void {
    if (follower === 'refuses') return respond({ code: ERROR_CODES.temporarilyUnavailable.code });
    forwarded.set(command.id, respond);
    sendUntil(
      () => !forwarded.has(command.id),
      () => send(owner, { type: 'forward', command }),
    );
    if (sabotage === 'has a split brain')
      node.after(GIVE_UP_MS, () => {
        if (!forwarded.delete(command.id)) return;
        isAlone = true;
        executeHere(command, respond);
      });
    if (follower === 'gives up')
      node.after(FORWARD_TIMEOUT_MS, () => forwarded.delete(command.id) && respond({ code: ERROR_CODES.timeout.code }));
  }

  if (hasCopies && replication === 'periodic') tick();
  else if (hasCopies && log.own.length > 0) planFlush();
  return {
    execute,
    handlers: {
      forward({ src, body }) {
        const command = body.command as Command;
        executeHere(command, (outcome) => node.send(src, { type: 'outcome', id: command.id, outcome }));
      },
      outcome({ body }) {
        forwarded.get(body.id as string)?.(body.outcome as Outcome);
        forwarded.delete(body.id as string);
      },
      pull: ({ src }) => sendEntries(src, 0),
      entries({ src, body }) {
        log.receive(body.entries as Entry[]);
        send(src, { type: 'acknowledge', count: log.clock[src] ?? 0 });
        resumeWaiting();
      },
      acknowledge({ src, body }) {
        acknowledged.set(src, Math.max(acknowledged.get(src)!, body.count as number));
        resumeWaiting();
      },
    },
  };
};

/** A node's data, with the entries that led to it. */
function openLog(node: NodeContext, system: Blueprint, balances: Record<string, number>) {
  const machine = createStateMachine(system, balances);
  const entries: Entry[] = [];
  const own: Entry[] = [];
  const clock: Clock = {};
  /** The entries that wait for earlier ones, by origin and number. */
  const early = new Map<string, Entry>();
  const wal = system.tolerates.crashes ? createWriteAheadLog<Entry>(node.disk, () => entries) : undefined;
  const ignoresOthers = system.sabotage === 'has a replica that never applies' && node.id === listNodes(node).at(-1);
  const writesLate = system.sabotage === 'replies before it writes its batch';
  const covers = (token: Clock) => Object.entries(token).every(([origin, count]) => (clock[origin] ?? 0) >= count);

  function apply(entry: Entry): Outcome {
    const { origin, after, command } = entry;
    entries.push(entry);
    if (origin === node.id) own.push(entry);
    clock[origin] = (after[origin] ?? 0) + 1;
    if (ignoresOthers && origin !== node.id) return {};
    // An entry's clock has a greater sum than that of each entry before it.
    return machine(command, `${String(sum(Object.values(after))).padStart(9, '0')} ${origin}`);
  }

  function append(entry: Entry): Outcome {
    if (writesLate) node.after(BATCH_MS, () => wal!.append(entry));
    else wal?.append(entry);
    return apply(entry);
  }

  const findNext = () =>
    node.peers.map((peer) => early.get(`${peer} ${clock[peer] ?? 0}`)).find((entry) => entry && covers(entry.after));

  wal?.recovered.forEach(apply);
  return {
    own,
    clock,
    covers,
    whenDurable: (action: () => void) => (wal === undefined ? action() : wal.whenDurable(action)),
    execute: (command: Command) =>
      isRead(command.kind) ? machine(command) : append({ origin: node.id, after: { ...clock }, command }),
    receive(received: Entry[]): void {
      for (const entry of received) early.set(`${entry.origin} ${entry.after[entry.origin] ?? 0}`, entry);
      for (let next = findNext(); next !== undefined; next = findNext()) append(next);
    },
  };
}
