import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { identifyNativeRun } from './identity.js';

const folder = mkdtempSync(join(tmpdir(), 'touchstone-identity-'));
afterAll(() => rmSync(folder, { recursive: true }));

function digestWith(name: string, text: string, prefix = ''): string[] {
  const path = join(folder, name);
  writeFileSync(path, text);
  return identifyNativeRun([['sh', folder, 'x'.repeat(5000), prefix + path]])!.executables;
}

test.each([
  ['node.rb', '', ''],
  ['script', '#!/bin/sh\n', ''],
  ['binary', '\x7fELF', ''],
  ['node.jar', '', 'missing.jar:'],
])('the digests cover the argument %s', (name, text, prefix) => {
  expect(digestWith(name, text, prefix)).not.toEqual(digestWith(name, `${text}changed`, prefix));
});

test('a file that is not code has no digest', () => {
  expect(digestWith('password.txt', 'secret')).toHaveLength(1);
});
