import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { openSystemFile } from '../../../run/open-system.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { generateSystemFiles } from './project.js';

const top = mkdtempSync(join(tmpdir(), 'protocol-'));
afterAll(() => rmSync(top, { recursive: true }));

/** Returns the lines of the TypeScript types of the first file. */
function listTypeLines(files: Record<string, string>): string[] {
  const folder = mkdtempSync(join(top, 'system-'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return listTypeLinesOf(join(folder, Object.keys(files)[0]));
}

function listTypeLinesOf(file: string): string[] {
  const types = generateSystemFiles(openSystemFile(file), 'typescript', 'system.yaml')['src/protocol.ts'];
  return types.split('\n').map((line) => line.trim());
}

test("a ledger's types have its own names, results and session token", () => {
  const lines = listTypeLinesOf(join(PACKAGE_ROOT, 'examples/ledger/system.yaml'));
  expect(lines).toContain(
    'pay: { ref: string; payer: string; payee: string; money: { cents: number }; seenUpTo?: unknown };',
  );
  expect(lines).toContainEqual(expect.stringMatching(/^pay_ok: \{ status: 'booked' \| 'insufficient';/));
  expect(lines).toContainEqual(expect.stringMatching(/^sheet_ok: \{ accounts: Record<string, number> \|/));
});

test('the fields of legs are renamed, and operations may share a reply', () => {
  const lines = listTypeLines({
    'system.yaml': `name: books
accounts: {a: 5, b: 5}
operations:
  book: {means: post, request: BOOK, replyType: done, args: {tx: null}, rename: {legs: lines, legs.change: cents}}
  look: {means: balance, replyType: done, rename: {balance: state.cents}}`,
  });
  expect(lines).toEqual(
    expect.arrayContaining([
      'BOOK: { lines: { account: string; cents: number }[] };',
      "BOOK: 'done';",
      "look: 'done';",
    ]),
  );
  expect(lines).toContainEqual(
    expect.stringMatching(/^done: \{ result\?: 'applied' .* \| \{ .*state: \{ cents: number \}/),
  );
});

test('a request admits what the steps of the suite send, except those that expect an error', () => {
  const steps = `system: ../system.yaml
steps:
  - {client: c1, at: n1, do: {put: {value: text, note: a}}}
  - {client: c1, at: n1, do: {put: {value: 1, note: [wrong]}}, expect: {code: 12}}`;
  const lines = listTypeLines({
    'system.yaml': 'name: store\noperations:\n  put: {args: {value: unique, note: {oneOf: [a, b]}}}',
    'scenarios/texts.yaml': steps,
    'scenarios/outdated.yaml': steps.replaceAll('put', 'set'),
  });
  expect(lines).toContain('put: { value: number | string; note: string };');
});

test("a user's function decides the type and the fields of a request, and a reference has no known type", () => {
  const lines = listTypeLines({
    'system.cjs': `module.exports = {
  name: 'ranges',
  operations: {
    scan: { args: ({ int }) => ({ low: int(0, 9) }), request: ({ low }) => ({ type: 'RANGE', ...(low > 4 && { low }) }) },
    drop: { args: { id: { from: 'scan.id' }, label: { text: ['id-', { from: 'scan.id' }] } } },
  },
};`,
  });
  expect(lines).toEqual(
    expect.arrayContaining(['RANGE: { low?: number };', "RANGE: 'scan_ok';", 'drop: { id: unknown; label: string };']),
  );
  expect(lines).not.toContain('scan: object;');
});
