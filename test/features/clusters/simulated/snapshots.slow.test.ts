import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { takeStartupNotes } from '../../../../src/features/simulators/native/slow-startups.js';
import {
  allowSnapshots,
  hasWrongDate,
  isRestored,
  simulateFromSnapshots,
} from '../../../../src/features/simulators/native/snapshot-runs.js';
import { digestRun } from '../../../../src/run/divergence.js';
import type { SnapshotUse } from '../../../../src/run/launcher.js';
import { openScenario } from '../../../../src/run/open-scenario.js';
import { recordInSimulation } from '../../../../src/run/simulate-in-memory.js';
import type { Scenario } from '../../../../src/scenario/scenario.js';
import { discardCommandCache } from '../../../../src/support/files/command-cache.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const testNatively = testUnlessMissing(probeNativeLink());
const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata');
const PYTHON = `python3 -S ${TESTDATA}/startup.py {host} {port.client}`;
const NODE = `${process.execPath} ${TESTDATA}/startup.mjs {host} {port.client}`;
const parent = mkdtempSync(join(tmpdir(), 'snapshots-'));
afterAll(() => rmSync(parent, { recursive: true, force: true }));
afterAll(discardPooledProcesses);
afterEach(discardCommandCache);

const INSTALL = 'echo text >settings';

/** Reads before and after a restart. */
function writeRestart(members: object, seeds: readonly number[], fields: object = {}, outage = '100ms') {
  const folder = mkdtempSync(join(parent, 'project-'));
  const system = join(folder, 'system.yaml');
  const definition = { name: 'a', extends: 'g-set', adapter: `${TESTDATA}/adapter.mjs` };
  writeFileSync(system, JSON.stringify({ ...definition, members: { ports: ['client'], ...members } }));
  const read = { client: 'c1', at: 'n0', do: 'read' };
  return seeds.map((seed, i) => {
    const file = join(folder, `${i}.yaml`);
    const faults = [{ at: `${100 + i}ms`, for: outage, crash: 'n0' }];
    const steps = [read, { wait: '2s' }, read];
    writeFileSync(file, JSON.stringify({ scenario: `s${i}`, system, seed, steps, faults, ...fields }));
    return file;
  });
}

const openRestarts = (...given: Parameters<typeof writeRestart>) =>
  writeRestart(...given).map((file) => openScenario(file));
const simulate = (scenario: Scenario, snapshots?: SnapshotUse) => recordInSimulation(scenario, Infinity, { snapshots });
const digestOf = (scenario: Scenario, snapshots?: SnapshotUse) => digestRun(simulate(scenario, snapshots).serialize());

for (const [name, members] of Object.entries({
  'Node.js': { command: `cd /usr && ${NODE}` },
  'Python that prints and probes': { command: `${PYTHON} probes`, install: INSTALL },
}))
  testNatively(`a member in ${name} runs the same from a snapshot that another seed has taken`, async () => {
    for (const scenario of openRestarts(members, [1, 2])) {
      const use = allowSnapshots(scenario, 'all')!;
      const restored = simulate(scenario, use);
      const plain = simulate(scenario);
      expect([isRestored(use), restored.broken]).toEqual([true, undefined]);
      expect(digestRun(restored.serialize())).toBe(digestRun(plain.serialize()));
      expect(restored.output).toEqual(plain.output);
      const [before, after] = Array.from(rowsOfKind(restored.log, 'client', 'ok'), (row) => restored.log.body(row));
      expect(after).toBeDefined();
      expect(after).not.toEqual(before);
    }
  });

testNatively('a start-up lasts beyond the probes', async () => {
  // The member reads the time after its probes. Within an undated snapshot, that time is wrong.
  const members = { command: `${PYTHON} probes dated`, install: INSTALL };
  const [scenario] = openRestarts(members, [1]);
  expect(digestOf(scenario!, allowSnapshots(scenario!, 'all'))).not.toBe(digestOf(scenario!));
});

