import * as fc from 'fast-check';
import type { Header } from '../../src/history/header.js';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import type { MutualExclusionSpec } from '../../src/history/lock-spec.js';
import { testMemberCases } from '../../test/support/checkers/member-cases.js';
import { mutualExclusion } from './checker.js';

/** An event at a time in ms. `use` is the guarded local event, and `write` the guarded message to n3. */
type Step = [ms: number, node: string, action: string, fields?: object];

const NODES = ['n1', 'n2', 'n3'];
const GUARDS = { events: ['use'], messages: ['write'] };

function toEvent([ms, node, action, fields = {}]: Step, life: number, seq: number): HandWrittenEvent {
  const t = ms * 1e6;
  const fault = (k: string, name: string, options: object) =>
    ({ t, v: 'fault', k, fault: NODES.indexOf(node) + 1, body: JSON.stringify({ name, options }) }) as const;
  if (action === 'pause' || action === 'resume')
    return fault(action === 'pause' ? 'begin' : 'end', 'pause', { nodes: [node] });
  if (action === 'skew') return fault('begin', 'skew', { nodes: node, skew: fields });
  if (action === 'settle') return { t, v: 'run', k: 'settled' };
  if (action === 'crash') return { t, v: 'run', k: 'crash', node, life };
  const own = { t, node, life, seq, seen: 0, body: JSON.stringify(fields) };
  return action === 'write'
    ? { ...own, v: 'relay', k: 'send', to: 'n3', type: action }
    : { ...own, v: 'node', k: action };
}

function check(steps: readonly Step[], section: Partial<MutualExclusionSpec>, header: Partial<Header> = {}) {
  const state = Object.fromEntries(NODES.map((node) => [node, { life: 1, seq: 0 }]));
  const events = steps.map((step) => {
    const [, node, action] = step;
    const { life, seq } = state[node];
    if (action === 'crash') state[node] = { life: life + 1, seq: 0 };
    else if (!['pause', 'resume', 'skew', 'settle'].includes(action)) state[node].seq++;
    return toEvent(step, life, seq + 1);
  });
  const spec = {
    ...minimalHeader().spec,
    open: true as const,
    definedAt: { mutualExclusion: 'system.yaml:1' },
    mutualExclusion: { enter: 'enter', leave: 'leave', guards: GUARDS, ...section },
  };
  return mutualExclusion.check(
    historyFromEvents({ spec, nodes: NODES, host: 'sim', scenario: {}, ...header }, events),
    {},
  );
}

/** Parses steps such as `0 n1 enter 7`, where 7 is a token. */
function parse(text: string): Step[] {
  return text.split(', ').map((step) => {
    const [ms, node, action, token] = step.split(' ');
    return [Number(ms), node, action, token === undefined ? {} : { token: /\D/.test(token) ? token : Number(token) }];
  });
}

const BY_TIME = { lease: true } as const;
const ONE_SECOND = { lease: '1s' };
const FENCED = { lease: '1s', token: 'token' };
const REQUESTED = { lease: '1s', request: 'request' };

