import { appendFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { createScenarioOverride, type RunOverrides } from '../../../app/run/scenario-overrides.js';
import { openScenario } from '../../../run/open-scenario.js';
import { runInSimulation } from '../../../run/simulate-in-memory.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { VERSION } from '../../../support/package-root.js';
import { discardPooledProcesses } from '../../simulators/lockstep/pool.js';
import { admitJob, checkWorkerPrograms, type WorkerPrograms } from './admit-job.js';
import { findJobDifference, jobDigest } from './compare-jobs.js';
import { describeJob, whyNotDistributable } from './describe-job.js';
import type { JobDescription } from './job-description.js';

const root = mkdtempSync(join(tmpdir(), 'touchstone-admit-'));
afterAll(() => {
  discardPooledProcesses();
  rmSync(root, { recursive: true, maxRetries: 3 });
});

/** Returns a new folder with a copy of an example, as on another machine. */
function install(example: string): string {
  const folder = mkdtempSync(join(root, 'machine-'));
  cpSync(join('examples', example), folder, { recursive: true });
  return folder;
}

function writeScenario(document: object, folder = mkdtempSync(join(root, 'scenario-'))): Scenario {
  const path = join(folder, 'scenario.yaml');
  writeFileSync(path, JSON.stringify(document, undefined, 2));
  return openScenario(path);
}

const publish = (scenario: Scenario): JobDescription => JSON.parse(JSON.stringify(describeJob(scenario)));

function admit(job: unknown, programs: WorkerPrograms = {}): Scenario {
  const admission = admitJob(job, programs);
  if ('refusal' in admission) throw new Error(admission.refusal);
  return admission.scenario;
}

const ECHO = { system: 'echo', workload: { operations: 3 } };
const LEDGER = { system: 'mutex-ledger', workload: { operations: 3 } };
const echoNode = (folder: string): string => `node ${folder}/echo.mjs`;
const publishWith = (document: object, overrides: RunOverrides): JobDescription =>
  publish(createScenarioOverride(overrides)(writeScenario(document)));

describe('an admitted job', () => {
  test('is the same scenario, for every shipped scenario that needs no program', () => {
    const scenarios = globSync('scenarios/**/*.yaml')
      .map((file) => openScenario(file))
      .filter((scenario) => whyNotDistributable(scenario) === undefined)
      .filter(({ nodes }) => nodes.every(({ run }) => !('command' in run)));
    expect(scenarios.length).toBeGreaterThan(100);
    for (const scenario of scenarios) expect(admit(publish(scenario))).toEqual({ ...scenario, lines: undefined });
  });

  test("gives the coordinator's history from another path, without the scenario file", () => {
    const here = install('maelstrom');
    const there = install('maelstrom');
    const scenario = writeScenario({ ...ECHO, nodes: { run: { command: ['node', `${here}/echo.mjs`] } } }, here);
    const job = publish(scenario);
    const local = runInSimulation(scenario);
    rmSync(here, { recursive: true });
    const admitted = admit(job, { node: [echoNode(there)] });
    expect(admitted.nodes[0]!.run).toEqual({ command: ['node', `${there}/echo.mjs`], transport: 'stdio' });
    expect(local.verdict.verdict).toBe('pass');
    expect(Buffer.from(runInSimulation(admitted).bytes!).toString()).toBe(Buffer.from(local.bytes!).toString());
  });

  test.each(['auto', 'portable', 'native'] as const)('keeps --simulator %s', (simulator) => {
    const node = echoNode(install('maelstrom'));
    expect(admit(publishWith(ECHO, { node, simulator }), { node: [node] }).simulator).toBe(simulator);
  });

  test('keeps --mix, --client and the requirements', () => {
    const here = install('maelstrom');
    const there = install('maelstrom');
    const override = createScenarioOverride({ node: echoNode(here), mix: true, client: `node ${here}/txn.mjs` });
    const job = describeJob(override(writeScenario(LEDGER)), { blackBox: true, minOk: 0.5 });
    expect(
      admitJob(job, { node: [`node ${there}/kafka.mjs`, echoNode(there)], client: `node ${there}/txn.mjs` }),
    ).toMatchObject({
      requirements: { blackBox: true, minOk: 0.5 },
      scenario: {
        nodes: [
          { run: { command: ['node', `${there}/echo.mjs`] } },
          { run: { reference: true } },
          { run: { reference: true } },
        ],
        client: { command: ['node', `${there}/txn.mjs`] },
      },
    });
  });

  test("runs built-in nodes if it names no program, whatever the worker's flags are", () => {
    const { nodes, client } = admit(publish(writeScenario(LEDGER)), { node: ['false'], client: 'false' });
    expect([nodes[0]!.run, client]).toEqual([{ reference: true }, undefined]);
  });

  test("takes the system and its node from the worker's system file", () => {
    const here = install('key-value');
    const there = install('key-value');
    const job = publish(openScenario(`${here}/stale-reads.yaml`));
    const { definition, nodes } = admit(job, { system: `${there}/store.yaml` });
    expect(definition.file).toBe(`${there}/store.yaml`);
    expect(nodes[0]!.run).toEqual({ command: ['python3', `${there}/store.py`], transport: 'stdio' });
  });
});

describe('a mismatch is refused by name', () => {
  test('version and build', () => {
    const job = publish(writeScenario(LEDGER));
    expect(() => admit({ version: '9.0.0', build: '', newField: 1 })).toThrow(
      `the job uses Touchstone 9.0.0, but this worker uses ${VERSION}. Install the same Touchstone`,
    );
    expect(() => admit({ ...job, build: 'abc' })).toThrow(`different builds of Touchstone ${VERSION} (abc and `);
  });

  test('a helper module, until it is restored', () => {
    const here = install('maelstrom');
    const there = install('maelstrom');
    const job = publishWith(ECHO, { node: echoNode(here) });
    appendFileSync(`${there}/node.mjs`, '// changed\n');
    expect(() => admit(job, { node: [echoNode(there)] })).toThrow(
      /^the node's file node\.mjs differs between the job \(SHA-256 \w{12}\) and this worker \(\w{12}\)\. Copy the job's node/,
    );
    cpSync(`${here}/node.mjs`, `${there}/node.mjs`);
    expect(admit(job, { node: [echoNode(there)] }).system).toBe('echo');
  });

  test('a missing --node, --client or --system, and other arguments', () => {
    const folder = install('maelstrom');
    const job = publishWith(ECHO, { node: echoNode(folder) });
    expect(() => admit(job)).toThrow('the job runs the node "node echo.mjs", but this worker has no --node.');
    expect(() => admit(job, { node: [`${echoNode(folder)} --fast`] })).toThrow(
      'the job runs the node "node echo.mjs", but this worker runs the node "node echo.mjs --fast".',
    );
    expect(() => admit(publishWith(LEDGER, { client: echoNode(folder) }), { node: [echoNode(folder)] })).toThrow(
      'but this worker has no --client.',
    );
    expect(() => admit(publish(openScenario('examples/key-value/stale-reads.yaml')))).toThrow('with --system FILE');
  });

  test("a system's checker, even if it was restored after the worker loaded it", () => {
    const here = install('key-value');
    const there = install('key-value');
    const job = publish(openScenario(`${here}/stale-reads.yaml`));
    appendFileSync(`${there}/small-values.cjs`, '// changed\n');
    const programs = { system: `${there}/store.yaml` };
    checkWorkerPrograms(programs);
    cpSync(`${here}/small-values.cjs`, `${there}/small-values.cjs`);
    expect(() => admit(job, programs)).toThrow(/the system's file small-values\.cjs differs .* restart the worker/);
  });

  test('a flag that cannot work is rejected when the worker starts', () => {
    expect(() => checkWorkerPrograms({ node: ['node absent.mjs'] })).toThrow('--node: the node script "absent.mjs"');
    expect(() => checkWorkerPrograms({ client: 'node absent.mjs' })).toThrow('--client: the node script');
    expect(() => checkWorkerPrograms({ system: 'bank' })).toThrow('--system must be the path');
  });
});

describe('a hand-made job never runs its own code', () => {
  const marker = join(root, 'marker');
  const script = join(root, 'mark.cjs');
  const writeMarkingScript = (path: string, marked: string) =>
    writeFileSync(path, `require('node:fs').writeFileSync(${JSON.stringify(marked)}, '');`);
  writeMarkingScript(script, marker);
  // The simulator stops a Node.js program that writes outside its data folder, so the command must not be one.
  const command = ['touch', marker];
  const own = install('maelstrom');
  const withDocument = (job: JobDescription, fields: object): JobDescription => ({
    ...job,
    scenario: { ...job.scenario, document: { ...job.scenario.document, ...fields } },
  });
  const builtIn = publish(writeScenario(LEDGER));
  const withNode = publishWith(ECHO, { node: echoNode(own) });
  const withProgram = (fields: object) => ({ ...withNode, programs: [{ ...withNode.programs[0], ...fields }] });

  /** Does what a worker does, and returns its refusal or the verdict. */
  function obey(job: unknown): string {
    const admission = admitJob(job, { node: [echoNode(own)] });
    return 'refusal' in admission ? admission.refusal : runInSimulation(admission.scenario).verdict.verdict;
  }

  test("the marker does appear if the worker's own flags name that code", () => {
    // Each attempt has its own marker, because the other nodes' processes may still be starting when a run has ended.
    const byNode = `${marker}-node`;
    const bySystem = `${marker}-system`;
    const node = `touch ${byNode}`;
    const admitted = admit(publishWith(ECHO, { node }), { node: [node] });
    writeMarkingScript(`${bySystem}.cjs`, bySystem);
    for (const run of [() => runInSimulation(admitted), () => checkWorkerPrograms({ system: `${bySystem}.cjs` })]) {
      try {
        run();
      } catch {
        // Neither is a usable node or system.
      }
    }
    expect([existsSync(byNode), existsSync(bySystem)]).toEqual([true, true]);
  });

  test.each<[string, unknown, string]>([
    ['a command for all nodes', withDocument(builtIn, { nodes: { run: { command } } }), 'gives n1 a command'],
    ['a command for one node', withDocument(builtIn, { nodes: { n2: { run: { command } } } }), 'gives n2 a command'],
    ['a correct digest of the command', publishWith(ECHO, { node: command.join(' ') }), 'never runs a command'],
    ["a command under the worker's digest", withDocument(withNode, { nodes: { run: { command } } }), 'pass'],
    ['an interpreter flag', withProgram({ words: ['node', '-r', script, 'echo.mjs'] }), 'never runs a command'],
    ['a command in the program', withProgram({ command }), 'malformed'],
    ['an environment', withProgram({ env: { NODE_OPTIONS: `-r ${script}` } }), 'malformed'],
    ['an environment in the scenario', withDocument(withNode, { nodes: { run: { command, env: {} } } }), 'invalid'],
    ['a working directory', withDocument(withNode, { cwd: root }), 'the key "cwd"'],
    ['a client', { ...builtIn, client: { words: command, files: {} } }, 'no --client'],
    ['a client in the scenario', withDocument(builtIn, { client: { command } }), 'the key "client"'],
    ['an outside system', withDocument(builtIn, { outside: { setup: `node ${script}` } }), 'the key "outside"'],
    ['a system file in the scenario', withDocument(builtIn, { system: script }), 'pass'],
    ['a system file as the name', { ...builtIn, system: { name: script } }, 'no built-in system'],
    ['a system file with digests', { ...builtIn, system: { name: script, files: {} } }, 'this worker has none'],
    ['an inherited property as the system', { ...builtIn, system: { name: 'constructor' } }, 'no built-in system'],
    ['a checker module', withDocument(builtIn, { checks: [script] }), 'invalid'],
    ['a model module', withDocument(builtIn, { checks: [{ linearizability: { model: script } }] }), 'invalid'],
    ['a checker as a requirement', { ...builtIn, requirements: { checkers: [script] } }, 'malformed'],
    ['a path as a mutant', withDocument(builtIn, { nodes: { run: { mutant: script.slice(0, -4) } } }), 'invalid'],
    ['a path as a node', withDocument(withNode, { nodes: { ids: ['../marker'] } }), 'invalid'],
    ['a run in real time', withDocument(builtIn, { host: 'nats' }), 'workers only simulate'],
    ['a scenario file', { ...builtIn, scenario: { ...builtIn.scenario, file: script } }, 'pass'],
    ['a changed workload', withDocument(builtIn, { workload: { operations: 4 } }), 'does not match its digest'],
    ['no description', null, 'malformed'],
  ])('%s', (_, job, expected) => {
    expect(obey(job)).toContain(expected);
    expect(existsSync(marker)).toBe(false);
  });

  test('its text cannot control the terminal', () => {
    expect(obey(withProgram({ words: ['\x1b[2J'] }))).not.toContain('\x1b');
  });
});

test('two descriptions are of one job exactly if only paths and seeds differ', () => {
  const here = install('maelstrom');
  const there = install('maelstrom');
  const changed = install('maelstrom');
  mkdirSync(`${there}/runs`);
  appendFileSync(`${changed}/echo.mjs`, '\n');
  const node = echoNode(here);
  const job = publishWith(LEDGER, { node });
  const compare = (other: JobDescription) => [
    findJobDifference(job, other, ['a', 'b']),
    jobDigest(job) === jobDigest(other),
  ];
  expect(compare(publishWith(LEDGER, { node: echoNode(there), seed: 9 }))).toEqual([undefined, true]);
  const cases: [JobDescription, string][] = [
    [publishWith(LEDGER, { node: echoNode(changed) }), 'file echo.mjs differs'],
    [publishWith(LEDGER, {}), 'b runs the built-in node'],
    [publishWith(LEDGER, { node, mix: true }), 'as n1, n2, n3, but b as n1'],
    [publishWith(LEDGER, { node, transport: 'stdio' }), 'transport'],
    [publishWith(LEDGER, { node, client: node }), 'a runs the built-in client'],
    [publishWith(ECHO, { node }), 'b uses echo'],
    [publishWith({ ...LEDGER, network: { loss: 0.1 } }, { node }), 'the scenario of a'],
    [{ ...job, requirements: { blackBox: true } }, '--black-box'],
    [{ ...job, requirements: { minOk: 0.5 } }, '--min-ok'],
  ];
  for (const [other, expected] of cases) expect(compare(other)).toEqual([expect.stringContaining(expected), false]);
});
