/**
 * Failures that earlier releases stored must still show their bugs, although their schedules may differ today. The release ef9ae04f,
 * of revision 8, wrote the files in its folder. Never regenerate or edit them. kept-races.slow.test.ts and many-runs.slow.test.ts have older ones.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { readHistoryFile } from '../../../src/history/io/read.js';
import { replaceHistoryHeader } from '../../../src/history/io/replace-header.js';
import { REVISION } from '../../../src/history/revision.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

const STORED = join(PACKAGE_ROOT, 'test/product/releases/testdata/ef9ae04f/failure');
const HISTORY = join(STORED, 'history.jsonl.gz');
const RULE = 'read-your-writes/stale-read';

const folder = mkdtempSync(join(tmpdir(), 'old-failures-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function touchstone(command: string, file: string): Promise<string> {
  const { code, out, err } = await runCli([command, file, ...(command === 'check' ? [] : ['--out', folder])]);
  return `${code} ${out}${err}`.replace(/\s+/g, ' ');
}

describe('a history of revision 8', () => {
  test('gets its verdict', async () => {
    expect(await touchstone('check', HISTORY)).toMatch(`1 FAIL ${RULE}`);
  });

  test('is replayed by its verdict', async () => {
    expect(await touchstone('replay', HISTORY)).toMatch(/^1 Another release .* still there: read-your-writes/);
  });

  test('is undecided if its violation does not recur', async () => {
    const file = join(folder, 'history.jsonl');
    writeFileSync(file, gunzipSync(readFileSync(HISTORY)));
    const { header } = readHistoryFile(file);
    replaceHistoryHeader(file, { ...header, scenario: { ...Object(header.scenario), nodes: { count: 2 } } });
    expect(await touchstone('replay', file)).toMatch(/^3 .* unknown whether the violation is gone/);
  });
});

describe('a failure of revision 8', () => {
  function runEdited(name: string, edit: (text: string) => string): Promise<string> {
    const file = join(folder, name);
    writeFileSync(file, edit(readFileSync(join(STORED, name), 'utf8')));
    return touchstone('run', file);
  }
  /** The partition then ends just before the read, as if this release had another timing. */
  const missBug = (text: string) => text.replace('for: 50ms', 'for: 45ms');
  const expectPass = (text: string) => text.replace(/^expect:.*/m, 'expect: pass');

  test('still fails if it was kept', async () => {
    expect(await touchstone('run', join(STORED, 'kept.yaml'))).toMatch(`1 FAIL ${RULE}`);
  });

  test('fails on a nearby schedule if it was only shrunk, unlike one of this release', async () => {
    const edit = (text: string) => expectPass(missBug(text));
    expect(await runEdited('shrunk.yaml', edit)).toMatch(/^1 FAIL read-your-writes.* nearby schedule \d+/);
    const current = (text: string) => edit(text).replace('revision: 8', `revision: ${REVISION}`);
    expect(await runEdited('shrunk.yaml', current)).toMatch(/^0 PASS/);
  });

  test('finds the violation that it expects on a nearby schedule', async () => {
    expect(await runEdited('shrunk.yaml', missBug)).toMatch(/^0 .* nearby schedule \d+/);
  });

  test('passes after its fix, and says that it is from an earlier release', async () => {
    const fix = (text: string) => expectPass(text).replace(', run: {mutant: reads-not-held}', '');
    expect(await runEdited('shrunk.yaml', fix)).toMatch(/^0 PASS.* this file is from an earlier release/);
  });
});

describe('a scenario that a user wrote', () => {
  const createScenario = (balance: number) => ({
    system: 'branch-bank',
    host: 'sim',
    steps: [{ client: 'c1', at: 'n1', do: 'query', expect: { balance } }],
  });
  const PASSING = createScenario(1000);

  function write(scenario: object): string {
    const file = join(folder, 'own.yaml');
    writeFileSync(file, JSON.stringify(scenario));
    return file;
  }

  test('passes with a note only if its revision is old', async () => {
    expect(await touchstone('run', write({ ...PASSING, revision: 8 }))).toMatch(/^0 PASS.* from an earlier release/);
    expect(await touchstone('run', write(PASSING))).toMatch(/^0 PASS(?!.* earlier release)/);
  });

  test('is undecided if its old history missed an expectation that the replay meets', async () => {
    const { out } = await runCli(['run', write(createScenario(1001)), '--out', folder, '--json']);
    const { history } = JSON.parse(out).runs[0];
    const { header } = readHistoryFile(history);
    // A new run of this header starts with the expected balance, as if its schedule had changed the result.
    const scenario = { ...Object(header.scenario), config: { initialBalance: 1001 } };
    replaceHistoryHeader(history, { ...header, scenario, workloadRevision: 8 });
    expect(await touchstone('check', history)).toMatch(/^1 NOT AS EXPECTED/);
    expect(await touchstone('replay', history)).toMatch(/^3 .* the missed expectation was met this time/);
  });
});
