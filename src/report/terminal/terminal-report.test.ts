import { HOSTILE_STRINGS } from '../../../test/support/report/hostile-strings.js';
import { sampleHistory } from '../../../test/support/report/sample-history.js';
import { sampleReport, sampleVerdict } from '../../../test/support/report/sample-report.js';
import { PLAIN_LAYOUT, type TextLayout } from './layout.js';
import { ANSI_COLORS } from './palette.js';
import { formatBriefResult, renderTerminalReport } from './terminal-report.js';

const history = sampleHistory();

const VERBOSE = { ...PLAIN_LAYOUT, isVerbose: true };

test('renders a failed run, starting with the result', () => {
  const report = { ...sampleReport(), scenario: 'two concurrent requests', broken: 'the broker died' };
  expect(renderTerminalReport(report, history, VERBOSE)).toBe(`FAIL  mutual-exclusion is violated: contention.
      The run also has 1 unmet expectation.
BROKEN  the broker died

two concurrent requests
mutex-ledger with n1, n2 and n3 in simulation, seed 7

  1 operation: 1 applied
  4 messages (1 held back), 1 local event
  1 fault, 17 events in 16 ms

  pass     hash-chain        12 blocks appended; contention
  fail     mutual-exclusion  2 violations of safety
  unknown  progress          precondition: contention; rerun without crashes

  1. mutual-exclusion/safety  and 1 more like it
     contention
      #1      1.000 ms  n2     start
      #3      3.000 ms  c1     → n1  transfer to=n2 amount=4 tx=c1-1

  unmet expectation  12:3: contention

history  runs/contention/history.jsonl
         The nodes' stdout and stderr are in the same directory.
inspect  npx touchstone show runs/contention/history.jsonl --violation 1
rerun    npx touchstone run contention.yaml --seed 7 --sim
`);
});

