import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deflateRawSync } from 'node:zlib';
import { ensureLanguageSupported } from './unsupported-languages.js';

const root = mkdtempSync(join(tmpdir(), 'touchstone-languages-'));
afterAll(() => rmSync(root, { recursive: true }));

/** Checks a command in a new folder with these executable files. */
function check(command: string, files: Record<string, string>): void {
  const previous = process.cwd();
  const folder = mkdtempSync(join(root, 'case-'));
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(folder, name), text, { encoding: 'latin1', mode: 0o755 });
  process.chdir(folder);
  try {
    ensureLanguageSupported({ command: command.split(' '), transport: 'stdio' });
  } finally {
    process.chdir(previous);
  }
}

const LINK = 'getenv("TOUCHSTONE_SIM_IN")';
const GO_BINARY = '\x7fELF \xff Go buildinf: \xe6path\texample.com/m/cmd/node\n';
const jarOf = (text: string) => `PK\x03\x04\0\0\0\0\x08${'\0'.repeat(21)}${deflateRawSync(text).toString('latin1')}`;

test.each([
  ['./java -jar node.jar', { java: '', 'node.jar': jarOf('class Node') }, 'has none for the JVM'],
  ['./node.rb', { ruby: '', 'node.rb': '#!./ruby\n' }, 'has none for Ruby'],
  ['./cargo run', { cargo: '', 'main.rs': '' }, 'cargo build --target wasm32-wasip1'],
  ['./node --flag', { node: GO_BINARY }, "--node 'go run example.com/m/cmd/node --flag'"],
])('refuses %s', (command, files, why) => {
  expect(() => check(command, files)).toThrow(why);
});

test.each([
  ['./java -jar node.jar', { java: '', 'node.jar': jarOf(LINK.repeat(9)) }],
  ['./ruby node.rb', { ruby: '', 'node.rb': '', 'link.rb': LINK }],
  ['./cargo run', { cargo: '', 'Cargo.toml': 'touchstone-link = "1"' }],
  ['./server', { server: GO_BINARY + LINK }],
  ['./launcher python3 node.py', { launcher: GO_BINARY }],
  ['./unknown', { unknown: '\x7fELF' }],
])('starts %s, which may have a link', (command, files) => {
  expect(() => check(command, files)).not.toThrow();
});
