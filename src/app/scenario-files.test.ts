import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { resolveScenarioFiles } from './scenario-files.js';

const folder = mkdtempSync(join(tmpdir(), 'scenario-files-'));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, 'deep'));
for (const file of ['b.yaml', 'a.yml', 'notes.txt', 'deep/c.yaml']) writeFileSync(join(folder, file), '');
const resolveRelative = (words: string[]) => resolveScenarioFiles(words).map((file) => file.replace(`${folder}/`, ''));

test('files, folders and patterns', () => {
  expect(resolveRelative([join(folder, 'notes.txt')])).toEqual(['notes.txt']);
  expect(resolveRelative([folder])).toEqual(['a.yml', 'b.yaml', 'deep/c.yaml']);
  expect(resolveRelative([`${folder}/*.yaml`, `${folder}/**/c.*`])).toEqual(['b.yaml', 'deep/c.yaml']);
});

test('scenarios that come with us, by name from anywhere', () => {
  expect(resolveScenarioFiles(['reference-contention'])).toEqual([
    expect.stringMatching(/mutex-ledger\/reference-contention.yaml$/),
  ]);
  expect(resolveScenarioFiles(['shard-bank/reference-payments'])).toHaveLength(1);
  expect(resolveScenarioFiles(['mutex-ledger']).length).toBeGreaterThan(30);
});

test.each([
  [`${folder}/*.json`, 'no file fits the pattern'],
  [tmpdir() === folder ? '' : join(folder, 'deep', '..', 'deep', 'none'), 'no scenario is called'],
  ['refrence-contention', 'Did you mean reference-contention?'],
  [
    'reference-payments',
    'several systems have a scenario reference-payments: paxos-bank/reference-payments, shard-bank',
  ],
])('%s means nothing', (word, message) => expect(() => resolveScenarioFiles([word])).toThrow(message));

test('a file that is not there is for the reader of scenarios to tell', () => {
  expect(resolveScenarioFiles(['nope.yaml'])).toEqual(['nope.yaml']);
});
