import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import { violatedRules } from '../../../../checkers/verdict/expected-verdict.js';
import { runSelectedChecks } from '../../../../src/app/history-report.js';
import { shrink } from '../../../../src/features/search/shrink/shrink.js';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { readHistoryFile } from '../../../../src/history/io/read.js';
import { openScenario, parseRecordedScenario } from '../../../../src/run/open-scenario.js';
import { runInSimulation } from '../../../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';

/** The clocks, disks and faults of simulated machines, as a user's node sees them. */

const TESTDATA = join(PACKAGE_ROOT, 'test/contracts/stdio/testdata/machines');
const folder = mkdtempSync(join(tmpdir(), 'touchstone-machines-'));
afterAll(() => {
  discardPooledProcesses();
  rmSync(folder, { recursive: true });
});

let files = 0;
function write(document: object): string {
  const file = join(folder, `file-${++files}.yaml`);
  writeFileSync(file, JSON.stringify(document));
  return file;
}

const nodesOf = (program: string, file: string) => ({
  count: 2,
  run: { command: [program, join(TESTDATA, file)], transport: 'stdio' },
});
const ECHO = { client: 'c1', at: 'n0', do: { echo: { echo: 'a' } } };
const open = (fields: object) =>
  openScenario(write({ system: 'echo', nodes: nodesOf('node', 'probe.mjs'), steps: [ECHO], ...fields }));
const systemWith = (fields: object) => write({ name: 'own', extends: 'echo', ...fields });

function readClocks(fields: object) {
  const log = runInSimulation(open(fields)).log!;
  return [...rowsOfKind(log, 'node', 'clocks')].map((row) => ({
    ...(log.body(row) as { at: string; wallMs: number; uptimes: [number, number] }),
    time: log.time[row]!,
  }));
}

function testClocks(program: string, file: string): void {
  const nodes = nodesOf(program, file);
  const testLink = testUnlessMissing(probeProgram(program, TESTDATA, program, '--version'));

  testLink('a wall clock goes back by years, and each monotonic clock goes on from its own origin', async () => {
    const readings = readClocks({ nodes, faults: [{ at: '0ms', skew: { node: 'n0', by: '-3650d' } }] });
    const [before, after] = readings.filter(({ at }) => at === 'n0');
    const other = readings.find(({ at }) => at === 'n1')!;
    expect((before!.wallMs - after!.wallMs) / 86_400_000).toBeCloseTo(3650);
    expect(after!.uptimes[0] - before!.uptimes[0]).toBe(after!.time - before!.time);
    expect(Math.abs(other.uptimes[0] - before!.uptimes[0])).toBeGreaterThan(60e9);
  });

  testLink('no two readings are equal, even in steps at the same virtual time', async () => {
    const uptimes = readClocks({ nodes, steps: [ECHO, ECHO], network: { inbox: '0ms' } }).flatMap((one) => one.uptimes);
    expect(new Set(uptimes).size).toBe(8);
  });

  testLink('the scenario of a history of revision 2 still gets its verdicts', async () => {
    const history = readHistoryFile(join(TESTDATA, `revision-2-${program}.jsonl.gz`));
    const header = { ...history.header, scenario: { ...(history.header.scenario as object), nodes } };
    const { checks } = runInSimulation(parseRecordedScenario({ header }, file));
    expect(checks.map(({ verdict }) => verdict)).toEqual(runSelectedChecks(history).map(({ verdict }) => verdict));
  });
}

describe('Node.js', () => testClocks('node', 'probe.mjs'));
describe('Python', () => testClocks('python3', 'probe.py'));

test.each(['50ms', '150ms'])('a pause from %s outlasts a restart', (at) => {
  const faults = [
    { at: '100ms', for: '100ms', crash: 'n0' },
    { at, for: '700ms', pause: 'n0' },
  ];
  expect(readClocks({ faults, steps: [ECHO, { wait: '1s' }] }).at(-1)!.time).toBeGreaterThan(750e6);
});

test('a fault outlasts the last step only if it has hit nothing', () => {
  const lastsItsTime = (message: string) => {
    const log = runInSimulation(open({ faults: [{ at: '0ms', for: '2s', delay: '1ms', only: { message } }] })).log!;
    return log.time[rowsOfKind(log, 'fault', 'end')[0]!]! > 2e9;
  };
  expect(['gossip', 'echo'].map(lastsItsTime)).toEqual([true, false]);
});

describe('the fault model', () => {
  const crash = { steps: [...Array(20).fill(ECHO), { fault: { crash: 'n0', for: '10ms' } }, { wait: '1s' }, ECHO] };
  const violated = (fields: object) => violatedRules(runInSimulation(open({ ...crash, ...fields })).checks);

  test('without power loss, a crash keeps unsynced writes', () => {
    const system = systemWith({ tolerates: { powerLoss: false, skew: true } });
    expect([violated({ system }), violated({ tolerates: { powerLoss: false } })]).toEqual([[], []]);
    expect(violated({ system, tolerates: { powerLoss: true } })).toEqual(['invariants/monotonic']);
  });

  test('shrinking keeps the setting', async () => {
    const nodes = { count: 2, run: { mutant: 'credit-forgotten' } };
    const fields = {
      system: 'mutex-ledger',
      nodes,
      steps: undefined,
      workload: { operations: 10 },
      tolerates: { powerLoss: false },
    };
    const scenario = open(fields);
    const [rule] = violatedRules(runInSimulation(scenario).checks);
    expect((await shrink(scenario, rule!))!.document.tolerates).toEqual({ powerLoss: false });
  });

  test('a variable delay reorders messages only if the system tolerates that', () => {
    const network = { delay: { exponential: '5ms' } };
    const system = systemWith({ tolerates: { reordering: false } });
    const orders = [{}, { system }, { system, revision: 2 }].map((more) => open({ network, ...more }).network.order);
    expect(orders).toEqual(['any', 'fifo', 'any']);
  });

  test("a system's limits are defaults", () => {
    const system = systemWith({ limits: { timeout: '1m', quiet: '2s' } });
    expect(open({ system, limits: { quiet: '3s' } }).limits).toMatchObject({ timeout: 60e9, quiet: 3e9 });
    expect(() => open({ system: systemWith({ limits: { timeout: '0s' } }) })).toThrow('timeout cannot be zero');
  });
});
