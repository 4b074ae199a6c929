import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { rowsOfKind } from '../../../checkers/analysis/event-index.js';
import { readHistoryFile } from '../../../src/history/io/read.js';
import type { ComparisonSummary } from '../../../src/report/conformance/comparison.js';
import { runCli } from '../../support/cli/run-cli.js';
import { LAUNDRY, QUOTES, useServices } from '../../support/examples/compared-services.js';

// Starts and crashes are what makes the suite of a real application slow, so these tests count them.

const { out, testWith, touchstone } = useServices('simulated');

interface Output {
  runs: { scenario: string; history: string }[];
  conformance: { comparison: ComparisonSummary };
}

async function conform(mode: string, ...only: string[]) {
  const flags = ['--config', `mode=${mode}`, ...only.flatMap((text) => ['--only', text])];
  const result = await runCli(['conform', QUOTES, '--sim', '--jobs', '1', '--json', '--out', out, ...flags]);
  const { runs, conformance }: Output = JSON.parse(result.out);
  const crashes = runs.flatMap(({ scenario, history }) => {
    const log = readHistoryFile(history);
    const tests = Array.from(rowsOfKind(log, 'run', 'trial'), (row) => Object(log.body(row).test).name ?? '');
    return tests.filter((name) => name.startsWith('crash')).map((name) => `${scenario}: ${name}`);
  });
  return {
    code: result.code,
    crashes,
    titles: runs.map(({ scenario }) => scenario),
    findings: conformance.comparison.findings.map(({ cause, subject, paths }) => `${cause} ${subject} in ${paths}`),
    ended: runs
      .toSorted((a, b) => statSync(a.history).mtimeMs - statSync(b.history).mtimeMs)
      .map(({ scenario }) => scenario.replace('compare ', '')),
    confirmations: result.err.match(/^Unconfirmed: /gm)?.length ?? 0,
  };
}

testWith(QUOTES)('updates with one write share one crash, which follows all races', async () => {
  const { code, crashes, titles } = await conform('correct');
  expect([code, crashes]).toEqual([0, ['compare rate + fault: crash at the reply to POST /rate']]);
  expect(titles.filter((title) => title.endsWith('fault'))).toEqual([titles.at(-1)]);
});

testWith(QUOTES)("the shared crash finds a start that deletes another update's data", async () => {
  expect(await conform('forgets-quotes', 'fault')).toMatchObject({
    code: 1,
    findings: ['1 rate + fault in quotes'],
  });
});

testWith(QUOTES)('an update with two writes gets its own crashes', async () => {
  const { code, findings } = await conform('torn', 'fault');
  expect([code, findings]).toEqual([1, [expect.stringMatching(/^1 quote \+ fault in /)]]);
});

testWith(QUOTES)('an update that is asked for by name gets a crash', async () => {
  const { code, crashes } = await conform('correct', 'price + fault', 'quote + fault');
  expect([code, crashes.length]).toEqual([0, 2]);
});

testWith(QUOTES)('each cause is confirmed once, and its further pairs run last', async () => {
  const pairs = ['price + price', 'discount + discount', 'discount + price', 'rate + rate', 'quote + quote'];
  const { code, findings, confirmations, ended } = await conform('two-races', ...pairs);
  expect([code, confirmations]).toEqual([1, 2]);
  expect(findings.toSorted()).toEqual([
    '1 discount + discount in item.price',
    '1 discount + price in item.price',
    '1 price + price in item.price',
    '2 rate + rate in item.stars',
  ]);
  expect(ended.indexOf('quote + quote')).toBe(1);
});

testWith(LAUNDRY)('a job that follows each request at the same delay needs no watch of the idle members', async () => {
  const [code] = await touchstone('conform', LAUNDRY, '--dry-run');
  const ticks = readFileSync(join(out, 'laundry-dry-run/n1.log'), 'utf8').match(/alive/g)!.length;
  expect(code).toBe(0);
  expect(10 * ticks).toBeLessThan(240);
});

testWith(LAUNDRY)('a request that takes another path gets the long wait again', async () => {
  await touchstone('conform', LAUNDRY, '--dry-run', '--config', 'mode=folds');
  const folder = readdirSync(out).find((name) => name.startsWith('laundry-suite-'))!;
  const scenario = readFileSync(join(out, folder, 'derived-compare-dry-dry.yaml'), 'utf8');
  expect(Number(/wait: (\d+)ms\n/.exec(scenario)![1])).toBeGreaterThan(23_000);
});
