import { gzipSync } from 'node:zlib';
import { globSync } from 'tinyglobby';
import { memorySink } from '../../../history/io/recorder/sinks.js';
import { createRunHeader } from '../../../run/header.js';
import { openScenario } from '../../../run/open-scenario.js';
import { fromPortableScenario } from '../../../run/open-system.js';
import { simulate } from '../../../run/simulate.js';
import { runInSimulation } from '../../../run/simulate-in-memory.js';
import { withSeed } from '../../../scenario/overrides.js';
import { describeJob } from '../job/describe-job.js';
import { admitRuns } from './admit-runs.js';
import { checkForPass } from './passed-run.js';
import { decodeRunRecording, encodeRunRecording } from './run-recording.js';

const scenario = openScenario('scenarios/mutex-ledger/reference-original-example.yaml');
const sink = memorySink();
const outcome = simulate(scenario, sink);
const recording = { history: Buffer.from(sink.bytes()), outcome, seconds: 1 };
const withOutput = (node: string) =>
  encodeRunRecording({ ...recording, outcome: { ...outcome, output: [{ node, incarnation: 1, text: 'hello' }] } });

test('a recording survives the object store', () => {
  expect(decodeRunRecording(encodeRunRecording(recording), scenario)).toEqual(recording);
  expect(decodeRunRecording(withOutput('n1'), scenario)).toMatchObject({ outcome: { output: [{ text: 'hello' }] } });
});

test.each([
  ['truncated', encodeRunRecording(recording).subarray(0, 200), 'damaged'],
  ['without an outcome', gzipSync('{}\n'), 'malformed'],
  ['with a path as the name of a node', withOutput('../n1'), 'malformed'],
  ['without a history', encodeRunRecording({ ...recording, history: new Uint8Array() }), 'another scenario or seed'],
])('a recording is rejected if it is %s', (_, stored, problem) => {
  expect(decodeRunRecording(stored, scenario)).toEqual({ problem: expect.stringContaining(problem) });
});

test.each(['mutex-ledger/reference-original-example', 'bank/reference-*', 'paxos-bank/reference-*'])(
  "a worker's pass of %s is accepted without checking again",
  (pattern) => {
    const passing = openScenario(globSync(`scenarios/${pattern}.yaml`).sort()[0]!);
    const { bytes, stepRows } = runInSimulation(passing);
    const run = { history: bytes!, outcome: { stepRows }, seconds: 1 };
    const passed = checkForPass(passing, run, {})!;
    expect(passed.checked.verdict.verdict).toBe('pass');
    expect(decodeRunRecording(encodeRunRecording({ ...run, passed }), passing)).toHaveProperty(
      'passed',
      JSON.parse(JSON.stringify(passed)),
    );
    const malformed = { ...passed, checked: { ...passed.checked, asExpected: false } };
    expect(decodeRunRecording(encodeRunRecording({ ...run, passed: malformed }), passing)).not.toHaveProperty('passed');
  },
);

test('a run that misses a requirement is left to the coordinator', () => {
  const lossy = { ...scenario, network: { ...scenario.network, loss: 1 } };
  const { bytes, stepRows } = runInSimulation(lossy);
  expect(checkForPass(lossy, { history: bytes!, outcome: { stepRows } }, { minOk: 1 })).toBeUndefined();
});

test('a recording of another seed is rejected', () => {
  expect(decodeRunRecording(encodeRunRecording(recording), withSeed(scenario, 99))).toHaveProperty('problem');
});

test('a worker derives each run from its index, and refuses a job if it refuses one scenario', () => {
  const jobs = [describeJob(withSeed(scenario, 10)), describeJob(withSeed(scenario, 20))];
  const plan = { seeds: 2, checkOnWorkers: true };
  const work = admitRuns(jobs, plan, {});
  if ('refusal' in work) throw new Error(work.refusal);
  const seeds = Array.from(
    { length: work.tasks },
    (_, index) => fromPortableScenario(work.createTask(index).scenario).seed,
  );
  expect(seeds).toEqual([10, 11, 20, 21]);
  expect(admitRuns([...jobs, {}], plan, {})).toHaveProperty('refusal');
  expect(admitRuns(jobs, { ...plan, seeds: 0 }, {})).toHaveProperty('refusal');
});

test('a recording of members is accepted, although its header adds to the scenario', () => {
  const members = openScenario('test/features/clusters/simulated/testdata/wire/ledger/subject-faults.yaml');
  const header = createRunHeader(members, members.definition, { run: '', host: 'sim', identities: 'enforced' });
  const run = { ...recording, history: Buffer.from(`${JSON.stringify(header)}\n`) };
  expect(decodeRunRecording(encodeRunRecording(run), members)).toEqual(run);
});
