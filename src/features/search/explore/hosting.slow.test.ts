import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { useSharedWorkers } from '../../../../test/support/shared-workers.js';
import type { Transport } from '../../../hosts/node-api/transport.js';
import { digestRun } from '../../../run/divergence.js';
import { SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { toPortableScenario } from '../../../run/open-system.js';
import { runWorkerPool } from '../../../run/worker-pool.js';
import { withNodeCommand, withSeed } from '../../../scenario/overrides.js';
import { parseScenario } from '../../../scenario/parse.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { observeActivities } from '../../../support/activity.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { discardPooledProcesses } from '../../simulators/lockstep/pool.js';
import { measureProfile } from '../generate/pilot.js';
import { createPilotScenario, searchSetupsOf } from '../generate/setups.js';
import { explore } from './explore.js';
import { measureNodes } from './measure-nodes.js';
import { createPilotRuns } from './pilot-runs.js';
import { createSeedTally } from './tally.js';
import { runFirstSeed, type SeedBatchResult, trySeeds } from './try-seeds.js';
import type { ExploreTask } from './worker.js';

const folder = mkdtempSync(join(tmpdir(), 'touchstone-hosting-'));
afterAll(() => {
  discardPooledProcesses();
  rmSync(folder, { recursive: true });
});

function scenarioOf(fields: object, script: string, transport: Transport = 'stdio'): Scenario {
  const parsed = parseScenario(JSON.stringify({ scenario: 'hosted', ...fields }), 'hosted.yaml', SCENARIO_CONTEXT);
  return withNodeCommand(parsed, [process.execPath, script], undefined, transport);
}

let scripts = 0;

/** Returns a scenario for an echo node. `onMessage` runs before each reply, and may change `echo`. */
function echoScenario(setup: string, onMessage: string, count = 2): Scenario {
  const script = join(folder, `node-${++scripts}.mjs`);
  writeFileSync(
    script,
    `import fs from 'node:fs';
    import { stdin, stdout } from 'node:process';
    import { createInterface } from 'node:readline';
    ${setup}
    createInterface({ input: stdin }).on('line', (line) => {
      const { src, dest, body } = JSON.parse(line);
      let { echo } = body;
      ${onMessage}
      const reply = { type: body.type + '_ok', in_reply_to: body.msg_id, ...(body.type === 'echo' && { echo }) };
      stdout.write(JSON.stringify({ src: dest, dest: src, body: reply }) + '\\n');
    });`,
  );
  return scenarioOf({ system: 'echo', nodes: { count }, workload: { operations: 6, clients: 2 } }, script);
}

const inProcesses = (scenario: Scenario, count: number) => trySeeds((seed) => withSeed(scenario, seed), 1, count);

/** Returns the result of a worker that hosts the nodes, or its reason for giving up. */
async function hosted(scenario: Scenario, count: number): Promise<SeedBatchResult | string> {
  const digest = digestRun(runFirstSeed(scenario, 1).history!);
  const task = { first: 1, count, earlier: createSeedTally(), requirements: undefined };
  const tasks = [{ ...task, scenario: toPortableScenario(scenario), hosting: { seed: 1, digest } }];
  let outcome: SeedBatchResult | string = 'no result';
  await runWorkerPool<ExploreTask, SeedBatchResult>({
    entry: 'src/features/search/explore/worker.ts',
    jobs: 1,
    next: () => tasks.shift(),
    onResult: (result) => (outcome = result),
    onHostingFailure(problem) {
      outcome = problem;
      return false;
    },
  });
  return outcome;
}

test('TypeScript nodes are hosted, and see the exports that change', async () => {
  writeFileSync(join(folder, 'counter.mts'), 'export let count = 0; export const increment = () => count++;');
  writeFileSync(join(folder, 'steps.mts'), 'export enum Step { One = 1 }');
  const setup = "import { count, increment } from './counter.mjs'; import { Step } from './steps.mjs';";
  const plain = echoScenario(setup, "if (increment() + Step.One !== count) echo = 'stale';");
  const scenario = withNodeCommand(plain, ['npx', 'tsx', join(folder, `node-${scripts}.mjs`)], undefined, 'stdio');
  expect(await hosted(scenario, 1)).toMatchObject({ tally: { pass: 1 } });
});

test('hosted nodes give the same runs under crashes, disk errors, and pauses within syncs', async () => {
  const faults = [
    { at: '0ms', for: '1500ms', 'slow-sync': ['n1', 'n2', 'n3'], by: '30ms' },
    { at: '600ms', for: '200ms', pause: 'busiest' },
    { when: { disk: 'sync', since: '900ms', nth: 1 }, for: '100ms', pause: 'sender' },
    { when: { disk: 'sync', since: '1100ms', nth: 1 }, for: '50ms', crash: 'sender' },
    { at: '1300ms', for: '150ms', 'disk-full': ['n1', 'n3'] },
    { at: '1600ms', for: '200ms', 'failed-sync': ['n2'] },
  ];
  const workload = { clients: 3, duration: '2s', think: '80ms', route: 'any' };
  const raft = join(PACKAGE_ROOT, 'bench', 'finding', 'raft-bank.mjs');
  const scenario = scenarioOf({ system: 'bank', workload, faults }, raft);
  expect(await hosted(scenario, 1)).toEqual(inProcesses(scenario, 1));
});

test('hosted nodes on NATS give the same runs', async () => {
  const node = join(PACKAGE_ROOT, 'examples', 'mutex-ledger', 'javascript', 'node.mjs');
  const scenario = scenarioOf({ system: 'mutex-ledger', workload: { operations: 6 } }, node, 'nats');
  expect(await hosted(scenario, 2)).toEqual(inProcesses(scenario, 2));
});

test('hosted nodes on touchstone/node give the same runs', async () => {
  const faults = [{ when: { disk: 'write', nth: 2 }, for: '50ms', crash: 'sender' }];
  const command = ['npx', 'tsx', join(PACKAGE_ROOT, 'examples', 'bank', 'typescript', 'node.mts')];
  const plain = scenarioOf({ system: 'bank', workload: { operations: 12 }, faults }, 'unused.mjs');
  const scenario = withNodeCommand(plain, command, undefined, 'stdio');
  expect(await hosted(scenario, 2)).toEqual(inProcesses(scenario, 2));
});

test('a hosted serve program may modify its messages, and sends what JSON makes of their values', async () => {
  const script = join(folder, 'served.mjs');
  writeFileSync(
    script,
    `import { serve } from ${JSON.stringify(join(PACKAGE_ROOT, 'dist/src/api/node.js'))};
    serve((node) => ({
      echo(request) {
        for (const value of [[1], [undefined], new Date(0), -0, NaN, { a: undefined }, new Map()]) {
          const body = { type: 'probe', value, list: [{ n: 1 }] };
          node.send(node.peers[0], body, (reply) => node.record('answer', { is: reply.body.is }));
          body.list[0].n++;
        }
        node.reply(request, { type: 'echo_ok', echo: request.body.echo });
        request.body.echo = 'modified';
      },
      probe(message) {
        const { value, list } = message.body;
        node.reply(message, { type: 'probe_ok', is: [typeof value, String(value), Object.is(value, -0), list[0].n++] });
      },
    }));`,
  );
  const scenario = scenarioOf({ system: 'echo', nodes: { count: 2 }, workload: { operations: 4 } }, script, 'nats');
  // The worker compares the whole history with that of the processes.
  expect(await hosted(scenario, 1)).toMatchObject({ tally: { pass: 1 } });
});

const MODULES = {
  'constants.mjs': `export const seen = []; const one = 1
    export { one as uno }
    export default function add(x) { seen.push(x); }
    export * from './more.mjs';`,
  'more.mjs': 'export class Box {} export const file = import.meta.url, text = "import.meta", self = this;',
  'counter.mjs': 'export let count = 0; export function increment() { count++; }',
  'mode.mjs': 'export function mode() { return 1; } export function change() { [mode] = [() => 2]; }',
  'ping.mjs': 'import { pong } from "./pong.mjs"; export const ping = 1; export const ask = () => pong();',
  'pong.mjs': 'import { ping } from "./ping.mjs"; export const pong = () => ping;',
};

describe('in a worker that has hosted other programs', () => {
  useSharedWorkers();

  test.each([
    ['listeners', 'process.on("x", () => {});', 'if (process.listenerCount("x") !== 1) echo = 0;'],
    ['environment', '', 'if ((process.env.ME ??= dest) !== dest) echo = 0;'],
    ['console', 'console.me = Math.random(); const me = console.me;', 'if (console.me !== me) echo = 0;'],
    ['exit code', '', 'if ((process.exitCode ??= Number(dest[1]) + 1) !== Number(dest[1]) + 1) echo = 0;'],
    [
      'uncaught exceptions',
      'process.on("uncaughtException", () => {});',
      'process.nextTick(() => { throw 1; }); queueMicrotask(() => { throw 2; }); Promise.reject(3);',
    ],
    ['open handles', 'new MessageChannel().port1.onmessage = () => {};', ''],
    ['lazily loaded globals', '', 'echo = structuredClone(echo); new TextEncoder();'],
  ])('hosted nodes have their own %s', async (_, setup, onMessage) => {
    expect(await hosted(echoScenario(setup, onMessage), 2)).toMatchObject({ tally: { runs: 2, pass: 2 } });
  });

  test.each([
    [
      'constant exports',
      `import add, { seen, uno, Box, file, text, self } from './constants.mjs'; const isFresh = seen.length === 0; add(1);`,
      'isFresh && seen[0] === uno && new Box() && file.endsWith("/more.mjs") && text.length === 11 && self === undefined',
    ],
    ['a changing export', `import { count, increment } from './counter.mjs'; increment();`, 'count === 1'],
    ['a replaced function', `import { mode, change } from './mode.mjs'; change();`, 'mode() === 2'],
    ['an assignment to an import', 'let isRefused; try { fs = fs; } catch { isRefused = true; }', 'isRefused'],
    ['a cycle', `import { ask } from './ping.mjs';`, 'ask() === 1'],
    ['a top-level await', 'const one = await (Promise.resolve(1));', 'one === 1'],
    ['strict mode', 'const selfOf = function () { return this; };', 'selfOf() === undefined'],
  ])('hosted ES modules keep their meaning with %s', async (_, setup, condition) => {
    for (const [name, text] of Object.entries(MODULES)) writeFileSync(join(folder, name), text);
    const result = await hosted(echoScenario(setup, `if (!(${condition})) echo = 0;`, 1), 2);
    expect(result).toMatchObject({ tally: { runs: 2, pass: 2 } });
  });
});

test('a hosted ES module crashes at the same line', async () => {
  const scenario = echoScenario('import {\n  join,\n} from "node:path";', 'if (body.type === "echo") join.a.b;', 1);
  expect(JSON.stringify(await hosted(scenario, 1))).toContain(`at node-${scripts}.mjs:10`);
});

test.each([
  ['sets a global', '', 'globalThis.me ??= dest;', 'shared property me'],
  ['sleeps', '', 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);', 'process of its own'],
  ['closes a descriptor that it did not open', 'try { fs.closeSync(200); } catch {}', '', 'process of its own'],
])('a node that %s is not hosted', async (_, setup, onMessage, reason) => {
  expect(await hosted(echoScenario(setup, onMessage, 1), 1)).toContain(reason);
});

test('an exploration repeats in processes what cannot be hosted', async () => {
  const scenario = echoScenario('', 'if ((globalThis.me ??= dest) !== dest) echo = 0;');
  expect((await explore(scenario, { firstSeed: 1, seeds: 3, jobs: 1 })).tally).toMatchObject({ runs: 3, pass: 3 });
});

/** Returns what the pilot runs of an echo node show, and how many of them were asked of this process. */
async function measureEcho(onMessage: string) {
  const { definition, nodes } = echoScenario('', onMessage);
  const { command } = nodes[0]!.run as { command: string[] };
  const unplanned = createPilotScenario(definition, searchSetupsOf(definition)[0]!);
  const pilot = withNodeCommand(unplanned, command, undefined, 'stdio');
  const runs = createPilotRuns();
  const observe = jest.fn(runs.observe);
  const { profile, listViolations } = await measureNodes(pilot, {}, { ...runs, observe });
  expect(profile).toEqual(measureProfile(pilot, {}, runs));
  expect(listViolations()).toEqual(runs.listViolations(pilot));
  return { observed: observe.mock.calls.length, rules: listViolations()[0]?.rules };
}

test('hosted pilot runs give the same profile and the same violation', async () => {
  expect(await measureEcho('if (performance.now() > 2500) echo = 0;')).toEqual({
    observed: 1,
    rules: ['echo/mismatch'],
  });
});

test('an exploration of a node that is not deterministic stops at its first seed', async () => {
  const scenario = echoScenario('', 'echo = [echo, process.memoryUsage().heapUsed];');
  const { stop, tally } = await explore(scenario, { firstSeed: 1, seeds: 4, jobs: 1 });
  expect([stop?.reason, stop?.seed, tally.runs]).toEqual(['nondeterministic', 1, 0]);
});

test('an interrupt does not lose a failure on the first seed', async () => {
  const stopper = new AbortController();
  const exploration = explore(echoScenario('', 'echo = 0;', 1), {
    firstSeed: 1,
    seeds: 4,
    jobs: 1,
    signal: stopper.signal,
  });
  stopper.abort();
  expect((await exploration).tally).toMatchObject({ runs: 1, rules: { 'echo/mismatch': { seeds: [1] } } });
});

/** Math.random() is seeded, and this condition first holds on the second seed. */
const ON_SOME_SEEDS = 'if (Math.random() < 0.03)';

test('a node that kills its process does not end the exploration', async () => {
  const scenario = echoScenario('', `${ON_SOME_SEEDS} process.reallyExit(9);`);
  const { tally } = await explore(scenario, { firstSeed: 1, seeds: 3, jobs: 1 });
  expect(tally).toMatchObject({ runs: 3, rules: { 'protocol/died': expect.anything() } });
  expect(tally.rules['protocol/died']!.seeds).not.toContain(1);
});

test('a hosted node that hangs is reported with its stack', async () => {
  process.env.TOUCHSTONE_STEP_LIMIT = '2';
  try {
    discardPooledProcesses();
    const scenario = echoScenario('function spin() { for (;;); }', `${ON_SOME_SEEDS} spin();`);
    const { stop } = await explore(scenario, { firstSeed: 1, seeds: 8, jobs: 1 });
    expect(stop).toMatchObject({ reason: 'hang', message: expect.stringContaining('at spin') });
    expect(stop!.seed).toBeGreaterThan(1);
  } finally {
    delete process.env.TOUCHSTONE_STEP_LIMIT;
  }
});

test('an interrupt during the repetition of a failed seed keeps that seed', async () => {
  const controller = new AbortController();
  observeActivities(({ label, text }) => {
    if (label === 'repeating' && text.startsWith('seed 2,')) controller.abort();
    return () => {};
  });
  const options = { firstSeed: 1, seeds: 3, jobs: 1, signal: controller.signal };
  const { unconfirmed, notRun } = await explore(echoScenario('', "echo = 'wrong';", 1), options).finally(() =>
    observeActivities(undefined),
  );
  expect(unconfirmed).toEqual([2]);
  expect(notRun[0]).toEqual({ first: 2, count: 1, reason: expect.stringContaining('violated echo/') });
}, 60_000);

test('a finding is announced once, before its seed is counted', async () => {
  const events: string[] = [];
  await explore(echoScenario('', "echo = 'wrong';", 1), {
    ...{ firstSeed: 1, seeds: 3, jobs: 1 },
    onUnconfirmedFindings: (findings, seed) => events.push(`${findings} on seed ${seed}`),
    onBatch: ({ first }) => first > 1 && events.push(`counted ${first}`),
  });
  expect(events).toEqual([expect.stringMatching(/^echo\/\S+ on seed 2$/), 'counted 2', 'counted 3']);
}, 60_000);
