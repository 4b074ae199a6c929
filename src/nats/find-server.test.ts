import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findNatsServer } from './find-server.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'touchstone-find-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function createServerFile(name: string, mode: number): string {
  mkdirSync(join(folder, name));
  const file = join(folder, name, 'nats-server');
  writeFileSync(file, '');
  chmodSync(file, mode);
  return file;
}

test('finds the first executable nats-server on PATH, skipping folders and non-executable files', () => {
  createServerFile('text', 0o644);
  mkdirSync(join(folder, 'dir', 'nats-server'), { recursive: true });
  const first = createServerFile('first', 0o755);
  createServerFile('second', 0o755);
  const PATH = ['nowhere', 'text', 'dir', 'first', 'second'].map((name) => join(folder, name)).join(':');
  expect(findNatsServer({ PATH })).toBe(first);
});

test('prefers NATS_SERVER_BIN, and does not fall back to PATH if it is invalid', () => {
  const named = createServerFile('named', 0o755);
  const onPath = createServerFile('path', 0o755);
  expect(findNatsServer({ NATS_SERVER_BIN: named, PATH: join(onPath, '..') })).toBe(named);
  expect(findNatsServer({ NATS_SERVER_BIN: join(folder, 'none'), PATH: join(onPath, '..') })).toBeUndefined();
});

test('returns undefined if there is no nats-server', () => {
  expect(findNatsServer({ PATH: folder })).toBeUndefined();
});
