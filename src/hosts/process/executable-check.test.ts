import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findMissingScript, whyNotRunnable } from './executable-check.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'touchstone-program-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function createFile(name: string, text: string, mode = 0o755): string {
  const path = join(folder, name);
  writeFileSync(path, text, { mode });
  return path;
}

test('what the system can run: by its path, or on PATH', () => {
  expect(whyNotRunnable(process.execPath)).toBeUndefined();
  expect(whyNotRunnable('sh')).toBeUndefined();
  expect(whyNotRunnable(createFile('script', '#!/bin/sh\nexit\n'))).toBeUndefined();
  expect(whyNotRunnable(createFile('plain', 'exit\n'))).toBeUndefined();
  expect(whyNotRunnable(createFile('a.py', '#!/usr/bin/env -S sh -e\n'))).toBeUndefined();
  // As the system does, the first that can be run is taken.
  mkdirSync(join(folder, 'first', 'plain'), { recursive: true });
  expect(whyNotRunnable('plain', { PATH: `${folder}/first:${folder}` })).toBeUndefined();
});

test.each<[string, () => string, string]>([
  ['not on PATH', () => 'pyhton3', 'is no program on PATH'],
  ['not there', () => join(folder, 'node.py'), 'is not there'],
  ['inside a file', () => join(createFile('file', ''), 'node'), 'is not there'],
  ['a folder', () => folder, 'is a folder'],
  [
    'not executable',
    () => createFile('node.py', '#!/bin/sh\n', 0o644),
    'is not executable; if it is a program, chmod +x FOLDER/node.py',
  ],
  [
    'without its reader',
    () => createFile('a', '#!/no/such/reader\n'),
    'a script to be read by /no/such/reader, which is not',
  ],
  [
    'without what env finds',
    () => createFile('a', '#!/usr/bin/env pyhton3\n'),
    'a script to be read by pyhton3, which is not',
  ],
  ['a script from Windows', () => createFile('a', '#!/bin/sh\r\nexit\r\n'), 'whose first line ends as on Windows'],
  ['a script that only a shell would read', () => createFile('a.py', 'import sys\n'), '#!/usr/bin/env python3'],
])('%s', (_, program, why) => {
  expect(whyNotRunnable(program())).toContain(why.replace('FOLDER', folder));
});

test('a script that the program would not find', () => {
  const existing = createFile('node.py', '');
  expect(findMissingScript(['python3.12', `${existing}c.py`, 'x'])).toBe(`${existing}c.py`);
  expect(findMissingScript(['/usr/bin/node', 'no-such.mjs'])).toBe('no-such.mjs');
  for (const command of [
    ['python3', existing],
    ['python3', '-m', 'nod.py'],
    ['sh', 'word'],
    ['./bank', 'log.txt'],
    ['node'],
  ])
    expect(findMissingScript(command)).toBeUndefined();
});
