import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readHistoryFile } from '../history/io/read.js';
import { parseScenario } from '../scenario/parse.js';
import { SCENARIO_CONTEXT } from './open-scenario.js';
import { runScenario } from './run.js';

const out = mkdtempSync(join(tmpdir(), 'touchstone-faults-'));
afterAll(() => rmSync(out, { recursive: true, force: true }));

/**
 * Runs a scenario on the embedded broker. Returns its run and fault events before healing, as `kind node.incarnation`.
 */
async function runWithFaults(faults: string): Promise<string[]> {
  const text = `scenario: faults on a broker
system: mutex-ledger
steps:
  - {client: c1, at: n1, do: balance, expect: ok}
  - {wait: 400ms}
  - {until: settled}
  - {client: c2, at: n2, do: balance, expect: ok}
faults: [${faults}]
limits: {quiet: 50ms}
`;
  const scenario = parseScenario(text, 'faults.yaml', SCENARIO_CONTEXT);
  const result = await runScenario(scenario, { host: { kind: 'nats', broker: 'embedded' }, out });
  expect({ broken: result.broken, unmet: result.unmet }).toEqual({ broken: undefined, unmet: [] });
  const history = readHistoryFile(result.history!);
  const lines: string[] = [];
  for (let row = 0; row < history.length; row++) {
    const { v, k } = history.kinds[history.kind[row]!]!;
    const process = history.processes[history.process[row]!];
    if (v === 'fault' || v === 'run') lines.push(process ? `${k} ${process.participant}.${process.life}` : k);
  }
  return lines.slice(0, lines.indexOf('healed'));
}

const eventsOf = (node: string, lines: string[]) => lines.filter((line) => line.includes(`${node}.`));

test('restarts a crashed node as a new incarnation', async () => {
  const lines = await runWithFaults('{at: 20ms, for: 100ms, crash: n2}');
  expect(eventsOf('n2', lines)).toEqual(['start n2.1', 'ready n2.1', 'crash n2.1', 'start n2.2', 'ready n2.2']);
  expect(lines.indexOf('begin')).toBeLessThan(lines.indexOf('crash n2.1'));
  expect(lines.indexOf('end')).toBeLessThan(lines.indexOf('start n2.2'));
});

test('restarts every node after a broker restart', async () => {
  const lines = await runWithFaults('{at: 200ms, broker: restart}');
  for (const node of ['n1', 'n2', 'n3']) {
    const expected = ['start 1', 'ready 1', 'crash 1', 'start 2', 'ready 2'];
    expect(eventsOf(node, lines)).toEqual(expected.map((line) => line.replace(' ', ` ${node}.`)));
  }
});

test('rejects an unsupported fault before starting the run', async () => {
  const text =
    'scenario: x\nsystem: mutex-ledger\nworkload: {}\nfaults: [{at: 1ms, loss: 1}, {at: 5ms, skew: {node: n1, by: 5ms}}]\n';
  const scenario = parseScenario(text, 'x.yaml', SCENARIO_CONTEXT);
  const run = runScenario(scenario, { host: { kind: 'nats', broker: 'embedded' }, out: join(out, 'never') });
  await expect(run).rejects.toThrow('x.yaml: fault 2 (skew) is not supported in real time: all processes on a machine');
  expect(existsSync(join(out, 'never'))).toBe(false);
});
