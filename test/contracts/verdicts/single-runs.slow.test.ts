/** Small systems, correct or broken in one way, whose single runs are easy to misjudge. Each is a folder of `testdata/single-runs`. */

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { useNodeProject } from '../../support/node-project.js';

const project = useNodeProject();
cpSync(join(PACKAGE_ROOT, 'test/contracts/verdicts/testdata/single-runs'), project, { recursive: true });

/** `command` is a folder or a scenario, and settings of the configuration. */
async function run(command: string, flags = ['--sim']): Promise<[code: number, output: string]> {
  const [path, ...settings] = command.split(' ');
  const scenario = join(project, path.endsWith('.yaml') ? path : `${path}/scenario.yaml`);
  const config = settings.flatMap((setting) => ['--config', setting]);
  const { code, out, err } = await runCli([
    'run',
    scenario,
    '--jobs',
    '1',
    '--out',
    join(project, 'runs'),
    ...flags,
    ...config,
  ]);
  return [code, `${out}${err}`.replace(/\s+/g, ' ')];
}

type Case = [command: string, code: number, output: RegExp];

test.each<Case>([
  ['skipped-message', 1, /^FAIL causal-order\/\w+: n\d delivered chat \(.*, but never chat /],
  ['invented-delivery', 1, /^FAIL causal-order\/unsent: n1 delivered a message with origin "n2" and n 9001/],
  ['late-broadcast', 0, /^PASS/],
  ['reads-never-meet-writes', 0, /^PASS/],
  ['reads-never-meet-writes bug=reads-not-in-context', 1, /^FAIL causal-order\/stale-read/],
  ['stores-nothing', 3, /^UNKNOWN no read saw an update change the state/],
  ['stuck-key', 1, /^FAIL progress\/unrecovered: "pay" no longer works for account \w and account \w: /],
  ['stuck-key bug=false', 0, /^PASS/],
  ['stuck-key/calm.yaml', 1, /^FAIL progress\/unrecovered: "pay" no longer works for account \w and account \w: /],
  ['stuck-key/calm.yaml bug=false', 0, /^PASS/],
  ...[700, 600_000].map((ms): Case => [`slow-timer periodMs=${ms}`, 0, /^PASS/]),
  ['slow-timer isDeaf=true', 1, /lacks tag \d\. The run waited 1\d\d\.\d s for that\. .* limits\.patience/],
  ['slow-start startMs=60000', 0, /^PASS/],
  ['slow-start/restart.yaml startMs=60000', 0, /^PASS/],
  ['slow-start startMs=600000', 4, /^BROKEN n1 did not reply to init within 150 s.* raise limits\.start/],
  ['seen-one-behind', 0, /^PASS/],
  ['fenced-late-grant', 0, /^PASS/],
  ['fenced-late-grant bug=accepts-all', 1, /A resource must reject the token of an earlier holder/],
  [
    'fenced-late-grant bug=counts-down',
    1,
    /n1 granted the critical section to n3 with token 7, after it had granted 8/,
  ],
  ['fenced-late-grant bug=silent', 3, /nothing shows whether n1 rejected it/],
  ['reply-schema-skipped', 1, /^FAIL protocol\/malformed: .* total must be integer/],
  ['skim-is-stale-read', 1, /^FAIL money-conservation\//],
  ['program-ignores-abort', 2, /returned a result, although its "commit" got error 30.*\{never: REASON\}/],
])('%s exits with %i', async (command, code, output) => {
  expect(await run(command)).toEqual([code, expect.stringMatching(output)]);
});

test('a program that returns {never} after an abort passes', async () => {
  process.env.CHECKS_COMMIT = '1';
  try {
    expect(await run('program-ignores-abort')).toEqual([0, expect.stringMatching(/^PASS/)]);
  } finally {
    delete process.env.CHECKS_COMMIT;
  }
});

test('in real time, a "seen" that is one behind accuses no node', async () => {
  expect(await run('seen-one-behind', [])).toEqual([3, expect.stringMatching(/set "seen" before the handler runs/i)]);
});

test.each([2, 9])('a message of %i MiB on NATS names the limit', async (size) => {
  expect(await run(`large-payload mb=${size}`, [])).toEqual([
    4,
    expect.stringContaining('bytes; the limit is 1048576'),
  ]);
});
