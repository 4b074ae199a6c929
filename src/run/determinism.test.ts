import { join } from 'node:path';
import { runTwice } from '../../test/support/run-twice.js';
import { mutexLedger } from '../banks/mutex-ledger/system.js';
import type { NodeProgram } from '../hosts/node-api/program.js';
import { openScenario } from '../run/open-scenario.js';
import type { Scenario } from '../scenario/scenario.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { repeatRun } from './determinism.js';
import { firstDivergence } from './divergence.js';
import { runInSimulation } from './simulate-in-memory.js';

type Program = NodeProgram<never>;
const reference = mutexLedger.program as Program;

/** Returns a reference scenario in which n2 runs `program`. */
function scenarioWith(program: Program): Scenario {
  mutexLedger.mutants.toy = { program: program as never, bug: 'a test program', kills: [] };
  const scenario = openScenario(join(PACKAGE_ROOT, 'scenarios/mutex-ledger/reference-contention.yaml'));
  return {
    ...scenario,
    nodes: scenario.nodes.map(({ id, run }) => ({ id, run: id === 'n2' ? { mutant: 'toy' } : run })),
  };
}

afterEach(() => {
  delete mutexLedger.mutants.toy;
});

/** Wraps the reference so that it adds the result of `extra` to every message from the third on. */
const withExtraField =
  (extra: () => unknown): Program =>
  (node, config) => {
    let sent = 0;
    return reference(
      { ...node, send: (dest, body) => node.send(dest, ++sent < 3 ? body : { ...body, extra: extra() }) },
      config,
    );
  };

let ticks = 0;
const order = new Set(['n1', 'n3', 'n5', 'n7', 'n9']);

const NONDETERMINISTIC: [string, Program][] = [
  ['reads the real clock', withExtraField(() => process.hrtime.bigint().toString())],
  ['generates its own random numbers', withExtraField(() => Math.random())],
  ['keeps a counter between runs', withExtraField(() => ++ticks)],
  [
    'iterates over a set that the previous run reordered',
    withExtraField(() => {
      const [first] = order;
      order.delete(first!);
      return [...order.add(first!)];
    }),
  ],
  [
    'waits for a time that depends on the real clock',
    (node, config) =>
      reference(
        { ...node, after: (ms, action) => node.after(ms + Number(process.hrtime.bigint() % 997n) / 1000, action) },
        config,
      ),
  ],
];

test.each(NONDETERMINISTIC)('detects and names a node that %s', (what, program) => {
  const scenario = scenarioWith(program);
  const adjusted = what.startsWith('waits') ? { ...scenario, config: { ...scenario.config, holdMs: 2 } } : scenario;
  const { divergence } = runTwice(adjusted);
  expect(divergence).toMatchObject({ seed: 7, node: 'n2' });
  expect(divergence!.first).not.toBe(divergence!.second);
  expect(JSON.parse(divergence!.first!).i).toBe(divergence!.row);
});

test('finds no divergence for a node that uses only its context', () => {
  expect(runTwice(scenarioWith(withExtraField(() => 1))).divergence).toBeUndefined();
  const deterministic: Program = (node, config) => withExtraField(() => [node.random(), node.now()])(node, config);
  expect(runTwice(scenarioWith(deterministic)).divergence).toBeUndefined();
});

test('a repetition of the start finds a divergence there, and none at its own end', () => {
  const scenario = scenarioWith(withExtraField(() => ++ticks));
  const { bytes } = runInSimulation(scenario);
  const { row } = repeatRun(scenario, bytes!)!;
  expect(repeatRun(scenario, bytes!, { events: row })).toBeUndefined();
  expect(repeatRun(scenario, bytes!, { events: row + 10 })).toMatchObject({ row });
});

test('reports a divergence if one history is shorter or has a different header', () => {
  const header = '{"touchstone":"history"}';
  const event = '{"i":0,"t":5,"v":"run","k":"start","node":"n1"}';
  const bytes = (...lines: string[]) => Buffer.from(lines.map((line) => `${line}\n`).join(''));
  expect(firstDivergence(bytes(header), bytes(header, event))).toEqual({ row: 0, node: 'n1', second: event });
  expect(firstDivergence(bytes(header), bytes(event))).toEqual({ row: 0, node: 'n1', first: header, second: event });
  expect(firstDivergence(bytes(header), bytes(header))).toBeUndefined();
});

test('runs that differ only in the output of a crashed program do not diverge', () => {
  const history = (why: string, digest: string) =>
    Buffer.from(
      `${JSON.stringify({ i: 0, t: 5, v: 'run', k: 'exit', node: 'n1', life: 1, why })}\n{"checkpoint":1,"events":1,"sha256":"${digest}"}\n`,
    );
  const here = history('code 1: File "/here/node.py"', 'aa');
  expect(firstDivergence(here, history('code 1: File "/there/node.py"', 'bb'))).toBeUndefined();
  expect(firstDivergence(here, history('code 2: File "/here/node.py"', 'bb'))).toMatchObject({ row: 0, node: 'n1' });
});
