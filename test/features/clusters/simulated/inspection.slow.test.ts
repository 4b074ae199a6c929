import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

const testNatively = testUnlessMissing(probeNativeLink());
const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata');
const folder = mkdtempSync(join(tmpdir(), 'inspection-'));
skipConfirmations();
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const system = join(folder, 'system.yaml');
const scenario = join(folder, 'scenario.yaml');
const definition = {
  name: 'store',
  extends: 'g-set',
  adapter: join(TESTDATA, 'adapter.mjs'),
  config: { file: 'other' },
  members: {
    ports: ['client'],
    env: { OWN_NAME: '{name}' },
    command: `python3 -S ${TESTDATA}/member.py 0.0.0.0 {port.client} {config.file}`,
  },
};
writeFileSync(system, JSON.stringify(definition));
writeFileSync(
  scenario,
  JSON.stringify({
    system,
    config: { file: 'set' },
    steps: [7, 8].flatMap((element) => [{ client: 'c1', at: 'n0', do: { add: { element } } }, { wait: '1s' }]),
    faults: [{ at: '1500ms', for: '200ms', 'power-loss': 'n0' }],
  }),
);

const readAt = (host: string) =>
  `bash -c 'exec 3<>/dev/tcp/${host}/{port.client}; echo "{\\"type\\": \\"read\\"}" >&3; cat <&3'`;
const inspect = (at: string, command: string, ...flags: string[]) =>
  runCli(['replay', scenario, '--at', at, '--exec', command, ...flags]);

testNatively("the report's command shows the state before and after an operation, and writes nothing", async () => {
  const { out } = await runCli(['run', scenario, '--sim', '--out', join(folder, 'runs')]);
  const [, history, flags] = /^state +.* replay (\S+) (.*) --at \d+ --on MEMBER --exec COMMAND$/m.exec(out)!;
  const events = readFileSync(history!, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  const listFiles = () => readdirSync(folder, { recursive: true });
  const files = listFiles();
  const readAfter = (kind: string, ...confirmed: string[]) => {
    const at = String(events.filter(({ k }) => k === kind)[1].i);
    return runCli(['replay', history!, ...confirmed, '--at', at, '--exec', readAt('{host}')]);
  };
  expect(await readAfter('invoke', ...flags!.split(' '))).toMatchObject({ code: 0, out: '{"value": [7]}\n' });
  expect(await readAfter('ok', ...flags!.split(' '))).toMatchObject({ code: 0, out: '{"value": [7, 8]}\n' });
  expect(listFiles()).toEqual(files);
  expect(await readAfter('ok', '--system', system)).toMatchObject({
    code: 2,
    err: expect.stringContaining('--config'),
  });
  expect((await readAfter('ok', '--system', system, '--config', 'file=x')).err).toContain('its file is "set"');
});

testNatively('a command on a member has its files, variables and localhost, and its output stays text', async () => {
  const command = `cat set; echo $OWN_NAME; printf '\\033[2J\\n'; ${readAt('127.0.0.1')}`;
  const result = await inspect('500ms', command, '--on', 'n0');
  expect(result).toMatchObject({ code: 0, out: '7\nn0\n\\x1b[2J\n{"value": [7]}\n' });
});

testNatively('a command that fails or never ends is explained', async () => {
  expect(await inspect('1600ms', 'echo no >&2; exit 3')).toMatchObject({
    code: 1,
    err: expect.stringMatching(/^no\n.*n0 is down.*exited with code 3/s),
  });
  expect(await inspect('500ms', 'sleep 100')).toMatchObject({ code: 1, err: expect.stringContaining('was stopped') });
});

const MISTAKES: [message: string, at: string, command: string, ...flags: string[]][] = [
  ['number of an event or a time', 'soon', 'ls'],
  ['go together', '1', ' '],
  ['unknown member "n7"', '1', 'ls', '--on', 'n7'],
  ['unknown placeholder {hots}', '1', 'echo {hots}'],
  ['the run ends before that', '50m', 'ls'],
  ['cannot be used with', '1', 'ls', '--json'],
];

for (const [message, ...args] of MISTAKES)
  testNatively(`a mistake is refused: ${message}`, async () => {
    expect(await inspect(...args)).toMatchObject({ code: 2, err: expect.stringContaining(message) });
  });
