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

test('accepts a runnable program given by path or found on PATH', () => {
  expect(whyNotRunnable(process.execPath)).toBeUndefined();
  expect(whyNotRunnable('sh')).toBeUndefined();
  expect(whyNotRunnable(createFile('script', '#!/bin/sh\nexit\n'))).toBeUndefined();
  expect(whyNotRunnable(createFile('plain', 'exit\n'))).toBeUndefined();
  expect(whyNotRunnable(createFile('a.py', '#!/usr/bin/env -S sh -e\n'))).toBeUndefined();
  // Like the OS, the check skips PATH entries that cannot be run.
  mkdirSync(join(folder, 'first', 'plain'), { recursive: true });
  expect(whyNotRunnable('plain', { PATH: `${folder}/first:${folder}` })).toBeUndefined();
});

test.each<[string, () => string, string]>([
  ['a name that is not on PATH', () => 'pyhton3', 'was not found on PATH'],
  ['a missing file', () => join(folder, 'node.py'), 'does not exist'],
  ['a path below a regular file', () => join(createFile('file', ''), 'node'), 'does not exist'],
  ['a folder', () => folder, 'is a folder'],
  [
    'a file that is not executable',
    () => createFile('node.py', '#!/bin/sh\n', 0o644),
    'is not executable; if it is a program, run chmod +x FOLDER/node.py',
  ],
  [
    'a script with a missing interpreter',
    () => createFile('a', '#!/no/such/interpreter\n'),
    'needs the interpreter /no/such/interpreter, which was not found',
  ],
  [
    'a script whose interpreter env cannot find',
    () => createFile('a', '#!/usr/bin/env pyhton3\n'),
    'needs the interpreter pyhton3, which was not found',
  ],
  ['a script with CRLF line endings', () => createFile('a', '#!/bin/sh\r\nexit\r\n'), 'has Windows line endings'],
  ['a Python script without a #! line', () => createFile('a.py', 'import sys\n'), '#!/usr/bin/env python3'],
])('rejects %s', (_, program, why) => {
  expect(whyNotRunnable(program())).toContain(why.replace('FOLDER', folder));
});

test("detects that an interpreter's script argument does not exist", () => {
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
