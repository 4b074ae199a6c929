/**
 * Snapshots without markers, which the first node coordinates, one at a time. Links may reorder messages.
 *
 * With `stop-the-world`, the nodes stop sending, and each records its state once it has all that was sent to it. Otherwise each
 * transfer has the number of its sender's latest snapshot, as in the algorithms of Lai and Yang and of Mattern. A node records its
 * state before it applies a transfer with a higher number, and one with a lower number was in flight.
 */

import type { NodeContext } from '../../../../../src/hosts/node-api/program.js';
import { sum } from '../../../../../src/support/numbers.js';
import type { Blueprint, Fields } from '../blueprint.js';
import { type Command, listNodes, type Outcome, type StartService } from './service.js';

type Respond = (outcome: Outcome) => void;

function startCoordinator(node: NodeContext, { algorithm, sabotage }: Blueprint) {
  const nodes = listNodes(node);
  const queue: { src: string; id: string; snapshot: unknown }[] = [];
  let round = 0;
  let stopped: Fields[] = [];
  let states: Fields[] = [];
  let late: Fields[] = [];
  const broadcast = (body: Fields) =>
    nodes.map((to) => node.send(to, { round, snapshot: queue[0]!.snapshot, ...body } as never));

  function begin(): void {
    stopped = [];
    states = [];
    late = [];
    round++;
    broadcast({ type: algorithm === 'stop-the-world' ? 'halt' : 'save' });
  }

  function finishIfComplete(): void {
    if (states.length < nodes.length) return;
    if (algorithm === 'stop-the-world') broadcast({ type: 'resume' });
    else if (late.length < sum(states.map(({ unreceived }) => unreceived))) return;
    const { src, id } = queue.shift()!;
    const balances = Object.fromEntries(states.map((state) => [state.node, state.balance]));
    const channels = late.map(({ from, to, amount }) => ({ from, to, amount }));
    node.send(src, { type: 'taken', id, fields: algorithm === 'collector' ? { balances, channels } : {} });
    if (queue.length > 0) begin();
  }

  return {
    start({ src, body }: Fields) {
      if (queue.push({ src, id: body.id, snapshot: body.snapshot }) === 1) begin();
    },
    halted({ body }: Fields) {
      if (stopped.push(body.sentTo) < nodes.length) return;
      const due = Object.fromEntries(nodes.map((to) => [to, sum(stopped.map((sentTo) => sentTo[to] ?? 0))]));
      broadcast({ type: 'save', due: sabotage === 'skips a message' ? {} : due });
    },
    state({ src, body }: Fields) {
      states.push({ ...body, node: src });
      finishIfComplete();
    },
    late({ src, body }: Fields) {
      if (body.round !== round || queue.length === 0) return;
      late.push({ ...body, to: src });
      finishIfComplete();
    },
  };
}

export const startMarkerlessSnapshots: StartService = (node, system, balances) => {
  const { names, algorithm, sabotage } = system;
  const [coordinator] = listNodes(node) as [string];
  const results = new Map<string, string>();
  const waiting = new Map<string, Respond>();
  const sentTo: Record<string, number> = {};
  /** What the node has sent minus what it has received. */
  let unreceivedMoney = 0;
  let received = 0;
  let balance = balances[node.id]!;
  let latest: Fields = { round: 0 };
  /** While the world is stopped: the round, the payments that wait, and the request to save that waits for transfers. */
  let halt: { round: number; deferred: (() => void)[]; save?: Fields } | undefined;

  function record({ round, snapshot }: Fields): void {
    if (round <= latest.round) return;
    latest = { round, snapshot };
    node.record(names.record!, { snapshot, balance });
    if (algorithm === 'counters') node.record(names.channel!, { snapshot, amount: unreceivedMoney });
    node.send(coordinator, { type: 'state', balance, unreceived: sum(Object.values(sentTo)) - received });
  }

  function recordIfDrained(): void {
    if (halt?.save !== undefined && received >= (halt.save.due[node.id] ?? 0)) record(halt.save);
  }

  function send({ tx, to, amount }: Command['args']): string {
    if (amount > balance) return 'refused';
    balance -= amount;
    unreceivedMoney += amount;
    sentTo[to] = (sentTo[to] ?? 0) + 1;
    node.send(to, { type: names.coins!, amount, ...(tx !== undefined && { tx }), after: latest });
    return 'applied';
  }

  function reportLate(sender: string, amount: number): void {
    const isMisfiled = sabotage === 'misfiles a transfer in flight';
    const from = isMisfiled ? node.peers.find((peer) => peer !== sender) : sender;
    const part = { from, amount: sabotage === 'skips a message' ? 0 : amount };
    if (algorithm === 'colors') node.record(names.channel!, { snapshot: latest.snapshot, ...part });
    node.send(coordinator, { type: 'late', round: latest.round, ...part });
  }

  function execute(command: Command, respond: Respond): void {
    const { id, kind, args } = command;
    if (kind === 'balance') return respond({ fields: { balance } });
    if (kind === 'snapshot') {
      waiting.set(id, respond);
      node.send(coordinator, { type: 'start', id, snapshot: args.snapshot });
    } else if (halt !== undefined) halt.deferred.push(() => execute(command, respond));
    else respond({ fields: { result: results.getOrInsertComputed(args.tx ?? id, () => send(args)) } });
  }

  const handlers = {
    [names.coins!]({ src, body: { amount, after } }: Fields) {
      if (algorithm !== 'stop-the-world' && sabotage !== 'records after a later transfer') record(after);
      balance += ++received % 7 === 0 && sabotage === 'applies an update twice' ? 2 * amount : amount;
      unreceivedMoney -= amount;
      if (algorithm === 'stop-the-world') recordIfDrained();
      else if (after.round < latest.round) reportLate(src, amount);
    },
    halt({ body: { round } }: Fields) {
      // This may overtake the message that ends the previous round.
      halt = { round, deferred: halt?.deferred ?? [] };
      node.send(coordinator, { type: 'halted', sentTo });
    },
    save({ body }: Fields) {
      if (halt === undefined) return record(body);
      halt.save = body;
      recordIfDrained();
    },
    resume({ body: { round } }: Fields) {
      if (halt?.round !== round) return;
      const { deferred } = halt!;
      halt = undefined;
      for (const run of deferred) run();
    },
    taken: ({ body: { id, fields } }: Fields) => waiting.get(id)!({ fields }),
  };
  return { execute, handlers: { ...startCoordinator(node, system), ...handlers } };
};
