import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TEST_REGISTRIES } from '../../test/support/scenario/registries.js';
import { loadScenario } from './load.js';
import type { ScenarioError } from './scenario-error.js';

const folder = mkdtempSync(join(tmpdir(), 'touchstone-'));
afterAll(() => rmSync(folder, { recursive: true }));

const TEXT = 'scenario: x\nsystem: tiny-bank\nworkload: {}\n';

function file(content: string | Uint8Array): string {
  const path = join(folder, 'a.yaml');
  writeFileSync(path, content);
  return path;
}

test('loads a scenario file', () => {
  const path = file(TEXT);
  expect(loadScenario(path, TEST_REGISTRIES)).toMatchObject({ name: 'x', file: path });
});

test('accepts a byte order mark and Windows line endings', () => {
  expect(loadScenario(file(`\ufeff${TEXT.replaceAll('\n', '\r\n')}`), TEST_REGISTRIES)).toMatchObject({ name: 'x' });
  expect(() => loadScenario(file(`\ufeff${TEXT}sede: 1\r\n`.replaceAll('\n', '\r\n')), TEST_REGISTRIES)).toThrow(
    /a\.yaml:4:1: unknown key "sede"\n {2}4 \| sede: 1\n {4}\| \^\n/,
  );
});

test.each<[string, () => string, string]>([
  ['a missing file', () => join(folder, 'none.yaml'), 'cannot be read: no such file'],
  ['a folder', () => folder, 'cannot be read: it is a folder'],
  ['an invalid path', () => 'a\0b', 'cannot be read: ERR_INVALID_ARG_VALUE'],

  ['a file over the size limit', () => file(new Uint8Array(1024 * 1024 + 1).fill(0x23)), 'is larger than 1 MiB'],
  ['an endless device', () => '/dev/zero', 'is larger than 1 MiB'],
])('rejects %s', (_name, make, message) => {
  const path = make();
  const problems = [{ file: path, line: 0, column: 0, message, expected: expect.any(String) }];
  expect(() => loadScenario(path, TEST_REGISTRIES)).toThrow(
    expect.objectContaining({ name: 'ScenarioError', problems }),
  );
});

test('loads a file exactly at the size limit', () => {
  const path = file(`${TEXT}#${'x'.repeat(1024 * 1024 - TEXT.length - 1)}`);
  expect(loadScenario(path, TEST_REGISTRIES)).toMatchObject({ name: 'x' });
});

test('reports only the first 40 errors of a large file', () => {
  const steps = Array.from({ length: 6_000 }, (_, i) => `- {op${i}: {}}\n`);
  const path = file(TEXT.replace('workload: {}\n', 'steps:\n') + steps.join(''));
  let problems: readonly { message: string }[] = [];
  try {
    loadScenario(path, TEST_REGISTRIES);
  } catch (error) {
    problems = (error as ScenarioError).problems;
  }
  expect(problems.map(({ message }) => message)).toEqual([
    ...Array.from({ length: 40 }, (_, i) => `tiny-bank has no operation "op${i}"`),
    'the search for more errors stopped after 1000',
  ]);
});
