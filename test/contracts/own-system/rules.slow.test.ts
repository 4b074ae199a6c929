import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { check, explore, type Rules, run, testChecker } from '../../../src/api/exports.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

const system = join(PACKAGE_ROOT, 'test/contracts/own-system/testdata/rules/system.cjs');
const out = mkdtempSync(join(tmpdir(), 'rules-'));
afterAll(() => rmSync(out, { recursive: true }));

function writeScenario(name: string, fields: object): string {
  const scenario = { scenario: name, system, nodes: { count: 1 }, workload: { clients: 2, operations: 20 }, ...fields };
  writeFileSync(join(out, `${name}.yaml`), JSON.stringify(scenario));
  return join(out, `${name}.yaml`);
}

test('the final reads repeat until the rules hold, or patience ends', async () => {
  const [late, lost] = [3000, 60_000].map((lag) => writeScenario(`lag-${lag}`, { config: { lag } }));
  const passed = await run(late, { sim: true });
  expect(passed.verdict).toBe('pass');
  expect(passed.history.time.at(-1)).toBeLessThan(5e9);
  expect((await run(lost, { sim: true })).explain()).toMatch(
    /rules\/every-order-is-shipped: .* at rules\.ts:15: expected/,
  );
});

test('shrinking leaves IDs unique', async () => {
  const file = writeScenario('shrunk', { config: { limit: 4 } });
  const { shrunk } = await explore(file, { sim: true, seeds: 1, firstSeed: 1, jobs: 1, shrink: true, out });
  expect(shrunk).toMatchObject([{ rule: 'rules/no-item-is-oversold', operations: 4 }]);
  expect(new Set(readFileSync(shrunk[0].path, 'utf8').match(/id: \d+/g)).size).toBe(4);
});

test('a search passes although some of its seeds leave a rule idle', async () => {
  const mix = { order: 1, shipments: 1 };
  const file = writeScenario('idle', { config: { lag: 1 }, workload: { clients: 1, operations: 2, mix } });
  const { outcome, passed } = await explore(file, { sim: true, seeds: 12, firstSeed: 1, jobs: 1, out });
  expect(outcome).toBe('as expected');
  expect(passed).toBeLessThan(12);
});

test('a violation can be expected, and is found again in the stored history', async () => {
  const file = writeScenario('over', { config: { limit: 4 }, expect: { fail: ['rules/no-item-is-oversold'] } });
  expect(await runCli(['run', file, '--sim', '--out', out])).toMatchObject({ code: 0 });
  const history = join(out, 'over-seed-1/history.jsonl');
  expect(check(history, { system }).explain()).toContain('"no item is oversold" failed at rules.ts:9: 4 of hat');

  const rules: Rules = {
    always: { 'hats only': ({ type, args }) => void (type === 'order' && expect(args.item).toBe('hat')) },
  };
  expect(check(history, rules).verdict).toBe('fail');
  mkdirSync(join(out, 'histories'));
  writeFileSync(join(out, 'histories/fail-hats-only.jsonl'), readFileSync(history));
  expect(() => testChecker(rules, join(out, 'histories'))).toThrow(/contract:\n {2}no history passes[^\n]*\n$/);
});
