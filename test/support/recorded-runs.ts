/**
 * Stored histories, for tests of verdicts and wording whose live run is costly.
 *
 *     const RECORDINGS = join(PACKAGE_ROOT, 'test/features/services/recorded/testdata');
 *     const { code, text } = await checkRecording(join(RECORDINGS, 'lost-update'), {
 *       command: ['conform', WALLET, '--sim', '--only', 'pay + pay', '--config', 'mode=lost-update'],
 *     });
 *
 * This runs `touchstone check` on the stored histories, so it needs none of the programs that the command starts.
 * `RECORD_RUNS=1 npx jest PATTERN` first runs the command and replaces the recording.
 *
 * A recording tests the checkers and the report of one run. It does not test the code that performed the run, or a suite's summary.
 */

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants, crc32 } from 'node:zlib';
import { formatCheckpointPrefix, formatCrcSuffix } from '../../src/history/io/checkpoint.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { runCli } from './cli/run-cli.js';

const RECORD_RUNS = process.env.RECORD_RUNS === '1';

export interface RecordingSource {
  /** A `run` or `conform` command, without `--out`. A function is called only to record, with an empty folder for its files. */
  command: readonly string[] | ((folder: string) => readonly string[] | Promise<readonly string[]>);
  /** Flags for `check`, such as `--verbose`, or `--system FILE` for a system with checkers of its own. */
  checkFlags?: readonly string[];
  /** Chooses the runs to store (default: all). */
  select?: (run: ReportedRun) => boolean;
}

/** The fields of a run in the `--json` output that a recording uses. */
interface ReportedRun {
  history: string | null;
  scenario: string | null;
  verdict: string;
}

interface CheckedRecording {
  code: number;
  out: string;
  err: string;
  /** `out` and `err` on one line. */
  text: string;
}

/** The text of each file in a run's folder, by its name. */
type RunFiles = Record<string, string>;

/** Checks the recording at the absolute path `name`, which has no extension. */
export function checkRecording(name: string, source: RecordingSource): Promise<CheckedRecording> {
  return withRecording(name, source, async (histories) => {
    const result = await runCli(['check', ...histories, ...(source.checkFlags ?? [])]);
    return { ...result, text: (result.out + result.err).replace(/\s+/g, ' ') };
  });
}

/** Calls `use` with the paths of the recording's histories. Each has its traffic and logs beside it. */
async function withRecording<T>(
  name: string,
  source: RecordingSource,
  use: (histories: string[]) => T | Promise<T>,
): Promise<T> {
  const file = `${name}.runs.br`;
  if (RECORD_RUNS && !recordedFiles.has(file)) await record(file, source);
  if (!existsSync(file))
    throw new Error(`the recording ${file} is missing. Create it with RECORD_RUNS=1 npx jest PATTERN`);
  const runs: RunFiles[] = JSON.parse(brotliDecompressSync(readFileSync(file)).toString());
  return inTemporaryFolder((folder) => use(unpack(runs, folder)));
}

/** Tests that share a recording run its command once. */
const recordedFiles = new Set<string>();

async function record(file: string, { command, checkFlags = [], select = () => true }: RecordingSource): Promise<void> {
  await inTemporaryFolder(async (folder) => {
    const args = typeof command === 'function' ? await command(folder) : command;
    const { out, err } = await runCli([...args, '--json', '--out', join(folder, 'runs')]);
    const reported = listRuns(out).filter((run) => run.history !== null && select(run));
    if (reported.length === 0) throw new Error(`touchstone ${args.join(' ')} left no history to store:\n${err}`);
    const runs = reported.map(({ history }) => readRun(dirname(history!), folder));

    const checked = await runCli(['check', ...unpack(runs, join(folder, 'stored')), ...checkFlags, '--json']);
    const [live, stored] = [reported, listRuns(checked.out)].map((list) => list.map(({ verdict }) => verdict).join());
    if (live !== stored)
      throw new Error(`the verdicts were ${live}, but those of the stored histories are ${stored}:\n${checked.err}`);

    const params = { [constants.BROTLI_PARAM_QUALITY]: 9, [constants.BROTLI_PARAM_LGWIN]: 24 };
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, brotliCompressSync(JSON.stringify(runs), { params }));
    recordedFiles.add(file);
  });
}

const listRuns = (json: string): ReportedRun[] => (json === '' ? [] : JSON.parse(json).runs);

function readRun(runFolder: string, temporaryFolder: string): RunFiles {
  const names = readdirSync(runFolder).filter((name) => /\.(jsonl|log|times)$/.test(name));
  return Object.fromEntries(
    names.map((name) => {
      const original = readFileSync(join(runFolder, name), 'utf8');
      rejectSecrets(name, original);
      const text = replaceMachinePaths(original, temporaryFolder);
      return [name, name === 'history.jsonl' && text !== original ? recomputeChecksums(text) : text];
    }),
  );
}

function rejectSecrets(file: string, text: string): void {
  for (const [name, value = ''] of Object.entries(process.env))
    if (/TOKEN|SECRET|PASSWORD|KEY/.test(name) && value.length >= 8 && text.includes(value))
      throw new Error(`${file} contains the value of ${name}, so it is not stored. Unset that variable`);
}

function replaceMachinePaths(text: string, temporaryFolder: string): string {
  const installations = (process.env.PATH ?? '')
    .split(delimiter)
    .map(dirname)
    .filter((path) => /^\/(?!usr\b)[^/]+\/./.test(path));
  const replacements = [
    [temporaryFolder, '/recording'],
    [resolve(PACKAGE_ROOT), '/touchstone'],
    ...installations.map((path) => [path, '/opt']),
    [join(homedir(), '/'), '/home/user/'],
  ].filter(([path]) => path !== '/');
  return replacements.reduce((result, [path, replacement]) => result.replaceAll(path, replacement), text);
}

function recomputeChecksums(history: string): string {
  const sha = createHash('sha256');
  let block = '';
  const lines = history.split(/(?<=\n)/).map((line) => {
    if (!line.startsWith('{"checkpoint":')) {
      block += line;
      return line;
    }
    const { checkpoint: number, events, settled } = JSON.parse(line);
    const prefix = formatCheckpointPrefix({ number, events, settled, sha256: sha.update(block).copy().digest('hex') });
    const checkpoint = prefix + formatCrcSuffix(crc32(block + prefix));
    sha.update(checkpoint);
    block = '';
    return checkpoint;
  });
  return lines.join('');
}

/** Returns the paths of the histories. */
function unpack(runs: readonly RunFiles[], folder: string): string[] {
  return runs.map((files, index) => {
    const runFolder = join(folder, `run-${index + 1}`);
    mkdirSync(runFolder, { recursive: true });
    for (const [name, text] of Object.entries(files)) writeFileSync(join(runFolder, name), text);
    return join(runFolder, 'history.jsonl');
  });
}

async function inTemporaryFolder<T>(use: (folder: string) => T | Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'recording-'));
  try {
    return await use(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
