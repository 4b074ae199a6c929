import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { statSync } from 'node:fs';
import type { ComparisonSummary } from '../../../../src/features/services/report/comparison.js';
import { WORK_CHANNEL, type WorkEvent } from '../../../../src/support/work-channel.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { QUOTES, useServices, withoutRepetitions } from '../../../support/examples/compared-services.js';

// Starts and crashes are what makes the suite of a real application slow, so these tests count them.

const { out, testWith } = useServices('simulated');

interface Output {
  runs: { scenario: string; history: string }[];
  conformance: { comparison: ComparisonSummary };
}

function conform(mode: string, ...only: string[]) {
  return conformWith(QUOTES, '--config', `mode=${mode}`, ...only.flatMap((text) => ['--only', text]));
}

async function conformWith(system: string, ...flags: string[]) {
  /** Each stage, and each start of the server within it. */
  const work: string[] = [];
  function noteWork(message: unknown): void {
    const event = message as WorkEvent;
    const entry = 'stage' in event ? event.stage : event.started === 'n1' ? 'start' : undefined;
    if (entry === 'other') return;
    if (entry === 'start' || (entry !== undefined && entry !== work.at(-1))) work.push(entry);
  }
  subscribe(WORK_CHANNEL, noteWork);
  const result = await runCli([
    'conform',
    system,
    '--verbose',
    '--sim',
    '--jobs',
    '1',
    '--json',
    '--out',
    out,
    ...flags,
  ]);
  unsubscribe(WORK_CHANNEL, noteWork);
  const { runs, conformance }: Output = JSON.parse(result.out);
  return {
    code: result.code,
    work: work.join(' '),
    text: result.out + result.err,
    titles: runs.map(({ scenario }) => scenario),
    findings: conformance.comparison.findings.map(({ cause, subject, paths }) => `${cause} ${subject} in ${paths}`),
    ended: runs
      .toSorted((a, b) => statSync(a.history).mtimeMs - statSync(b.history).mtimeMs)
      .map(({ scenario }) => scenario.replace('compare ', '')),
    confirmations: result.err.match(/^Unconfirmed: /gm)?.length ?? 0,
  };
}

testWith(QUOTES)('an update with two writes gets its own crashes', async () => {
  const { code, findings } = await withoutRepetitions(() => conform('torn', 'fault'));
  expect([code, findings]).toEqual([1, [expect.stringMatching(/^1 quote \+ fault in /)]]);
});

testWith(QUOTES)('each cause is confirmed once, and its further pairs run last', async () => {
  const pairs = ['price + price', 'discount + price', 'rate + rate', 'quote + quote'];
  const { code, findings, confirmations, ended, work } = await conform('two-races', ...pairs);
  expect([code, confirmations, work.match(/findings start/g)?.length, work.match(/start/g)?.length]).toEqual([
    1, 2, 2, 4,
  ]);
  expect(findings.toSorted()).toEqual([
    '1 discount + price in item.price',
    '1 price + price in item.price',
    '2 rate + rate in item.stars',
  ]);
  expect(ended.indexOf('quote + quote')).toBe(1);
});

testWith(QUOTES)('--for ends the tracing too, and lists what that leaves out', async () => {
  const { code, titles, text } = await withoutRepetitions(() => conformWith(QUOTES, '--for', '1ms'));
  expect([code, titles]).toEqual([0, ['compare price + price']]);
  expect(text).toMatch(/"derived-compare-rate-rate",\s*"reason": "for"/);
  expect(text).toContain('the search for them would have used up --for');
  expect(text).toMatch(/not run because of --for: derived-compare.*All scenarios that ran passed/s);
});
