import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { readHistoryFile } from '../../../history/io/read.js';
import { replayRecordedRun } from '../../search/replay/replay.js';
import { RunEndedError, StepError } from './errors.js';
import { type LiveRunOptions, openLiveRun } from './live-run.js';
import { parseLiveScenario } from './live-scenario.js';

const out = mkdtempSync(join(tmpdir(), 'live-run-'));
afterAll(() => rmSync(out, { recursive: true }));

const SIM = { kind: 'sim' } as const;
const BROKER = { kind: 'nats', broker: 'embedded' } as const;

function open(system: string, options: Partial<LiveRunOptions> = {}, document: object = {}) {
  const scenario = parseLiveScenario({ scenario: 'live', system, ...document }, 'the prompt');
  return openLiveRun(scenario, { host: SIM, out, ...options });
}

const PAXOS = { nodes: { count: 6 }, config: { clusters: 2, items: 10 }, limits: { settle: '20s' } };
const transfer = (from: number, to: number, client = 'c1') => ({ client, do: { transfer: { from, to, amount: 1 } } });
const pay = { client: 'c1', at: 'n1', do: { transfer: { to: 'n2', amount: 1 } } };

describe.each([SIM, BROKER])('on host $kind', (host) => {
  test('steps return their results, and the closed history is that of the steps', async () => {
    const run = await open('mutex-ledger', { host });
    try {
      expect((await run.execute(pay)).completions).toMatchObject([
        { client: 'c1', kind: 'ok', result: { result: 'applied' } },
      ]);
      await expect(run.execute({ ...pay, at: 'n9' })).rejects.toThrow(StepError);
      await run.execute({ fault: { pause: 'n3' }, as: 'nap' });
      expect(run.activeFaults()).toEqual(['nap']);
      const { verdict, log } = await run.check();
      expect(verdict).toMatchObject({ verdict: 'unknown', because: expect.stringContaining('no violation so far') });
      expect(log!.header.clients).toEqual(['c1']);
    } finally {
      await run.close();
    }
    const { verdict, log } = await run.close();
    expect(verdict.verdict).toBe('pass');
    expect(log!.ending).toBe('sealed');
    expect(run.activeFaults()).toEqual([]);
    expect(run.steps()).toHaveLength(2);
    expect(replayRecordedRun(log!, readFileSync(run.path!), 'live').difference).toBeUndefined();
    await expect(run.execute(pay)).rejects.toThrow(RunEndedError);
  }, 60_000);

  test('an interrupt ends a step, and seals the history although a node is paused', async () => {
    const controller = new AbortController();
    const run = await open('mutex-ledger', { host, signal: controller.signal });
    await run.execute({ fault: { pause: 'n3' } });
    const step = run.execute(pay);
    await Promise.resolve();
    controller.abort();
    await expect(step).rejects.toThrow('the run has ended: interrupted');
    expect(await run.close()).toMatchObject({ broken: 'interrupted', verdict: { verdict: 'unknown' } });
    expect(readHistoryFile(run.path!).ending).toBe('sealed');
  }, 60_000);
});

test('a simulation with roles, faults and a migration is reproduced byte for byte', async () => {
  const run = await open('paxos-bank', {}, PAXOS);
  await run.execute({ together: [transfer(1, 2), transfer(3, 8, 'c2')] });
  expect((await run.execute({ until: 'leader of g1', as: 'old' })).node).toBe('n1');
  await run.execute({ fault: { crash: 'old' }, as: 'down' });
  await run.execute({ ...transfer(2, 9), background: true });
  expect(await run.execute({ until: { event: 'timer', node: 'n1' } })).toMatchObject({ timedOut: expect.any(String) });
  await run.execute({ heal: 'down' });
  await run.execute({ move: { accounts: [1], to: 'g2' } });
  expect((await run.execute(transfer(1, 7))).completions[0]!.result.result).toBe('applied');
  const { verdict, log } = await run.close();
  expect(verdict.verdict).toBe('pass');
  expect(log!.header.conditions).toMatchObject({ crashes: true, duplication: false });
  expect(replayRecordedRun(log!, readFileSync(run.path!), 'live').difference).toBeUndefined();
}, 60_000);

test('virtual time stands still between steps, and an idle hour is no failure', async () => {
  const run = await open('mutex-ledger');
  const before = run.progress().time;
  await run.history();
  expect(run.progress().time).toBe(before);
  await run.execute({ wait: '3600s' });
  await run.execute(pay);
  expect((await run.close()).verdict.verdict).toBe('pass');
});

test('an operation without a reply completes as info, and the run continues', async () => {
  const run = await open('mutex-ledger');
  await run.execute({ fault: { crash: 'n1' } });
  expect((await run.execute(pay)).completions).toMatchObject([{ kind: 'info', why: 'timeout' }]);
  expect(run.endReason()).toBeUndefined();
  await expect(run.execute({ heal: 'nothing' })).rejects.toThrow('no earlier step starts a fault "nothing"');
  await expect(run.execute({ ...pay, client: 'stranger' })).rejects.toThrow('this run has no client "stranger"');
  expect((await run.close()).verdict.verdict).not.toBe('fail');
});

test('a node that dies ends the run, and the caller is told', async () => {
  const exits: unknown[] = [];
  const run = await open(
    'mutex-ledger',
    { host: BROKER, onEvent: ({ k, node }) => void (k === 'exit' && exits.push(node)) },
    { nodes: { count: 1, run: { command: [process.execPath, '-e', 'process.exit(3)'] } } },
  );
  expect(await run.ended).toContain('n1 exited');
  expect(exits).toEqual(['n1']);
  expect((await run.close()).log!.ending).toBe('sealed');
}, 60_000);

test('a partition with "clients: true" also cuts off a client that is first used later', async () => {
  const run = await open('mutex-ledger');
  await run.execute({ fault: { partition: { isolate: 'n1' }, clients: true, drop: true } });
  const read = await run.execute({ client: 'c7', at: 'n1', do: 'balance' });
  expect(read.completions).toMatchObject([{ kind: 'info', why: 'timeout' }]);
  const { log } = await run.close();
  const drop = log!.kindOf('relay', 'drop');
  expect(log!.kind.includes(drop)).toBe(true);
  expect(replayRecordedRun(log!, readFileSync(run.path!), 'live').difference).toBeUndefined();
});

test('a mutant is caught before the run ends', async () => {
  const run = await open('mutex-ledger', {}, { nodes: { count: 3, run: { mutant: 'clock-without-max' } } });
  const everyone = ['n1', 'n2', 'n3'].map((at, i) => ({
    client: `c${i + 1}`,
    at,
    do: { transfer: { to: `n${((i + 1) % 3) + 1}`, amount: 1 } },
  }));
  await run.execute({ together: everyone });
  expect((await run.check()).verdict.verdict).toBe('fail');
  expect((await run.close()).verdict.verdict).toBe('fail');
});

test('an idle cluster keeps nothing on the heap for its heartbeats', async () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  let events = 0;
  const config = { clusters: 1, items: 10, heartbeatMs: 5 };
  const run = await open('paxos-bank', { onEvent: () => void events++ }, { nodes: { count: 3 }, config });
  async function measureAfter(wait: string) {
    await run.execute({ wait });
    collectGarbage();
    return { events, heap: process.memoryUsage().heapUsed };
  }
  const before = await measureAfter('10s');
  const after = await measureAfter('50s');
  await run.close();
  expect(after.events - before.events).toBeGreaterThan(80_000);
  // One small object per message would be more.
  expect((after.heap - before.heap) / (after.events - before.events)).toBeLessThan(12);
}, 60_000);
