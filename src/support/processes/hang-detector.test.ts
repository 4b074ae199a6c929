import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  createCpuBudget,
  createHangDetector,
  type GroupSample,
  HANG_CHECK_MS,
  sampleProcessTree,
} from './hang-detector.js';

/** Returns after how many seconds, and why, a process in the given state is declared hung under a limit of 10 s. */
function detect(sampleAt: (ms: number) => GroupSample | undefined, isStarting = false): [number, string] {
  let ms = 0;
  const check = createHangDetector(10_000, isStarting, () => sampleAt(ms));
  for (;;) {
    ms += HANG_CHECK_MS;
    const why = check();
    if (why !== undefined) return [Math.round(ms / 1000), why];
  }
}

const computing = (share: number) => (ms: number) => ({ cpuMs: 5000 + share * ms, isRunnable: true });

test('counts CPU time, so a process on a loaded machine gets longer', () => {
  expect(detect(computing(1))).toEqual([10, 'computed for 10 s']);
  expect(detect(computing(0.1))).toEqual([100, 'computed for 10 s']);
  expect(detect(computing(0))).toEqual([500, 'computed for 10 s']);
});

test('lets a starting process compute for longer, but not sleep for longer', () => {
  expect(detect(computing(1), true)).toEqual([120, 'computed for 120 s']);
  expect(detect(() => ({ cpuMs: 0, isRunnable: false }), true)).toEqual([10, 'was blocked for 10 s of real time']);
});

test('a budget of CPU time lasts longer on a loaded machine', () => {
  const lastsAt = (share: number) => {
    let ms = 0;
    const isSpent = createCpuBudget(
      60_000,
      () => ms,
      () => 7000 + share * ms,
    );
    while (!isSpent()) ms += 100;
    return Math.round(ms / 1000);
  };
  expect([1, 0.25].map(lastsAt)).toEqual([60, 240]);
});

test('falls back to real time if processes cannot be inspected', () => {
  expect(detect(() => undefined)).toEqual([30, 'ran for 30 s']);
  expect(detect(() => undefined, true)).toEqual([120, 'ran for 120 s']);
});

(process.platform === 'linux' ? test : test.skip)('a process that waits for a busy child is not asleep', async () => {
  const parent = spawn('/bin/sh', ['-c', '(echo; while :; do :; done) & wait'], { detached: true });
  try {
    await once(parent.stdout, 'data');
    expect(sampleProcessTree(parent.pid!)).toMatchObject({ isRunnable: true });
  } finally {
    process.kill(-parent.pid!, 'SIGKILL');
  }
});
