import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CliConsole } from '../../../src/cli/console.js';
import { observeActivities } from '../../../src/support/activity.js';
import { runCli } from '../../support/cli/run-cli.js';
import { SHELF, useServices, withoutRepetitions } from '../../support/examples/compared-services.js';

// The shelf has three updates, two starting states, and tokens that expire during a simulated suite.

const { out, testWith } = useServices('simulated');
afterEach(() => observeActivities(undefined));

const VERDICT_LINE = /^ *\d+ {2}(\w+) +(.*)$/gm;
const listVerdicts = (text: string) =>
  [...text.matchAll(VERDICT_LINE)].map(([, verdict, title]) => `${verdict} ${title}`);

/** Returns the output, and how many simulations had begun when each verdict was printed, and in the end. */
async function conform(flags: string[], onVerdict = () => {}, overrides: Partial<CliConsole> = {}) {
  let starts = 0;
  let text = '';
  const startsAtVerdicts: number[] = [];
  // A simulation of members announces itself once, before any of them is busy.
  observeActivities(
    () => () => {},
    (detail) => void (starts += Number(detail?.endsWith('at 0.000 virtual s') === true)),
  );
  function print(more: string): void {
    text += more;
    for (const _ of listVerdicts(more)) {
      startsAtVerdicts.push(starts);
      onVerdict();
    }
  }
  const { code } = await runCli(['conform', SHELF, '--verbose', '--sim', '--out', out, ...flags], {
    out: print,
    err: print,
    ...overrides,
  });
  return { code, text, verdicts: listVerdicts(text), starts, startsAtVerdicts };
}

const PASSES = ['stock + stock', 'lend + lend', 'rate + rate', 'lend + stock', 'lend + stock, state 2']
  .concat('stock + fault', 'lend + fault', 'rate + fault')
  .map((subject) => `pass compare ${subject}`);

testWith(SHELF)('one start serves every pair, state and lost reply, and a second one tests determinism', async () => {
  const { code, text, verdicts, starts, startsAtVerdicts } = await conform(['--jobs', '1', '--json']);
  expect(verdicts).toEqual(expect.arrayContaining(PASSES));
  expect([code, startsAtVerdicts[0], starts]).toEqual([0, 1, 2]);
  expect(text).not.toMatch(/fresh members|start again/);

  // The history of a scenario on shared members can be checked by itself.
  const { runs } = JSON.parse(text.slice(text.indexOf('{\n')));
  expect(await runCli(['check', runs.at(-1).history])).toMatchObject({ out: expect.stringMatching(/^PASS/) });
});

testWith(SHELF)('a verdict survives an interrupt in the reports, and nothing is shown as broken', async () => {
  const controller = new AbortController();
  const markdown = join(out, 'interrupted.md');
  const flags = ['--only', 'compare rate', '--config', 'mode=lost-rating', '--jobs', '1', '--markdown', markdown];
  const { code, text } = await withoutRepetitions(() =>
    conform(flags, () => controller.abort(), { interruptible: (work) => work(controller.signal) }),
  );
  const report = readFileSync(markdown, 'utf8');
  expect([code, text + report]).toEqual([130, expect.not.stringMatching(/broken/i)]);
  expect(report).toMatch(/rate \S+ rate.*no-serial-order.*because of the interrupt/s);
});