testNatively('a restart that may depend on changed data does not use the snapshot of an installed folder', async () => {
  const command = `test -r flag && exit 3; exec ${NODE} flag`;
  const [scenario] = openRestarts({ command, install: INSTALL }, [1]);
  const use = allowSnapshots(scenario!, 'all')!;
  const restored = simulate(scenario!, use);
  expect(isRestored(use)).toBe(true);
  expect(rowsOfKind(restored.log, 'run', 'member-exit')).toHaveLength(1);
  expect(digestRun(restored.serialize())).toBe(digestOf(scenario!));
});

testNatively('a member that depends on the time of its start gets only dated snapshots in a search', async () => {
  const uses = openRestarts({ command: `${PYTHON} dated` }, [1, 1, 1]).map((scenario) => {
    const { result, use } = simulateFromSnapshots(scenario, (snapshots) => simulate(scenario, snapshots));
    expect(digestRun(result.serialize())).toBe(digestOf(scenario));
    return use;
  });
  expect([isRestored(uses[2]), uses.some(hasWrongDate)]).toEqual([true, false]);
});

/** Treats a scenario as a generated one. Returns for each whole simulation whether it used a snapshot. */
function listRestoredAttempts(scenario: Scenario): boolean[] {
  const uses: (SnapshotUse | undefined)[] = [];
  const record = (snapshots?: SnapshotUse) => {
    uses.push(snapshots);
    return simulate(scenario, snapshots);
  };
  simulateFromSnapshots(scenario, record, { isGenerated: true });
  return uses.map(isRestored);
}

testNatively('a generated run without a restart is repeated in full only if its start differs', async () => {
  const fields = { steps: undefined, faults: undefined, workload: { clients: 1, operations: 120, mix: { read: 1 } } };
  // Only the first seed starts at the time of its snapshot.
  const attempts = openRestarts({ command: `${PYTHON} dated` }, [1, 2], fields).map(listRestoredAttempts);
  expect(attempts).toEqual([[true], [true, false]]);
});

testNatively('a generated run with several episodes uses only tested snapshots', async () => {
  const [file] = writeRestart({ command: PYTHON }, [1]);
  const system = join(file!, '../system.yaml');
  const workload = { clients: 1, think: '100ms', episodes: ['300ms', '600ms'] };
  const [long] = openRestarts({}, [1], { system, steps: undefined, workload, limits: { patience: '3s' } });
  const attempts = [long!, openScenario(file!), long!].map(listRestoredAttempts);
  expect(attempts).toEqual([[false], [true, false], [true]]);
});

testNatively('restarts after long outages share a snapshot, although the member depends on the time', async () => {
  const starts = new Set<string>();
  for (const scenario of openRestarts({ command: `${PYTHON} dated` }, [1, 1, 1], {}, '1s')) {
    const use = allowSnapshots(scenario, 'dated')!;
    const { log, serialize } = simulate(scenario, use);
    expect(use.restored.map(({ isRestart }) => isRestart)).toEqual([false, true]);
    expect(digestRun(serialize())).toBe(digestOf(scenario));
    const [first, second] = Array.from(
      rowsOfKind(log, 'client', 'ok'),
      (row) => JSON.stringify(log.body(row)).match(/\[(\d+)/)![1],
    );
    // The crash came 100 ms after the first read.
    expect(Number(second) - Number(first)).toBeGreaterThan(850);
    starts.add(second!);
  }
  expect(starts.size).toBeLessThan(3);
});

for (const [command, explanation] of [
  [`${PYTHON} unsaved`, 'it has no snapshot, because the system call rt_sigpending cannot be saved'],
  [`echo >flag; exec ${PYTHON}`, 'its snapshot ends at the system call openat /run/data/flag'],
])
  testNatively(`a slow start-up is explained once: ${explanation}`, async () => {
    const scenarios = openRestarts({ command }, [1, 2]);
    takeStartupNotes();
    for (const scenario of scenarios) simulate(scenario, allowSnapshots(scenario, 'all'));
    expect(takeStartupNotes(0)).toEqual([expect.stringContaining(explanation)]);
  });