test("shows the operation on which a user's rule fails, however many events precede it", () => {
  const check = { ...sampleVerdict('fail'), checker: 'rules' };
  const steps = [{ why: 'a stale read', events: [8], isFailing: true }];
  check.violations = [{ ...check.violations[0], events: [1, 2, 3, 4, 5, 6, 7, 8], steps }];
  const text = renderTerminalReport({ ...sampleReport(), checks: [check] }, history, VERBOSE);
  expect(text).toMatch(/#8 .*\n +\.{3} and 2 more events/);
});

test('renders a passing run, with all unexercised checks on one line', () => {
  const report = {
    ...sampleReport(),
    asExpected: true,
    verdict: 'pass' as const,
    because: 'hash-chain passed',
    checks: [
      sampleVerdict('pass', 'no contention'),
      sampleVerdict('unknown', 'n2 crashed'),
      { ...sampleVerdict('unknown', 'no reads'), checker: 'recency' },
    ],
    notExercised: ['progress', 'recency'],
    unmet: [],
  };
  expect(renderTerminalReport(report, undefined)).toBe(`PASS  1 check passed.

contention
mutex-ledger with n1, n2 and n3 in simulation, seed 7

  pass     hash-chain  12 blocks appended; no contention
  not exercised: progress, recency (--json gives the reasons)

history  runs/contention/history.jsonl
rerun    npx touchstone run contention.yaml --seed 7 --sim
`);
});

test('prints only BROKEN for a run that broke before it had a verdict', () => {
  const broken = {
    ...sampleReport(),
    verdict: 'unknown' as const,
    because: 'n1 never answered',
    checks: [],
    unmet: [],
  };
  expect(renderTerminalReport({ ...broken, broken: 'n1 never answered' }, undefined)).toBe(`BROKEN  n1 never answered

contention
mutex-ledger with n1, n2 and n3 in simulation, seed 7

history  runs/contention/history.jsonl
         The nodes' stdout and stderr are in the same directory.
rerun    npx touchstone run contention.yaml --seed 7 --sim
`);
});

test("relates the result to the scenario's expectation", () => {
  const expected = { fail: ['mutual-exclusion/safety'] };
  const met = { ...sampleReport(), expected, asExpected: true };
  const missed = { ...met, unmet: [], asExpected: false, verdict: 'pass' as const, because: 'all passed.' };
  expect(renderTerminalReport(met, history)).toContain(
    'violated: contention.\n      The scenario expects this result.\n',
  );
  expect(renderTerminalReport(missed, history)).toContain(
    'NOT AS EXPECTED  the scenario expects fail: mutual-exclusion/safety, but every check passed.\n',
  );
  expect(formatBriefResult({ ...met, remarks: ['fault 1 (partition) never fired'] })).toBe(
    'fail     contention  (seed 7, in simulation)  as expected: mutual-exclusion/safety\n',
  );
});

const undecided = { verdict: 'unknown' as const, because: 'no operation succeeded', checks: [] };

test('prints an unmet expectation before an unknown verdict', () => {
  expect(renderTerminalReport({ ...sampleReport(), ...undecided }, undefined)).toContain(
    'NOT AS EXPECTED  12:3: contention.\n      The verdict is also unknown: no operation succeeded.\n',
  );
});

test('lists the assumptions and warnings of a pass, in both the full and the brief form', () => {
  const blackBox = { onTrust: ['money is kept', 'locks are fair'], remarks: ['fault 1 (partition) never fired'] };
  const report = { ...sampleReport(), ...blackBox, verdict: 'pass' as const, asExpected: true, unmet: [], checks: [] };
  const caveats = ['Assumed, not checked: money is kept; locks are fair.', 'Note: fault 1 (partition) never fired.'];
  expect(formatBriefResult(report)).toBe(
    ['pass     contention  (seed 7, in simulation)', ...caveats].join('\n         ').concat('\n'),
  );
  expect(renderTerminalReport(report, undefined)).toContain(
    ['PASS (black box)  no rule was violated.', ...caveats].join('\n      ').concat('\n\n'),
  );
});

test('notes that an external broker does not enforce identities', () => {
  const trusted = { ...history, header: { ...history.header, host: 'nats' as const, identities: 'trusted' as const } };
  expect(renderTerminalReport(sampleReport(), trusted, VERBOSE)).toContain(
    '\n  external broker: the identity of message senders was not enforced\n',
  );
});

test('uses colors only if the layout has them', () => {
  expect(renderTerminalReport(sampleReport(), history)).not.toContain('\u001b');
  expect(renderTerminalReport(sampleReport(), history, { ...VERBOSE, palette: ANSI_COLORS })).toContain(
    '\u001b[31mfail   \u001b[0m',
  );
});

const NARROW: TextLayout = { ...PLAIN_LAYOUT, width: 40, isTerminal: true };

describe.each([PLAIN_LAYOUT, NARROW].flatMap((layout) => [false, true].map((isVerbose) => ({ ...layout, isVerbose }))))(
  'at a width of $width columns, verbose: $isVerbose',
  (layout) => {
    test.each(Object.entries(HOSTILE_STRINGS))('hostile text cannot start a line or move the cursor: %s', (_, text) => {
      const unindentedLines = (output: string) => output.split('\n').filter((line) => /^\S/.test(line));
      const rendered = renderTerminalReport(sampleReport(text), history, layout);
      expect(unindentedLines(rendered).length).toBeLessThanOrEqual(
        unindentedLines(renderTerminalReport(sampleReport(), history, layout)).length,
      );
      for (const line of rendered.split('\n'))
        expect(line).not.toMatch(/[\p{Cc}\p{Cs}\p{Bidi_Control}\p{Zl}\p{Zp}]|^\s*::|##\w*\[/u);
    });
  },
);

test('on a terminal, wraps all text except paths and commands', () => {
  const text = 'n3 entered the critical section before n1 had left it';
  const lines = renderTerminalReport(sampleReport(text), history, {
    ...VERBOSE,
    width: 60,
    isTerminal: true,
  }).split('\n');
  const long = lines.filter((line) => line.length > 60);
  expect(long).toEqual([
    `history  runs/${text}/history.jsonl`,
    `inspect  npx touchstone show 'runs/${text}/history.jsonl' --violation 1`,
    `rerun    npx touchstone run '${text}.yaml' --seed 7 --sim`,
  ]);
  expect(renderTerminalReport(sampleReport(text), history)).toContain(`FAIL  mutual-exclusion is violated: ${text}.\n`);
});

test('names an unresponsive node only once', () => {
  const silent = 'n2 has not answered since 0.351 s';
  const report = { ...sampleReport(), unmet: [], silent };
  expect(renderTerminalReport(report, undefined)).toContain(`\n      The run ended early: ${silent}.\n`);
  const text = renderTerminalReport(
    { ...report, because: `${silent}; progress/unanswered: n1 never answered`, blamesSilence: true },
    undefined,
  );
  expect(text).toMatch(/FAIL {2}n2 has not answered since 0\.351 s; .*\n {6}The run ended early\.\n/);
});
