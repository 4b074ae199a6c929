import { join } from 'node:path';
import { mutexLedger } from '../../../banks/mutex-ledger/system.js';
import { parseHistory } from '../../../history/io/read.js';
import { memorySink } from '../../../history/io/recorder/sinks.js';
import type { NodeProgram } from '../../../hosts/node-api/program.js';
import { openScenario } from '../../../run/open-scenario.js';
import { simulate } from '../../../run/simulate.js';
import { builtInProgram } from '../../../run/user-programs.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import type { System } from '../../../system/system.js';
import { replayRecordedRun } from './replay.js';
import { replayNodes } from './replay-nodes.js';

const open = (file: string) => openScenario(join(PACKAGE_ROOT, 'scenarios', 'mutex-ledger', file));

function record(scenario: Scenario) {
  const sink = memorySink();
  simulate(scenario, sink);
  const bytes = Buffer.from(sink.bytes());
  return { bytes, history: parseHistory(bytes, 'recorded') };
}

function programsOf({ nodes }: Scenario, run = nodes[0]!.run): Record<string, NodeProgram<never>> {
  return Object.fromEntries(nodes.map(({ id }) => [id, builtInProgram(mutexLedger as unknown as System, id, run)]));
}

describe('replay from recorded inputs', () => {
  // The second scenario has timers, the third has duplicate messages, and in the fourth a bug stalls the ledger.
  test.each(['reference-slow-replies', 'reference-long-stays', 'reference-duplicates', 'mutant-abort-keeps-request'])(
    'reproduces every output of %s exactly',
    (name) => {
      const scenario = open(`${name}.yaml`);
      const { history } = record(scenario);
      const outputs = history.position.filter((position, row) => {
        const process = history.process[row]!;
        return position >= 0 && process >= 0 && history.processes[process]!.role === 'node';
      });
      expect(replayNodes(history, programsOf(scenario))).toEqual({ outputs: outputs.length });
    },
  );

  test('reports the first output at which a different program diverges', () => {
    const scenario = open('mutant-funds-unchecked.yaml');
    const { history } = record(scenario);
    const { difference } = replayNodes(history, programsOf(scenario, { reference: true }));
    expect(difference!.recorded).toContain('"kind":"block"');
    expect(difference!.replayed).toContain('"kind":"refuse"');
    expect(history.kinds[history.kind[difference!.row]!]).toEqual({ v: 'node', k: 'block' });
  });

  test('reproduces a node crash', () => {
    const scenario = open('mutant-early-block-fatal.yaml');
    const { history } = record(scenario);
    expect(history.kindOf('run', 'exit')).toBeGreaterThanOrEqual(0);
    expect(replayNodes(history, programsOf(scenario)).difference).toBeUndefined();
    expect(replayNodes(history, programsOf(scenario, { reference: true })).difference!.recorded).toContain(
      'the node exited',
    );
  });
});

test('replays a simulated run by simulating it again, and detects an edited history', () => {
  const { history, bytes } = record(open('reference-original-example.yaml'));
  expect(replayRecordedRun(history, bytes, 'x')).toMatchObject({ method: 'simulated again', externalNodes: [] });
  expect(replayRecordedRun(history, bytes, 'x').difference).toBeUndefined();
  const changed = Buffer.from(bytes.toString().replace('"k":"settled"', '"k":"unsettled"'));
  expect(replayRecordedRun(history, changed, 'x').difference).toMatchObject({ node: 'the run' });
});
