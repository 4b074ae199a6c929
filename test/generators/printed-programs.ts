import { createDraws } from '../../src/features/search/generate/draws.js';
import type { SystemSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';

/** Small programs of three members, which print a seeded execution in a given style. Times are in ms. */

const MEMBERS = ['n1', 'n2', 'n3'];
const peersOf = (member: string) => MEMBERS.filter((other) => other !== member);
const perMember = <Value>(create: () => Value) => Object.fromEntries(MEMBERS.map((member) => [member, create()]));

function createProgram(seed: number, sections: Partial<SystemSpec>, kinds: string[] = []) {
  const queue: { time: number; action(): void }[] = [];
  const events: object[] = [];
  let now = 0;
  const record = (event: object, body: object) => events.push({ t: now * 1e6, ...event, body: JSON.stringify(body) });
  return {
    draw: createDraws(seed, 'printed program'),
    after: (ms: number, action: () => void) => void queue.push({ time: now + ms, action }),
    print: (member: string, kind: string, fields: object = {}, notBefore = now - 5) =>
      record(
        { v: 'run', k: 'member-event' },
        { member, life: 1, notBefore: notBefore * 1e6, printed: true, event: { kind, ...fields } },
      ),
    request(at: string, name: string, result: object = {}) {
      record({ v: 'client', k: 'invoke', node: 'c1' }, { do: name, at });
      record({ v: 'client', k: 'ok', node: 'c1' }, result);
    },
    run(): History {
      while (queue.length > 0) {
        const { time, action } = queue.sort((a, b) => a.time - b.time).shift()!;
        now = time;
        action();
      }
      now += 20_000;
      record({ v: 'run', k: 'settled' }, {});
      const declared = Object.fromEntries(kinds.map((kind) => [kind, { says: kind, fields: {} }]));
      const spec = {
        ...minimalHeader().spec,
        open: true,
        members: { count: 3, others: [] },
        events: declared,
        ...sections,
      };
      return historyFromEvents(
        { spec, host: 'sim', nodes: MEMBERS, clients: ['c1'], accounts: perMember(() => 100) },
        events as never,
      );
    },
  };
}

export const SEND_STYLES = [
  'at once',
  'before the increment',
  'delayed',
  'delayed with the current clock',
  'outside the lock',
] as const;
export const RECEIPT_STYLES = [
  'after the merge',
  'before the merge',
  'before the increment',
  'of the message',
  'none',
] as const;
export type ClockBug = 'no max' | 'no increment on receipt' | 'no increment on send' | 'own clock ignored';

/** A member asks its peers, which reply, and later sends them a notice. */
export function printClocks(
  seed: number,
  sendStyle: (typeof SEND_STYLES)[number],
  receiptStyle: (typeof RECEIPT_STYLES)[number],
  variation?: ClockBug | 'max of own and stamp + 1',
): History {
  const { draw, after, print, request, run } = createProgram(seed, { lamportClock: { ticks: [] } });
  const clocks = perMember(() => 0);
  const sharesTick = draw.chance(0.5);
  const sleep = draw.pick([1000, 3000]);

  function send(from: string, type: string, receivers: string[]): void {
    const before = clocks[from];
    const stamp = variation === 'no increment on send' ? before : ++clocks[from];
    for (const to of receivers) {
      const show = (clock: number) => print(from, 'send', { type, to, clock });
      if (sendStyle === 'at once') show(stamp);
      else if (sendStyle === 'before the increment') show(before);
      else
        after(sendStyle === 'outside the lock' ? 2 : sleep, () => show(sendStyle === 'delayed' ? stamp : clocks[from]));
      after(sleep + draw.integer(1, 4), () => receive(to, from, type, stamp));
    }
  }
  function receive(member: string, from: string, type: string, stamp: number): void {
    const before = clocks[member];
    const merged =
      variation === 'no max' ? before : variation === 'own clock ignored' ? stamp : Math.max(before, stamp);
    clocks[member] = merged + Number(variation !== 'no increment on receipt');
    if (variation === 'max of own and stamp + 1') clocks[member] = Math.max(before, stamp + 1);
    const clock = [clocks[member], before, merged, stamp][RECEIPT_STYLES.indexOf(receiptStyle)];
    print(member, 'recv', { type: type.toUpperCase(), from, clock });
    if (type === 'ask') send(member, 'reply', [from]);
  }
  function broadcast(member: string, type: string): void {
    request(member, type);
    for (const receivers of sharesTick ? [peersOf(member)] : peersOf(member).map((peer) => [peer]))
      send(member, type, receivers);
  }
  for (let round = 0; round < 8; round++)
    for (const member of draw.sample(MEMBERS, 1 + (round % 3))) {
      const start = round * 60_000 + draw.integer(0, 2000);
      for (const [i, type] of ['ask', 'notice', 'notice'].entries())
        after(start + i * 20_000, () => broadcast(member, type));
    }
  return run();
}

/** A clock with a seeded mix of habits: sleeps at any step, late reads of the clock, and ticks that print nothing. */
export function printClocksCarelessly(seed: number, bug?: 'no max'): History {
  const { draw, after, print, request, run } = createProgram(seed, { lamportClock: { ticks: [] } });
  const clocks = perMember(() => 0);
  const [beforeSendLine, beforeTransmit, beforeMerge, beforeReceiptLine] = [0, 1, 2, 3].map(() => {
    const [min, max] = draw.pick([
      [0, 0],
      [0, 0],
      [0, 0],
      [1, 24],
      [1000, 1000],
      [500, 3000],
    ]);
    return (action: () => void) => (max === 0 ? action() : after(draw.integer(min, max), action));
  });
  const sendShows = draw.integer(0, 2);
  const receiptShows = draw.integer(0, 5);
  const restamps = draw.chance(0.3);
  const hasSilentTicks = draw.chance(0.3);
  const replies = draw.chance(0.7);
  function send(from: string, type: string, receivers: string[]): void {
    const stamp = ++clocks[from];
    beforeSendLine(() => {
      for (const to of receivers) {
        print(from, 'send', { type, to, clock: [stamp, stamp - 1, clocks[from]][sendShows] });
        beforeTransmit(() => after(1, receive.bind(null, to, from, type, restamps ? clocks[from] : stamp)));
      }
    });
  }
  function receive(member: string, from: string, type: string, stamp: number): void {
    if (receiptShows > 3) print(member, 'recv', { type, from, clock: receiptShows === 4 ? stamp : clocks[member] });
    beforeMerge(() => {
      const before = clocks[member];
      const merged = (clocks[member] = Math.max(before, bug ? 0 : stamp) + 1);
      beforeReceiptLine(() => {
        const clock = [merged, before, stamp, clocks[member]][receiptShows];
        if (clock !== undefined) print(member, 'recv', { type, from, clock });
        if (type === 'ask' && replies) send(member, 'reply', [from]);
      });
    });
  }
  const duration = draw.pick([30, 3000, 60_000]);
  for (let i = draw.integer(2, 12); i > 0; i--)
    after(draw.integer(10, duration), () => {
      const member = draw.pick(MEMBERS);
      request(member, 'ask');
      clocks[member] += Number(hasSilentTicks);
      send(member, 'ask', peersOf(member));
    });
  return run();
}

/** Two members ping each other without replies, and n1 has unprinted ticks. The simulator takes it all for one exchange. */
export function printPings(seed: number, receiptStyle: (typeof RECEIPT_STYLES)[number], hasBug: boolean): History {
  const { draw, after, print, request, run } = createProgram(seed, { lamportClock: { ticks: [] } });
  const clocks = perMember(() => 0);
  for (let round = 1; round <= 30; round++)
    after(round * 100, () => {
      const [from, to] = draw.sample(['n1', 'n2'], 2);
      request(from, 'ping');
      clocks[from] += from === 'n1' ? 6 : 1;
      const stamp = clocks[from];
      const before = clocks[to];
      print(from, 'send', { type: 'ping', to, clock: stamp }, 0);
      clocks[to] = Math.max(before, hasBug ? 0 : stamp) + 1;
      const clock = [clocks[to], before, clocks[to] - 1, stamp][RECEIPT_STYLES.indexOf(receiptStyle)];
      after(3, () => print(to, 'recv', { type: 'ping', from, clock }));
    });
  return run();
}

/** The bug leaves the clock unchanged at a local event. */
export function printEarlyLocalEvents(seed: number, hasBug: boolean): History {
  const { draw, after, print, request, run } = createProgram(seed, { lamportClock: { ticks: ['work'] } }, ['work']);
  const clocks = perMember(() => 0);
  for (let round = 0; round < 12; round++)
    after(round * 1000, () => {
      const [from, to] = draw.sample(MEMBERS, 2);
      request(from, 'work');
      for (let i = draw.integer(1, 2); i > 0; i--)
        print(from, 'work', { clock: hasBug ? clocks[from] : clocks[from]++ });
      print(from, 'send', { type: 'ping', to, clock: ++clocks[from] });
      clocks[to] = Math.max(clocks[to], clocks[from]) + 1;
      after(100, () => print(to, 'recv', { type: 'ping', from, clock: clocks[to] }));
    });
  return run();
}

export const LOCK_STYLES = [
  'one line each',
  'a release for each peer',
  'a request for each peer',
  'replies instead of an entry',
  'every line twice',
  'leaving after the release',
] as const;

/** The bug lets two members in. */
export function printLock(
  seed: number,
  style: (typeof LOCK_STYLES)[number] | 'entering before the wait' | 'a silent way out' | 'leaving after a sleep',
  hasBug: boolean,
): History {
  const mutualExclusion = { request: 'request', enter: 'enter', leave: 'leave' };
  const { draw, after, print, run } = createProgram(seed, { mutualExclusion }, Object.values(mutualExclusion));
  const waiting: (() => void)[] = [];
  let free = hasBug ? 2 : 1;
  function work(member: string, rounds: number): void {
    const show = (kind: string, isPerPeer = false) => {
      for (let i = isPerPeer || style === 'every line twice' ? 2 : 1; i > 0; i--) print(member, kind);
    };
    function enter(): void {
      if (style !== 'entering before the wait') show('enter');
      after(draw.integer(1000, 1500), () => {
        const lateness = style === 'leaving after a sleep' ? 1000 : style === 'leaving after the release' ? 3 : 0;
        const leave = () => show('leave', style === 'a release for each peer');
        if (style !== 'a silent way out' || rounds % 2 === 0) after(lateness, leave);
        after(1, waiting.shift() ?? (() => free++));
        if (rounds > 1) after(lateness + draw.integer(10, 500), () => work(member, rounds - 1));
      });
    }
    show('request', style === 'a request for each peer');
    if (style === 'replies instead of an entry' || style === 'entering before the wait') show('enter');
    if (free === 0) return void waiting.push(enter);
    free--;
    enter();
  }
  for (const member of MEMBERS) after(draw.integer(0, 300), () => work(member, 5));
  return run();
}

export const SNAPSHOT_PRINTERS = ['each member', 'the initiator', 'the adapter'] as const;
export const CHANNEL_STYLES = ['a sum', 'only if not empty', 'each message', 'a list'] as const;

/** Money is always in flight. The bug leaves one message out. */
export function printSnapshots(
  seed: number,
  printer: (typeof SNAPSHOT_PRINTERS)[number],
  style: (typeof CHANNEL_STYLES)[number],
  hasBug: boolean,
): History {
  const snapshots = { begin: 'snapshot', marker: 'marker', record: 'record', channel: 'channel' };
  const { draw, after, print, request, run } = createProgram(seed, { snapshots, transit: { message: 'pay' } }, [
    'record',
    'channel',
  ]);
  const nameOf = draw.pick<(round: number) => unknown>([(round) => round, () => 1, () => undefined]);
  const wrongRound = hasBug ? draw.integer(0, 3) : -1;
  function take(round: number): void {
    const initiator = draw.pick(MEMBERS);
    const snapshot = nameOf(round);
    const states = perMember(() => 100);
    const channels = MEMBERS.flatMap((from) => peersOf(from).map((to) => ({ from, to }))).flatMap((ends, i) => {
      const amounts = Array.from({ length: draw.integer(Number(i === 0), 2) }, () => draw.integer(1, 9));
      for (const amount of amounts) states[ends.from] -= amount;
      if (round === wrongRound && i === 0) amounts.pop();
      const total = amounts.reduce((a, b) => a + b, 0);
      const shown = [[total], total > 0 ? [total] : [], amounts, [`[${amounts.join(', ')}]`]][
        CHANNEL_STYLES.indexOf(style)
      ];
      return shown.map((amount) => ({ ...ends, amount }));
    });
    request(initiator, 'snapshot', printer === 'the adapter' ? { states, channels } : {});
    const show = (owner: string, ms: number, kind: string, fields: object) =>
      printer === 'the initiator'
        ? print(initiator, kind, { snapshot, ...fields })
        : after(ms + draw.integer(0, 900), () => print(owner, kind, { snapshot, ...fields }));
    if (printer === 'the adapter') return;
    for (const account of MEMBERS) show(account, 0, 'record', { account, balance: states[account] });
    for (const channel of channels) show(channel.to, 1000, 'channel', channel);
  }
  for (let round = 0; round < 4; round++) after(round * 5000, () => take(round));
  return run();
}

/** A causal broadcast, whose line follows a sleep of `sleep` ms. The bug delivers each message on arrival. */
export function printBroadcasts(seed: number, sleep: number, hasBug: boolean): History {
  const delivery = { order: 'causal' as const, messages: ['post'], deliver: 'deliver', id: ['text'] };
  const { draw, after, print, request, run } = createProgram(seed, { delivery }, ['deliver']);
  const known = perMember(() => new Set<number>());
  function post(member: string, text: number): void {
    const causes = [...known[member]];
    function deliver(peer: string): void {
      if (!hasBug && !causes.every((cause) => known[peer].has(cause))) return after(500, () => deliver(peer));
      known[peer].add(text);
      print(peer, 'deliver', { text });
    }
    request(member, 'post');
    known[member].add(text);
    after(sleep, () => print(member, 'send', { type: 'post', text }));
    for (const peer of peersOf(member)) after(sleep + draw.integer(1, 9000), () => deliver(peer));
  }
  for (let text = 0; text < 24; text++) after(text * 1000, () => post(MEMBERS[text % 3], text));
  return run();
}
