import { resolve } from 'node:path';
import { relativizeCommandPaths, resolveCommandPaths } from './command-paths.js';

test.each([
  ['node package.json test', 'node ../package.json test', 'node /clone/package.json test'],
  ['./server --config=./a.toml', '../server --config=../a.toml', '/clone/server --config=/clone/a.toml'],
  ['/usr/bin/python3 -m node', '/usr/bin/python3 -m node', '/usr/bin/python3 -m node'],
  ['go run ./cmd', 'go run -C .. ./cmd', 'go run -C /clone ./cmd'],
  ['go run -C examples ./cmd', 'go run -C ../examples ./cmd', 'go run -C /clone/examples ./cmd'],
])('"%s" works in another checkout', (given, written, resolved) => {
  const kept = relativizeCommandPaths(given.split(' '), 'failures');
  expect(kept.join(' ')).toBe(written);
  expect(resolveCommandPaths(kept, '/clone/failures').join(' ')).toBe(resolved);
});

test('omits the absolute paths of Node.js and of the project', () => {
  expect(relativizeCommandPaths([process.execPath, resolve('a.js')], 'failures')).toEqual(['node', '../a.js']);
});
