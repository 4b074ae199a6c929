import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../../test/support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'test-suite-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('a missing reference program is bad usage, and is not tried again in real time', async () => {
  const system = join(folder, 'system.yaml');
  writeFileSync(
    system,
    `name: doubler
node: {command: [node, absent.mjs], transport: stdio}
config: {bug: none}
operations: {double: {args: {n: {int: [3, 9]}}, readOnly: true}}
checks: [invariants]
mutants: {triples: {config: {bug: triples}}}
`,
  );
  const { code, out, err } = await runCli(['selftest', system, '--out', join(folder, 'runs')]);
  expect([code, err]).toEqual([2, expect.stringContaining('absent.mjs')]);
  expect(out + err).not.toContain('real time');
});
