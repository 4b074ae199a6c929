import type { Body } from '../../../hosts/node-api/message.js';
import type { PaxosBallot } from './ballot.js';
import { createLeaderHeartbeat } from './heartbeat.js';
import type { PaxosIo } from './io.js';

const ballot: PaxosBallot = [1, 'n1'];
const progress = { executed: 0, open: [] };

/** Creates the heartbeat of leader n1. `beat` fires the next heartbeat timer. */
function createLeaderOf(...members: string[]) {
  const rounds: number[] = [];
  const timers: (() => void)[] = [];
  const lost: string[] = [];
  const io = {
    id: 'n1',
    members,
    send: (to: string, { round }: Body) => to === 'n2' && rounds.push(round as number),
    after: (_ms: number, action: () => void) => ({ cancel() {}, at: timers.push(action) }),
  } as unknown as PaxosIo;
  const heartbeat = createLeaderHeartbeat({
    io,
    ballot,
    intervalMs: 10,
    maxMissedRounds: 2,
    progress: () => progress,
    onTick() {},
    onFollowerLag() {},
    onQuorumLost: () => lost.push('majority'),
  });
  const reply = (src: string, round: number) => heartbeat.onReply(src, { ballot, round, progress });
  return { heartbeat, reply, rounds, lost, beat: () => timers.shift()!() };
}

test('confirms leadership only when a quorum replies to a round that started after the request', () => {
  const { heartbeat, reply, rounds, beat } = createLeaderOf('n1', 'n2', 'n3');
  const done: string[] = [];
  beat();
  heartbeat.confirmLeadership(() => done.push('first'));
  expect(rounds).toEqual([1, 2]);
  reply('n2', 1);
  heartbeat.confirmLeadership(() => done.push('second'));
  expect(done).toEqual([]);
  reply('n3', 2);
  expect([done, rounds]).toEqual([['first'], [1, 2, 3]]);
  reply('n2', 3);
  expect(done).toEqual(['first', 'second']);
});

test('a single node is its own quorum', () => {
  const { heartbeat, lost, beat } = createLeaderOf('n1');
  let isConfirmed = false;
  heartbeat.confirmLeadership(() => {
    isConfirmed = true;
  });
  for (let i = 0; i < 5; i++) beat();
  expect([isConfirmed, lost]).toEqual([true, []]);
});

test('reports a lost quorum when the followers stop replying', () => {
  const { reply, lost, rounds, beat } = createLeaderOf('n1', 'n2', 'n3');
  for (let i = 0; i < 5; i++) {
    beat();
    reply('n2', rounds.at(-1)!);
  }
  expect(lost).toEqual([]);
  for (let i = 0; i < 4 && lost.length === 0; i++) beat();
  expect(lost).toEqual(['majority']);
});

test('keeps leading and confirms when every reply arrives after the next round has started', () => {
  const { heartbeat, reply, lost, rounds, beat } = createLeaderOf('n1', 'n2', 'n3');
  const done: string[] = [];
  heartbeat.confirmLeadership(() => done.push('confirmed'));
  for (let i = 0; i < 5; i++) {
    beat();
    reply('n2', rounds.at(-2)!);
  }
  expect([done, lost]).toEqual([['confirmed'], []]);
});
