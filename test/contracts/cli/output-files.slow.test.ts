import {
  appendFileSync,
  existsSync,
  linkSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { check, writeReport } from '../../../src/api/exports.js';
import { EXIT } from '../../../src/app/exit-code.js';
import { ensureOutputFile } from '../../../src/app/reports/output-kinds.js';
import { OUTPUT_FLAGS } from '../../../src/cli/flags/output-flags.js';
import { createFullProgram } from '../../../src/cli/program.js';
import { encodePcapHeader } from '../../../src/features/clusters/capture/pcapng.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'outputs-'));
afterAll(() => rmSync(folder, { recursive: true }));

let count = 0;
const newPath = (extension = '') => join(folder, `file-${++count}${extension}`);
function save(content: string | Buffer, extension = ''): string {
  const file = newPath(extension);
  writeFileSync(file, content);
  return file;
}

const SCENARIO = 'system: bank\nworkload: {operations: 30}\n';
const LOG = ['invoke', 'ok'].map((type) => `{:process 0, :type :${type}, :f :txn, :value [[:append 1 1]]}\n`).join('');
const log = save(LOG, '.edn');

/** The flags that take a file and are not guarded as outputs. A baseline is parsed before it is updated. */
const INPUT_FLAGS = (
  '--input --output --patterns --program-output --system --compose --bin --nodes-file --baseline ' +
  '--creds --nkey --tlsca --tlscert --tlskey --ssh-private-key'
).split(' ');

test('every flag that takes a file is an input, or refuses to overwrite a file of the user', async () => {
  const tried = new Set<string>();
  for (const command of (await createFullProgram()).commands)
    for (const option of command.options.filter(({ flags }) => flags.includes('<file'))) {
      const flag = option.long ?? option.short!;
      if (INPUT_FLAGS.includes(flag)) continue;
      const file = save(SCENARIO, '.yaml');
      const args = command.registeredArguments.length === 0 ? [] : ['test'];
      const { code, err } = await runCli([command.name(), ...args, flag, file]);
      expect([command.name(), code, err]).toEqual([
        command.name(),
        command.name() === 'maelstrom' ? 254 : EXIT.badInput,
        expect.stringContaining(`${flag} would overwrite ${file}`),
      ]);
      expect(readFileSync(file, 'utf8')).toBe(SCENARIO);
      tried.add(flag);
    }
  expect(tried).toEqual(new Set(Object.keys(OUTPUT_FLAGS)));
});

test('a glob after --junit loses no scenario, and runs none', async () => {
  const [first, second, out] = [save(SCENARIO, '.yaml'), save(SCENARIO, '.yaml'), newPath()];
  const { code } = await runCli(['run', '--sim', '--out', out, '--junit', first, second]);
  expect([code, readFileSync(first, 'utf8'), existsSync(out)]).toEqual([EXIT.badInput, SCENARIO, false]);
});

test.each([
  ['--html', '<!doctype html>\n<html lang="en"><head><meta charset="utf-8">\n<title>Mine</title>'],
  ['--junit', '<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="jest tests">'],
  ['--csv', 'name,grade\n'],
  ['--markdown', '| name | grade |\n'],
  ['--certificate', '{"touchstone":"history"}\n'],
])('%s spares a file of its format that another program wrote', async (flag, content) => {
  const file = save(content);
  expect([(await runCli(['check', log, flag, file])).code, readFileSync(file, 'utf8')]).toEqual([2, content]);
});

test.each([
  ['its name', (file: string) => file],
  ['a symbolic link', (file: string, link = newPath()) => (symlinkSync(file, link) ?? link) as string],
  ['a hard link', (file: string, link = newPath()) => (linkSync(file, link) ?? link) as string],
])('an earlier output that is also an input is refused by %s', async (_, nameOf) => {
  const report = newPath('.xml');
  await runCli(['check', log, '--junit', report]);
  const before = readFileSync(report, 'utf8');
  const { code, err } = await runCli(['check', report, '--junit', nameOf(report)]);
  expect([code, err]).toEqual([EXIT.badInput, expect.stringContaining('which this command reads')]);
  expect(readFileSync(report, 'utf8')).toBe(before);
});

test('two outputs cannot share a file', async () => {
  const file = newPath();
  const { code, err } = await runCli(['check', log, '--junit', file, '--certificate', file]);
  expect([code, err]).toEqual([EXIT.badInput, expect.stringContaining('both name')]);
});

const CONFORM = ['conform', 'bank', '--sim', '--first', '1', '--seeds', '1', '--jobs', '1', '--out', folder];

test.each([
  ...['--junit', '--csv', '--markdown', '--html'].map((flag) => [flag, ['check', log]] as const),
  ['--certificate', ['check', join(PACKAGE_ROOT, 'examples/transactions/write-skew.edn')]],
  ['-o', ['report', log]],
  ['--html', ['check', log, save(LOG, '.edn')]],
  ['--badge', CONFORM],
  ['--save-scenario', ['bench', 'bank', '--print-scenario']],
] as const)('%s replaces an empty file, and its own output with either line ending', async (flag, args) => {
  const file = save('');
  for (const ending of ['\n', '\r\n', '\n']) {
    const old = statSync(file).ino;
    expect((await runCli([...args, flag, file])).code).not.toBe(EXIT.badInput);
    const written = readFileSync(file, 'utf8');
    expect(written).toMatch(/\S/);
    expect(statSync(file).ino).not.toBe(old);
    writeFileSync(file, written.replace(/\r?\n/g, ending));
  }
});

test('only a packet capture of our own is replaced', () => {
  ensureOutputFile('--pcap', save(encodePcapHeader()), 'pcap');
  const littleEndian = Buffer.from(encodePcapHeader()).swap32();
  expect(() => ensureOutputFile('--pcap', save(littleEndian), 'pcap')).toThrow('would overwrite');
});

test('report spares a file that has its default name, or that --output names', async () => {
  const own = save(LOG, '.edn');
  writeFileSync(`${own}.html`, 'mine');
  for (const flags of [[], ['--output', `${own}.html`]])
    expect((await runCli(['report', own, ...flags])).code).toBe(EXIT.badInput);
  expect(readFileSync(`${own}.html`, 'utf8')).toBe('mine');
});

test.each(['.html', '.json', '.xml', '.csv', '.md'])('writeReport replaces only its own %s file', (extension) => {
  const result = check(log);
  const own = newPath(extension);
  writeReport(result, own);
  writeReport(result, own);
  const other = save('{\n  "version": "1.0.0"\n}\n', extension);
  expect(() => writeReport(result, other)).toThrow(`writeReport would overwrite ${other}`);
});

test.each(['.html', '.xml', '.csv', '.md'])('a %s report to which notes were added is not replaced', (extension) => {
  const file = newPath(extension);
  writeReport(check(log), file);
  appendFileSync(file, '## My notes\n');
  expect(() => writeReport(check(log), file)).toThrow('as Touchstone wrote it');
});

test('a Markdown report is not replaced after an edit within it', () => {
  const file = newPath('.md');
  writeReport(check(log), file);
  writeFileSync(file, readFileSync(file, 'utf8').replace('|  |', '| reviewed |'));
  expect(() => writeReport(check(log), file)).toThrow('as Touchstone wrote it');
});

test('the annotation for a bad system file repeats the command that was given', async () => {
  const system = save('name: notes\noperations: {constructor: {readOnly: true}}\n', '.yaml');
  const scenario = save(`system: ${system}\nworkload: {operations: 10}\n`, '.yaml');
  const { code, err } = await runCli(['run', scenario, '--sim'], { env: { GITHUB_ACTIONS: 'true' } });
  expect([code, err]).toEqual([EXIT.badInput, expect.stringContaining('the name "constructor" is reserved')]);
  expect(err).toContain(`Repeat it with: npx touchstone run ${scenario} --sim\n`);
});
