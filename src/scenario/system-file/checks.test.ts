import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CHECKERS } from '../../../checkers/registry.js';
import { loadSystemFile } from './load.js';

const folder = mkdtempSync(join(tmpdir(), 'member-checks-'));
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(join(folder, 'adapter.mjs'), 'export default {};');
let files = 0;

function loadSpec(bank: string, prints?: object) {
  const file = join(folder, `system-${++files}.yaml`);
  const members = { count: 2, command: 'peer', prints };
  writeFileSync(file, JSON.stringify({ name: 'own', extends: bank, adapter: './adapter.mjs', members }));
  return loadSystemFile(file, { checkers: CHECKERS }).spec;
}

test.each<[string, object, string[]]>([
  ['mutex-ledger', { enter: 'in', leave: 'out' }, ['mutual-exclusion']],
  ['mutex-ledger', { send: 'at (?<clock>\\d+)' }, ['lamport-clock']],
  ['mutex-ledger', { recv: 'at (?P<clok>\\d+)' }, ['lamport-clock']],
  ['mutex-ledger', { send: 'sent (?<block>\\d+)' }, []],
  ['snapshot-bank', { send: 'at (?<vclock>.*)', record: 'saved' }, ['snapshot-consistency', 'vector-clock']],
  ['branch-bank', { apply: 'applied' }, ['exactly-once']],
])('in %s, the patterns %j require the checks %j', (bank, prints, expected) => {
  const required = loadSpec(bank, prints).promises!.map(({ rules }) => rules[0]!.split('/')[0]);
  expect(required.filter((name) => name !== 'money-conservation')).toEqual(expected);
});

test('a pattern for snapshots does not require that every run takes one', () => {
  expect(loadSpec('snapshot-bank', { record: 'saved' }).promises!.at(-1)!.by).toEqual(['snapshot']);
});

test("a wrong total of a bank's members is reported before a read that fits no order", () => {
  expect(loadSpec('bank').checks.slice(0, 2)).toEqual(['money-conservation', 'linearizability']);
});
