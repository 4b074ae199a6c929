import type { Body } from '../../../hosts/node-api/message.js';
import { createAcceptLog } from './accept-log.js';
import { NO_BALLOT } from './ballot.js';
import { type CheckpointPart, createCatchUp } from './catch-up.js';
import type { LogCheckpoint } from './checkpoint.js';
import { createLogExecutor } from './executor.js';
import type { PaxosIo } from './io.js';
import { createLockTable } from './locks.js';

/** Creates a node that has executed the log up to a slot, and captures its messages and timers. */
function createNodeAt(executed: number, state = '', ...open: number[]) {
  const sent: Body[] = [];
  const timers: (() => void)[] = [];
  const io = {
    send: (_to: string, body: Body) => void sent.push(body),
    record() {},
    after: (_ms: number, action: () => void) => ({ cancel() {}, at: timers.push(action) }),
  } as unknown as PaxosIo;
  const log = createAcceptLog();
  const executor = createLogExecutor(io, log, createLockTable(), {
    execute: () => undefined,
    decide: () => undefined,
    save: () => state,
    load() {},
  });
  executor.load({
    executed,
    open: open.map((number) => [number, { tx: `t${number}` }]),
    results: [],
    changedBy: [],
    state,
  });
  log.trim(executed);
  return { sent, timers, log, executor, catchUp: createCatchUp(io, log, executor, 100) };
}

test('splits a long checkpoint into parts and reassembles them despite reordering and duplicates', () => {
  const state = '"'.repeat(500_000);
  const { sent, catchUp } = createNodeAt(90, state);
  catchUp.sendMissing('n2', { executed: 3, open: [] });
  expect(sent.length).toBeGreaterThan(1);
  expect(sent.filter((body) => JSON.stringify(body).length > 2 ** 20)).toEqual([]);
  const parts = sent as (Body & CheckpointPart)[];
  const behind = createNodeAt(3).catchUp;
  const received = [...parts.slice(1).reverse(), parts[1]!, parts[0]!].map((part) => behind.receivePart('n1', part));
  expect(received.slice(0, -1).every((checkpoint) => checkpoint === undefined)).toBe(true);
  expect(received.at(-1)).toMatchObject({ executed: 90, state } satisfies Partial<LogCheckpoint>);
  expect(
    parts
      .map((part) => createNodeAt(90).catchUp.receivePart('n1', part))
      .every((checkpoint) => checkpoint === undefined),
  ).toBe(true);
});

test('does not send a node another checkpoint until the cooldown has passed', () => {
  const { sent, timers, catchUp } = createNodeAt(90);
  const sendMissing = () => catchUp.sendMissing('n2', { executed: 3, open: [] });
  sendMissing();
  sendMissing();
  expect(sent).toHaveLength(1);
  timers.shift()!();
  sendMissing();
  expect(sent).toHaveLength(2);
});

test('sends nothing to a node that is ahead, and a checkpoint to one that needs a discarded decision', () => {
  const { sent, catchUp } = createNodeAt(90);
  catchUp.sendMissing('n2', { executed: 95, open: [93] });
  expect(sent).toEqual([]);
  catchUp.sendMissing('n2', { executed: 90, open: [88] });
  expect(sent).toMatchObject([{ type: 'CHECKPOINT', executed: 90 }]);
  const waiting = createNodeAt(90, '', 88);
  expect(waiting.catchUp.receivePart('n1', sent[0] as Body & CheckpointPart)).toMatchObject({ executed: 90, open: [] });
});

test('sends a checkpoint instead of entries that are too long for one message', () => {
  const { sent, log, executor, catchUp } = createNodeAt(0);
  for (const number of [1, 2])
    log.learn({ number, phase: 'entry', ballot: NO_BALLOT, value: { tx: `t${number}`, data: 'x'.repeat(200_000) } });
  executor.advance();
  catchUp.sendMissing('n2', { executed: 1, open: [] });
  catchUp.sendMissing('n2', { executed: 0, open: [] });
  expect(sent.map(({ type }) => type)).toEqual(['CATCH-UP', 'CHECKPOINT']);
});

test('ignores a checkpoint that would undo an executed decision', () => {
  const { sent, catchUp } = createNodeAt(90, '', 88);
  catchUp.sendMissing('n2', { executed: 3, open: [] });
  const [part] = sent as (Body & CheckpointPart)[];
  expect(createNodeAt(89).catchUp.receivePart('n1', part!)).toBeUndefined();
  expect(createNodeAt(89, '', 88).catchUp.receivePart('n1', part!)).toMatchObject({ executed: 90 });
});
