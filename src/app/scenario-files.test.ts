import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { resolveScenarioFiles } from './scenario-files.js';

const folder = mkdtempSync(join(tmpdir(), 'scenario-files-'));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, 'deep'));
for (const file of ['b.yaml', 'a.YML', 'notes.txt', 'deep/c.yaml']) writeFileSync(join(folder, file), '');
const resolveRelative = (args: string[]) => resolveScenarioFiles(args).map((file) => file.replace(`${folder}/`, ''));

test('expands files, directories and globs', () => {
  expect(resolveRelative([join(folder, 'notes.txt')])).toEqual(['notes.txt']);
  expect(resolveRelative([folder])).toEqual(['a.YML', 'b.yaml', 'deep/c.yaml']);
  expect(resolveRelative([`${folder}/*.yaml`, `${folder}/**/c.*`])).toEqual(['b.yaml', 'deep/c.yaml']);
});

test('finds bundled scenarios by name', () => {
  expect(resolveScenarioFiles(['reference-contention'])).toEqual([
    expect.stringMatching(/mutex-ledger\/reference-contention.yaml$/),
  ]);
  expect(resolveScenarioFiles(['shard-bank/reference-payments'])).toHaveLength(1);
  expect(resolveScenarioFiles(['mutex-ledger']).length).toBeGreaterThan(30);
});

test('the name of a bank includes its edge scenarios', () => {
  const out = join(folder, 'runs');
  const files = resolveScenarioFiles(['mutex-ledger'], { request: { out } });
  expect(files).toContain(join(out, 'edges/mutex-ledger/reference-edge-odd-ids.yaml'));
  expect(resolveRelative([folder])).toEqual(['a.YML', 'b.yaml', 'deep/c.yaml']);
});

test.each([
  ['bank/reference-edge-od-ids', 'Did you mean bank/reference-edge-odd-ids?'],
  [`${folder}/*.json`, 'no file matches the pattern'],
  [tmpdir() === folder ? '' : join(folder, 'deep', '..', 'deep', 'none'), 'unknown scenario'],
  ['refrence-contention', 'Did you mean reference-contention?'],
  [
    'reference-payments',
    'the scenario name reference-payments is ambiguous. Use one of: paxos-bank/reference-payments, shard-bank',
  ],
])('rejects %s', (arg, message) => expect(() => resolveScenarioFiles([arg])).toThrow(message));

test('returns a missing file unchanged, for the scenario loader to report', () => {
  expect(resolveScenarioFiles(['nope.yaml'])).toEqual(['nope.yaml']);
});