test.each<[string, Partial<MutualExclusionSpec>, string, string]>([
  ['a handover needs no message', BY_TIME, '0 n1 enter, 10 n1 leave, 20 n2 enter, 9000 n1 settle', ''],
  ['two holders overlap', BY_TIME, '0 n1 enter, 10 n2 enter, 20 n1 leave', 'physical-overlap'],
  ['a crash ends a section', BY_TIME, '0 n1 enter, 10 n1 crash, 20 n2 enter', ''],
  ['a node may step down without having led', BY_TIME, '0 n1 leave, 10 n2 enter, 20 n2 leave, 30 n2 leave', ''],
  ['a lease runs out', ONE_SECOND, '0 n1 enter, 1000 n2 enter, 5000 n1 leave', ''],
  ['a lease is taken early', ONE_SECOND, '0 n1 enter, 999 n2 enter', 'physical-overlap'],
  ['a renewal extends a lease', ONE_SECOND, '0 n1 enter, 800 n1 enter, 1500 n2 enter', 'physical-overlap'],
  [
    'a paused holder leaves when it wakes',
    BY_TIME,
    '0 n1 enter, 5 n1 pause, 900 n2 enter, 2000 n1 resume, 2001 n1 leave',
    '',
  ],
  [
    'a paused holder stays when it wakes',
    BY_TIME,
    '0 n1 enter, 5 n1 pause, 900 n2 enter, 2000 n1 resume, 3000 n1 leave',
    'physical-overlap',
  ],
  [
    'a pause does not shorten a lease',
    ONE_SECOND,
    '0 n1 enter, 5 n1 pause, 500 n2 enter, 3000 n1 resume',
    'physical-overlap',
  ],
  [
    'a replaced holder acts',
    ONE_SECOND,
    '0 n1 enter, 5 n1 pause, 1100 n2 enter, 2000 n1 resume, 2001 n1 use',
    'outside',
  ],
  ['a holder acts after its lease', ONE_SECOND, '0 n1 enter, 900 n1 use, 1100 n1 write', 'outside'],
  ['a holder acts after it has left', BY_TIME, '0 n1 enter, 10 n1 leave, 20 n1 use', 'outside'],
  ['a restarted holder acts', BY_TIME, '0 n1 enter, 10 n1 crash, 20 n1 use', 'outside'],
  ['a replaced holder sends its token', FENCED, '0 n1 enter 1, 1100 n2 enter 2, 1200 n1 write 1', 'token?'],
  ['its receiver reports what it accepts', FENCED, '0 n1 enter 1, 1100 n2 enter 2, 1150 n3 use 2, 1200 n1 write 1', ''],
  ['a renewal keeps its token', FENCED, '0 n1 enter 9, 500 n1 enter 9, 2000 n2 enter 10', ''],
  ['two holders share a token', FENCED, '0 n1 enter 1, 2000 n2 enter 1', 'token'],
  ['a token goes back', FENCED, '0 n1 enter 5, 2000 n2 enter 1', 'token'],
  ['a token is no number', FENCED, '0 n1 enter a, 2000 n2 enter b', 'token?'],
  ['a resource accepts tokens in order', FENCED, '0 n1 enter 1, 1100 n2 enter 2, 1200 n3 use 1, 1300 n3 use 2', ''],
  ['a resource accepts an old token', FENCED, '0 n1 enter 1, 1100 n2 enter 2, 1200 n3 use 2, 1300 n3 use 1', 'token'],
  ['a candidate loses', REQUESTED, '0 n1 request, 1 n2 request, 5 n2 enter, 9000 n1 settle', ''],
  ['a lock is wanted and stays free', REQUESTED, '0 n1 enter, 5 n2 request, 9000 n1 settle', 'stuck'],
  ['the run ends soon after a request', REQUESTED, '0 n1 enter, 5 n2 request, 1500 n1 settle', 'stuck?'],
])('%s', (_, section, steps, expected) => {
  const { violations, unjudged = [] } = check(parse(steps), section);
  expect([...violations.map(({ rule }) => rule), ...unjudged.map(({ rule }) => `${rule}?`)].join(' ')).toBe(expected);
});

test('a lease runs out sooner on a fast clock', () => {
  const steps = parse('1 n1 enter, 950 n2 enter');
  expect(check(steps, ONE_SECOND).violations).toHaveLength(1);
  expect(check([[0, 'n1', 'skew', { drift: 0.1 }], ...steps], ONE_SECOND).violations).toEqual([]);
});

test('in real time, an overlap within the recording delay is undecided', () => {
  const inRealTime = (ms: number) => check(parse(`0 n1 enter, ${ms} n2 enter`), ONE_SECOND, { host: 'nats' });
  expect(inRealTime(980)).toMatchObject({ violations: [], unjudged: [{ rule: 'physical-overlap' }] });
  expect(inRealTime(500).violations).toMatchObject([{ rule: 'physical-overlap' }]);
});

test('suggests a lease only if that would explain every violation', () => {
  const summaryOf = (steps: string) => check(parse(steps), {}).violations[0].summary;
  expect(summaryOf('0 n1 enter, 10 n1 leave, 20 n2 enter')).toContain('add "lease: true"');
  expect(summaryOf('0 n1 enter, 10 n2 enter, 20 n1 leave, 30 n2 leave')).not.toContain('lease');
});

