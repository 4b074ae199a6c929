import { HOSTILE_STRINGS } from '../../../test/support/report/hostile-strings.js';
import { sampleHistory } from '../../../test/support/report/sample-history.js';
import { sampleReport, sampleVerdict } from '../../../test/support/report/sample-report.js';
import { exitCodeOf } from '../../cli/exit-code.js';
import { PLAIN_LAYOUT, type TextLayout } from './layout.js';
import { ANSI_COLORS } from './palette.js';
import { formatBriefResult, renderTerminalReport } from './terminal-report.js';

const history = sampleHistory();

test('the story of a run that failed', () => {
  const report = { ...sampleReport(), scenario: 'who comes first', broken: 'the broker died' };
  expect(renderTerminalReport(report, history)).toBe(`who comes first
mutex-ledger with n1, n2 and n3 in simulation, seed 7

  1 operation: 1 applied
  4 messages (1 held back), 1 local event
  1 fault, 17 events in 16 ms

  pass     hash-chain        12 blocks appended; contention
  fail     mutual-exclusion  2 violations of safety
  unknown  progress          precondition: contention; it would show in a run without that

  1. mutual-exclusion/safety  and 1 more like it
     contention
      #1      1.000 ms  n2     start
      #3      3.000 ms  c1     → n1  transfer to=n2 amount=4 tx=c1-1

  not as the scenario says  12:3: contention

FAIL  mutual-exclusion is violated: contention.
      But 1 thing did not come out as the scenario says.
BROKEN  the broker died
history  runs/contention/history.jsonl
         What the nodes wrote on stdout and stderr is in the same folder.
look     npx touchstone show runs/contention/history.jsonl --violation 1
again    npx touchstone run contention.yaml --seed 7 --sim
`);
});

test('the story of a run that passed', () => {
  const report = {
    ...sampleReport(),
    asExpected: true,
    verdict: 'pass' as const,
    because: 'hash-chain passed',
    checks: [sampleVerdict('pass', 'no contention'), sampleVerdict('unknown', 'n2 crashed')],
    notExercised: ['progress'],
    unmet: [],
  };
  expect(renderTerminalReport(report, undefined)).toBe(`contention
mutex-ledger with n1, n2 and n3 in simulation, seed 7

  pass     hash-chain  12 blocks appended; no contention
  not exercised: progress (n2 crashed; it would show in a run without that)

PASS  1 check passed.
history  runs/contention/history.jsonl
again    npx touchstone run contention.yaml --seed 7 --sim
`);
});

test('of a run that broke before there was a verdict, only that is said', () => {
  const broken = {
    ...sampleReport(),
    verdict: 'unknown' as const,
    because: 'n1 never answered',
    checks: [],
    unmet: [],
  };
  expect(renderTerminalReport({ ...broken, broken: 'n1 never answered' }, undefined).split('\n\n')[1]).toBe(
    `BROKEN  n1 never answered
history  runs/contention/history.jsonl
         What the nodes wrote on stdout and stderr is in the same folder.
again    npx touchstone run contention.yaml --seed 7 --sim
`,
  );
});

test('says what was expected instead', () => {
  const expected = { fail: ['mutual-exclusion/safety'] };
  const met = { ...sampleReport(), expected, asExpected: true };
  const missed = { ...met, unmet: [], asExpected: false, verdict: 'pass' as const, because: 'all passed.' };
  expect(renderTerminalReport(met, history)).toContain(
    'violated: contention.\n      That is what the scenario expects.\n',
  );
  expect(renderTerminalReport(missed, history)).toContain(
    'NOT AS EXPECTED  the scenario expects fail: mutual-exclusion/safety, and every check passed.\n',
  );
  expect(formatBriefResult({ ...met, remarks: ['fault 1 (partition) never struck'] })).toBe(
    'fail     contention  (seed 7, in simulation)  as expected: mutual-exclusion/safety\n',
  );
});

const undecided = { verdict: 'unknown' as const, because: 'no operation succeeded', checks: [] };

