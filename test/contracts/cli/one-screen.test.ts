import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { explore } from '../../../src/api/exports.js';
import { toSatisfy } from '../../../src/api/jest.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'one-screen-'));
afterAll(() => rmSync(folder, { recursive: true }));

const junit = join(folder, 'junit.xml');
const FEW_SEEDS = ['--first-seed', '1', '--seeds', '5', '--jobs', '1', '--out', folder];

test('a search that passes is a passing test in JUnit', async () => {
  const { code } = await runCli(['explore', 'mutex-ledger/reference-contention', ...FEW_SEEDS, '--junit', junit]);
  expect(code).toBe(0);
  expect(readFileSync(junit, 'utf8')).toContain('tests="1" failures="0" errors="0" skipped="0"');
}, 60_000);

test('the matcher takes a search, and an undecided one satisfies neither it nor its negation', async () => {
  const result = await explore('mutex-ledger', {
    mutant: 'tie-by-arrival',
    firstSeed: 1,
    jobs: 1,
    shrink: false,
    out: folder,
  });
  expect(toSatisfy(result).pass).toBe(false);
  expect(toSatisfy(result).message()).toContain(result.explain());
  expect(toSatisfy({ ...result, outcome: 'as expected' }).pass).toBe(true);
  for (const isNot of [false, true])
    expect(toSatisfy.call({ isNot }, { ...result, outcome: 'undecided' }).pass).toBe(isNot);
  expect(() => toSatisfy(result, 'serializable')).toThrow('takes no property');
}, 60_000);
