import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withTerminals } from './member-terminals.js';

const folder = mkdtempSync(join(tmpdir(), 'console-use-'));
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ['member.console.send(text)', true],
  ['open: (member) => member.console,', true],
  ['invoke({ console }) { console.send(text) }', true],
  ['const { console: terminal } = member;', true],
  ["import { ask } from './ask.js';", true],
  ['console.log(1); globalThis.console.error(2); const { log } = globalThis.console;', undefined],
  ['fetch(member.ports.console); // member.console', undefined],
])('the adapter %s gives a terminal: %s', (code, terminal) => {
  writeFileSync(join(folder, 'ask.ts'), "import './adapter.js'; member.console.waitFor(/x/);");
  writeFileSync(join(folder, 'adapter.js'), code);
  const members = withTerminals({ command: '', groups: { client: { command: '' } } }, join(folder, 'adapter.js'));
  expect([members.terminal, members.groups!.client!.terminal]).toEqual([terminal, terminal]);
});