test.each([
  ['a missed step heads what is undecided', undecided, 'NOT AS EXPECTED', 1],
  ['also where the run broke later', { ...undecided, broken: 'the broker died' }, 'NOT AS EXPECTED', 1],
  ['also where undecided is expected', { ...undecided, expected: 'unknown' as const }, 'NOT AS EXPECTED', 1],
  ['also where the violation is expected', { expected: { fail: ['mutual-exclusion/safety'] } }, 'NOT AS EXPECTED', 1],
  ['a violation that nobody expects heads all', {}, 'FAIL', 1],
  ['undecided, and nothing missed', { ...undecided, unmet: [] }, 'UNKNOWN', 3],
  ['broken, and nothing missed', { ...undecided, unmet: [], broken: 'the broker died' }, 'BROKEN', 4],
])('the headline says what the exit code says: %s', (_, change, word, code) => {
  const report = { ...sampleReport(), ...change };
  expect(exitCodeOf(report)).toBe(code);
  expect(/^(?:[A-Z]{2,} ?)+(?= )/m.exec(renderTerminalReport(report, undefined))?.[0].trim()).toBe(word);
});

test('what is undecided comes after what was missed', () => {
  expect(renderTerminalReport({ ...sampleReport(), ...undecided }, undefined)).toContain(
    '\nNOT AS EXPECTED  12:3: contention.\n      Besides, it is undecided: no operation succeeded.\n',
  );
});

test('a pass that takes something on trust says so, also among many', () => {
  const trusting = { onTrust: ['money is kept', 'locks are fair'], remarks: ['fault 1 (partition) never struck'] };
  const report = { ...sampleReport(), ...trusting, verdict: 'pass' as const, asExpected: true, unmet: [], checks: [] };
  const caveats = ['Taken on trust: money is kept; locks are fair.', 'Note: fault 1 (partition) never struck.'];
  expect(formatBriefResult(report)).toBe(
    ['pass     contention  (seed 7, in simulation)', ...caveats].join('\n         ').concat('\n'),
  );
  expect(renderTerminalReport(report, undefined)).toContain(
    ['PASS, seen from outside  0 checks passed.', ...caveats].join('\n      ').concat('\nhistory'),
  );
});

test("on somebody's own broker, identities are taken on trust, and that is said", () => {
  const trusted = { ...history, header: { ...history.header, host: 'nats' as const, identities: 'trusted' as const } };
  expect(renderTerminalReport(sampleReport(), trusted)).toContain(
    '\n  the broker is your own: who said what was taken on trust\n',
  );
});

test('colours only when asked for', () => {
  expect(renderTerminalReport(sampleReport(), history)).not.toContain('\u001b');
  expect(renderTerminalReport(sampleReport(), history, { ...PLAIN_LAYOUT, palette: ANSI_COLORS })).toContain(
    '\u001b[31mfail   \u001b[0m',
  );
});

const NARROW: TextLayout = { ...PLAIN_LAYOUT, width: 40, isTerminal: true };

describe.each([PLAIN_LAYOUT, NARROW])('on a page of $width columns', (layout) => {
  test.each(Object.entries(HOSTILE_STRINGS))('text from outside starts no line and moves no cursor: %s', (_, text) => {
    const unindentedLines = (of: string) => of.split('\n').filter((line) => /^\S/.test(line));
    const told = renderTerminalReport(sampleReport(text), history, layout);
    expect(unindentedLines(told).length).toBeLessThanOrEqual(
      unindentedLines(renderTerminalReport(sampleReport(), history, layout)).length,
    );
    for (const line of told.split('\n'))
      expect(line).not.toMatch(/[\p{Cc}\p{Cs}\p{Bidi_Control}\p{Zl}\p{Zp}]|^\s*::|##\w*\[/u);
  });
});

test('a terminal has every sentence broken, and nothing that is to be copied', () => {
  const text = 'n3 entered the critical section before n1 had left it';
  const lines = renderTerminalReport(sampleReport(text), history, {
    ...PLAIN_LAYOUT,
    width: 60,
    isTerminal: true,
  }).split('\n');
  const long = lines.filter((line) => line.length > 60);
  expect(long).toEqual([
    `history  runs/${text}/history.jsonl`,
    `look     npx touchstone show 'runs/${text}/history.jsonl' --violation 1`,
    `again    npx touchstone run '${text}.yaml' --seed 7 --sim`,
  ]);
  expect(renderTerminalReport(sampleReport(text), history)).toContain(
    `\nFAIL  mutual-exclusion is violated: ${text}.\n`,
  );
});

test('a node that has gone silent is named once', () => {
  const silent = 'n2 has not answered since 0.351 s';
  const report = { ...sampleReport(), unmet: [], silent };
  expect(renderTerminalReport(report, undefined)).toContain(`\n      The run ended early: ${silent}.\n`);
  const text = renderTerminalReport(
    { ...report, because: `${silent}; progress/unanswered: n1 never answered` },
    undefined,
  );
  expect(text).toMatch(/FAIL {2}n2 has not answered since 0\.351 s; .*\n {6}The run ended early\.\n/);
});