const TICK = 300;
const ACTIONS = ['enter', 'enter', 'leave', 'leave', 'leave', 'use', 'crash'];

/** The definitions, by looking back from each event. */
function findViolatedRules(steps: readonly Step[], duration: number): string[] {
  const tokenOf = ([, , , fields]: Step) => (fields as { token: number }).token;
  const rules = steps.flatMap((step, now) => {
    const [ms, node, action] = step;
    const past = steps.slice(0, now);
    const lastOf = (one: string) => past.findLastIndex(([, other, done]) => other === one && done !== 'use');
    const isInside = (one: string) => past[lastOf(one)]?.[2] === 'enter' && ms < past[lastOf(one)][0] + duration;
    const isReplaced = past.slice(lastOf(node) + 1).some(([, , done]) => done === 'enter');
    if (action === 'use')
      return past.some(([, , done]) => done === 'enter') && isInside(node) && !isReplaced ? [] : 'outside';
    if (action !== 'enter') return [];
    const isStale = (other: Step) =>
      other[2] === 'enter' && tokenOf(other) >= tokenOf(step) + Number(other[1] === node);
    return [
      ...(NODES.some((other) => other !== node && isInside(other)) ? ['physical-overlap'] : []),
      ...(past.some(isStale) ? ['token'] : []),
    ];
  });
  return [...new Set(rules)].sort();
}

test('agrees with the definitions on random histories', async () => {
  const seen = new Set<string>();
  const choice = fc.tuple(fc.constantFrom(...NODES), fc.constantFrom(...ACTIONS), fc.nat(5));
  await fc.assert(
    fc.property(fc.boolean(), fc.array(choice, { maxLength: 9 }), (hasDuration, choices) => {
      const steps: Step[] = [[0, 'n1', 'enter', { token: 0 }]];
      for (const [i, [node, action, lag]] of choices.entries())
        steps.push([(i + 1) * TICK, node, action, action === 'enter' ? { token: lag > 3 ? i - lag + 4 : i + 1 } : {}]);
      const { violations } = check(steps, { lease: hasDuration ? '1s' : true, token: 'token' });
      const expected = findViolatedRules(steps, hasDuration ? 1000 : Infinity);
      seen.add(expected.join());
      expect([...new Set(violations.map(({ rule }) => rule))].sort()).toEqual(expected);
    }),
    { seed: 1, numRuns: 1000 },
  );
  expect([...seen]).toEqual(expect.arrayContaining(['', 'outside', 'physical-overlap', 'token']));
});

const MEMBER_LEASE = { mutualExclusion: { enter: 'enter', lease: '1s', token: 'token' } };
const SIMULATED = { host: 'sim' } as const;

testMemberCases(mutualExclusion, 'leases', [
  [
    'a member needs no leave',
    [
      [0, 'n1', 'enter', { token: 1 }],
      [1000, 'n2', 'enter', { token: 2 }],
    ],
    /^pass$/,
    MEMBER_LEASE,
    SIMULATED,
  ],
  [
    'a member takes a lease early',
    [
      [0, 'n1', 'enter', { token: 1 }],
      [500, 'n2', 'enter', { token: 2 }],
    ],
    /^fail physical-overlap$/,
    MEMBER_LEASE,
    SIMULATED,
  ],
  [
    'a lease that was printed late may have run out',
    [
      [100, 'n1', 'enter', { token: 1 }, 100],
      [1050, 'n2', 'enter', { token: 2 }, 1],
    ],
    /^unknown n2 entered so close/,
    MEMBER_LEASE,
  ],
  [
    'a member reuses a token',
    [
      [0, 'n1', 'enter', { token: '7' }],
      [2000, 'n2', 'enter', { token: '7' }],
    ],
    /^fail token$/,
    MEMBER_LEASE,
    SIMULATED,
  ],
  [
    'a member that crashes gives up its lease',
    [
      [0, 'n1', 'enter', { token: 1 }],
      [10, 'n1', 'crashes'],
      [20, 'n2', 'enter', { token: 2 }],
    ],
    /^pass$/,
    MEMBER_LEASE,
    SIMULATED,
  ],
]);
