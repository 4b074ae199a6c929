import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { splitCommand } from '../../../src/app/split-command.js';
import { clusterOf } from '../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../src/features/clusters/members/requirements.js';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { openSystemFile } from '../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { runCli } from '../../support/cli/run-cli.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';
import { externalCommandsOf } from '../../support/docs/commands.js';
import { expectResult, runCommands, type Shell } from '../../support/docs/page-runner.js';
import { shortenCommand } from '../../support/docs/shorter-commands.js';
import { withoutRepetitions } from '../../support/examples/compared-services.js';
import { copyExample } from '../../support/examples/copy-example.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';

const PAGE = 'docs/services.md';
const folder = mkdtempSync(join(tmpdir(), 'services-page-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

cpSync(join(PACKAGE_ROOT, 'examples/bookings'), folder, { recursive: true });
symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
for (const { info, text } of parseCodeBlocks(readRepositoryFile(PAGE))) {
  const [, kind, file] = info.split(' ');
  if (kind === 'service') writeFileSync(join(folder, file!), text);
}

const read = (file: string) => readFileSync(join(folder, file), 'utf8');
const SYSTEM = read('system.yaml');
const [ADDED_OPERATIONS, ADDED_KEYS] = read('additions.yaml').split(/^(?=finalRead)/m);
const SYSTEM_WITH_RULES = SYSTEM.replace('operations:\n', ADDED_OPERATIONS) + ADDED_KEYS;
const testService = testUnlessMissing(
  probeNativeLink(),
  findMissingServer(clusterOf(openSystemFile(join(folder, 'system.yaml')))!),
);

// The first pair fills the pool of connections.
const RACE = ['list', { book: 1 }].map((request) => ({
  together: ['c1', 'c2'].map((client) => ({ client, do: request })),
}));

test('the example has the same file', () => {
  expect(readRepositoryFile('examples/bookings/system.yaml')).toContain(SYSTEM);
});

const COMMANDS = externalCommandsOf('docs/services.md');
const [INIT, DRY_RUN, CONFORM, SAVE, RUN_SAVED, EXPLORE, REPLAY] = COMMANDS;

const README_COMMANDS = externalCommandsOf('README.md');

test('the page has no further command, and the README only repeats one', () => {
  expect(COMMANDS).toHaveLength(7);
  const line = `${CONFORM.line.replace('system.yaml', 'examples/bookings/$&')} --fail-fast`;
  expect(README_COMMANDS).toMatchObject([{ line, code: CONFORM.code, excerpts: [] }]);
});

/** Runs a command that needs no shell in this process, which has loaded and compiled the product already. */
const inThisProcess: Shell = (command, cwd) => {
  const previous = process.cwd();
  process.chdir(cwd);
  return runCli(splitCommand(command).slice(2)).finally(() => process.chdir(previous));
};

test('the first command writes a system file from a Compose file', async () => {
  const project = mkdtempSync(join(folder, 'compose-'));
  writeFileSync(
    join(project, 'compose.yaml'),
    'services: {api: {build: ., command: node server.js}, db: {image: postgres}}',
  );
  await runCommands([INIT], project);
  expect(readFileSync(join(project, 'system.yaml'), 'utf8')).toContain('use: postgres');
});

testService('a dry run shows each reply and its writes, and no report says "passed"', async () => {
  const project = copyExample(folder, 'bookings');
  const formats = ['junit', 'csv', 'markdown', 'html'];
  const flags = formats.map((format) => `--${format} dry.${format}`).join(' ');
  const result = await inThisProcess(`${DRY_RUN.line} ${flags}`, project);
  expectResult(DRY_RUN, result);
  const text = result.out.replace(/\s+/g, ' ');
  expect(text).toContain('cancel 204 DELETE bookings The comparison will not compare these values: IDs and tokens');
  expect(text).toContain('equal runs: bookings.id The suite has 9 scenarios, which will take about');
  // The page's style sheet has a color for a pass.
  const reports = formats.map((format) =>
    readFileSync(join(project, `dry.${format}`), 'utf8').replace(/<style>.*<\/style>/s, ''),
  );
  for (const report of [text, ...reports]) expect(report).not.toMatch(/\bpass/i);
  expect(reports[0]).toContain('<skipped message="a dry run gives no verdict"/>');
});

testService('the commands without rules find the race, and keep it', async () => {
  const project = copyExample(folder, 'bookings');
  // One run also stands for the README's command, and for the one that only adds flags for files.
  expect(SAVE.line).toContain(CONFORM.line);
  const abridged = [...CONFORM.abridged, ...README_COMMANDS[0].abridged];
  const conform = shortenCommand(PAGE, { ...CONFORM, line: SAVE.line, abridged });
  await withoutRepetitions(() => runCommands([conform, RUN_SAVED], project, inThisProcess));
});

testService('the commands with rules find it too, and open its database', async () => {
  const project = copyExample(folder, 'bookings');
  writeFileSync(join(project, 'system.yaml'), SYSTEM_WITH_RULES);
  writeFileSync(join(project, 'rules.mjs'), read('rules.mjs'));
  // A scenario with the race replaces the generated ones, among which the search takes a minute.
  const scenario = { system: './system.yaml', given: ['login'], limits: { patience: '1s' }, steps: RACE };
  writeFileSync(join(project, 'race.yaml'), JSON.stringify(scenario));
  const explore = { ...EXPLORE, line: EXPLORE.line.replace('system.yaml', 'race.yaml') };
  await runCommands([shortenCommand(PAGE, explore)], project, inThisProcess);
  await runCommands([REPLAY], project);
});
