import * as fc from 'fast-check';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import { mutualExclusion } from './checker.js';

/** n1 grants a lease of 1 s every 1.5 s, each to another node. A grant takes `delays[i]` ms, and its holder enters at once. */
function listBrokenRules(tokens: readonly number[], delays: readonly number[]): string[] {
  const holders = tokens.map((_, i) => `n${i + 2}`);
  const events = tokens.flatMap((token, i) => {
    const [sent, arrived] = [1500 * i, 1500 * i + delays[i]].map((ms) => ms * 1e6 + i);
    const node = holders[i];
    return [
      { t: sent, v: 'relay', k: 'send', node: 'n1', seq: i + 1, to: node, type: 'grant', body: `{"fence":${token}}` },
      { t: arrived, v: 'relay', k: 'deliver', node, from: 'n1', fromSeq: i + 1 },
      ...['enter', 'leave'].map((k) => ({ t: arrived, v: 'node', k, node, body: `{"token":${token}}` })),
    ];
  });
  const section = { enter: 'enter', leave: 'leave', lease: '1s', token: 'token' };
  const spec = { ...minimalHeader().spec, open: true as const, mutualExclusion: section };
  const header = { spec, nodes: ['n1', ...holders], host: 'sim' as const };
  const history = historyFromEvents(header, events.sort((a, b) => a.t - b.t) as HandWrittenEvent[]);
  return [...new Set(mutualExclusion.check(history, {}).violations.map(({ rule }) => rule))];
}

test('the verdict on tokens depends on the order of their grants, and not on when the holders enter', async () => {
  const delays = fc.array(fc.integer({ min: 1, max: 6000 }), { minLength: 3, maxLength: 3 });
  const ascending = fc.uniqueArray(fc.nat(99), { minLength: 3, maxLength: 3 }).map((all) => all.sort((a, b) => a - b));
  await fc.assert(
    fc.property(ascending, delays, ([a, b, c], late) => {
      expect(listBrokenRules([a, b, c], late)).toEqual([]);
      for (const wrong of [
        [b, a, c],
        [a, c, b],
        [a, b, b],
      ])
        expect(listBrokenRules(wrong, late)).toEqual(['token']);
    }),
    { seed: 1, numRuns: 30 },
  );
});

test('a holder whose two late grants arrive together is not accused', () => {
  const grants = [
    ['n2', 1],
    ['n2', 2],
    ['n3', 3],
  ] as const;
  const send = (i: number) => {
    const [to, fence] = grants[i];
    return { v: 'relay', k: 'send', node: 'n1', seq: i + 1, to, type: 'grant', body: `{"fence":${fence}}` };
  };
  const deliver = (i: number) => ({ v: 'relay', k: 'deliver', node: grants[i][0], from: 'n1', fromSeq: i + 1 });
  const hold = (i: number) =>
    ['enter', 'leave'].map((k) => ({ v: 'node', k, node: grants[i][0], body: `{"token":${grants[i][1]}}` }));
  const events = [send(0), send(1), send(2), deliver(2), ...hold(2), deliver(0), deliver(1), ...hold(0), ...hold(1)];
  const section = { enter: 'enter', leave: 'leave', lease: '1s', token: 'token' };
  const spec = { ...minimalHeader().spec, open: true as const, mutualExclusion: section };
  const timed = events.map((event, i) => ({ ...event, t: i * 1.5e9 })) as HandWrittenEvent[];
  const history = historyFromEvents({ spec, nodes: ['n1', 'n2', 'n3'], host: 'sim' }, timed);
  expect(mutualExclusion.check(history, {}).violations).toEqual([]);
});

type Step = [to: string, type: string, body: object, outcome?: 'lost'] | [holder: string, token: number];

/** Takes a step every 2 s: n1 sends a message, which arrives at once, or a holder enters and leaves. `late` holds one back until `arrives`. */
function checkSteps(...steps: (Step | { late: Step } | 'arrives')[]): string {
  const deliveries: object[] = [];
  let seq = 0;
  const events = steps.flatMap((one, i) => {
    const stamp = (own: object[]) => own.map((event) => ({ ...event, t: 2e9 * i }));
    if (one === 'arrives') return stamp(deliveries.splice(0));
    const [node, type, body, outcome] = 'late' in one ? one.late : one;
    if (typeof type === 'number')
      return stamp(['enter', 'leave'].map((k) => ({ v: 'node', k, node, body: `{"token":${type}}` })));
    const send = { v: 'relay', k: 'send', node: 'n1', seq: ++seq, to: node, type, body: JSON.stringify(body) };
    const end = { v: 'relay', k: 'deliver', node, from: 'n1', fromSeq: seq };
    if ('late' in one) deliveries.push(end);
    return stamp('late' in one ? [send] : [send, outcome === undefined ? end : { ...end, k: 'drop', why: 'loss' }]);
  });
  const section = { enter: 'enter', leave: 'leave', lease: '1s', token: 'token' };
  const spec = { ...minimalHeader().spec, open: true as const, mutualExclusion: section };
  const history = historyFromEvents({ spec, nodes: ['n1', 'n2', 'n3'], host: 'sim' }, events as HandWrittenEvent[]);
  const { violations, unjudged = [] } = mutualExclusion.check(history, {});
  return violations.length > 0 ? 'fail' : unjudged.some(({ rule }) => rule === 'token') ? 'unknown' : 'pass';
}

const grant = (to: string, fence: number, outcome?: 'lost'): Step => [to, 'grant', { fence }, outcome];
const beat = (to: string, round: number): Step => [to, 'beat', { round }];
const turn = (to: string, token: number): Step[] => [grant(to, token), [to, token]];

test('a heartbeat whose round equals a token does not make its grant look new', () => {
  const start = [...turn('n2', 1), ...turn('n3', 2)];
  expect(checkSteps(...start, { late: grant('n2', 3) }, ...turn('n3', 4), 'arrives', beat('n2', 3), ['n2', 3])).toBe(
    'pass',
  );
});

test.each([undefined, 'lost'] as const)('nor does a second copy of the grant, if the first is %s', (outcome) => {
  expect(checkSteps(grant('n2', 1, outcome), ...turn('n3', 2), ...turn('n2', 1))).toBe('pass');
});

test('an early heartbeat does not excuse a token that was granted too late', () => {
  expect(checkSteps(beat('n2', 1), ...turn('n3', 2), ...turn('n2', 1))).toBe('fail');
});

test('nor one that its holder made up', () => {
  expect(checkSteps(beat('n2', 1), beat('n2', 7), beat('n3', 7), ['n3', 2], ['n2', 1])).toBe('unknown');
});
