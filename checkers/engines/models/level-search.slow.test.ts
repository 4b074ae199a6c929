/** Compares each property with a twin that tries every order. The system has two keys, each with three seats that clients hold. */

import * as fc from 'fast-check';
import { checkAgainstModel, historyOfTimedCalls } from '../../../test/support/checkers/model-histories.js';
import type { CustomModel } from '../../base/user-model.js';

type Holds = Record<string, number[]>;
interface Call {
  client: string;
  f: 'hold' | 'release' | 'peek';
  args: { key: string; seats: number };
  result: object | undefined;
  start: number;
  end: number;
}

const EMPTY: Holds = { a: [], b: [] };
const freeSeats = (holds: number[]) => holds.reduce((free, seats) => free - seats, 3);

function apply(state: Holds, { f, args: { key, seats } }: Call): [Holds, object] {
  const holds = state[key];
  if (f === 'peek') return [state, { free: freeSeats(holds) }];
  if (f === 'release') return [{ ...state, [key]: holds.slice(1) }, { done: holds.length > 0 }];
  const done = seats <= freeSeats(holds);
  return [done ? { ...state, [key]: [...holds, seats] } : state, { done }];
}

const expireOne = (state: Holds) =>
  Object.entries(state).flatMap(([key, holds]) => holds.map((_, i) => ({ ...state, [key]: holds.toSpliced(i, 1) })));
const expireAny = (state: Holds): Holds[] => [state, ...expireOne(state).flatMap(expireAny)];

/** The same system as a user writes it, in each form. */
function writeModel(form: string, expires: boolean): CustomModel {
  const anytime = expires ? expireOne : undefined;
  if (form === 'step')
    return {
      init: () => EMPTY,
      anytime,
      step(state, { f, value }, output) {
        const [next, result] = apply(state, { f, args: value } as Call);
        return [output === undefined || JSON.stringify(output) === JSON.stringify(result), next];
      },
    };
  return {
    init: () => EMPTY,
    anytime,
    ...(form === 'keys' && { partition: ({ key }) => key }),
    operations: {
      hold: (state, { key, seats }) => ({ done: seats <= freeSeats(state[key]) && state[key].push(seats) > 0 }),
      release: (state, { key }) => ({ done: state[key].shift() !== undefined }),
      peek: (state, { key }) => ({ free: freeSeats(state[key]) }),
    },
  };
}

/** A sloppy server answers each request from its latest state or an earlier one, and sometimes lets a hold expire. */
const histories = fc
  .array(
    fc.record({
      client: fc.constantFrom('c1', 'c2', 'c3'),
      f: fc.constantFrom('hold', 'hold', 'release', 'peek', 'peek'),
      args: fc.record({ key: fc.constantFrom('a', 'a', 'a', 'b'), seats: fc.integer({ min: 1, max: 2 }) }),
      length: fc.integer({ min: 0, max: 3 }),
      lag: fc.constantFrom(0, 0, 0, 1, 2),
      mishap: fc.constantFrom('', '', '', '', '', '', 'lost', 'expiry', 'wrong'),
    }),
    { minLength: 3, maxLength: 6 },
  )
  .map((plans) => {
    const states = [EMPTY];
    const busyUntil = new Map<string, number>();
    return plans.map(({ length, lag, mishap, ...request }, i): Call => {
      const client = (busyUntil.get(request.client) ?? 0) > i ? `c${i + 4}` : request.client;
      const call = {
        ...request,
        client,
        start: i,
        end: mishap === 'lost' ? Infinity : i + length + 0.5 + i / 100,
      } as Call;
      busyUntil.set(client, call.end);
      const seen = states.at(-1 - lag) ?? EMPTY;
      const [next, result] = apply((mishap === 'expiry' && expireOne(seen)[0]) || seen, call);
      if (call.f !== 'peek') states.push(next);
      return {
        ...call,
        result: mishap === 'lost' ? undefined : mishap === 'wrong' && call.f === 'peek' ? { free: 2 } : result,
      };
    });
  });

type MustPrecede = (one: Call, other: Call) => boolean;
const inRealTime: MustPrecede = (one, other) => one.end < other.start;
const inSession: MustPrecede = (one, other) =>
  one.client === other.client && other.end < Infinity && one.end < other.start;

function createTwin(calls: Call[], expires: boolean) {
  const step = (state: Holds, call: Call) =>
    (expires ? expireAny(state) : [state]).flatMap((moved) => {
      const [next, result] = apply(moved, call);
      return call.result === undefined || JSON.stringify(result) === JSON.stringify(call.result) ? [next] : [];
    });
  /** Whether some sequence of the calls reaches the goal. */
  const reaches = (
    left: Call[],
    mustPrecede: MustPrecede,
    isGoal: (left: Call[], state: Holds) => boolean,
    state = EMPTY,
  ): boolean =>
    isGoal(left, state) ||
    left.some(
      (call) =>
        !left.some((other) => mustPrecede(other, call)) &&
        step(state, call).some((next) =>
          reaches(
            left.filter((other) => other !== call),
            mustPrecede,
            isGoal,
            next,
          ),
        ),
    );
  const hasOrder = (among: Call[], mustPrecede: MustPrecede) =>
    reaches(among, mustPrecede, (left) => left.every(({ result }) => result === undefined));
  // A refusal counts as a read.
  const isRead = ({ f, result }: Call) => f === 'peek' || Object(result).done === false;
  const updates = calls.filter((call) => !isRead(call));
  const reads = calls.filter((call) => isRead(call) && call.result !== undefined);
  const fits = (read: Call, own?: Call) =>
    reaches(
      updates.filter(({ start }) => start < read.end),
      inRealTime,
      (left, state) => !left.includes(own!) && step(state, read).length > 0,
    );
  const ownOf = (read: Call) => updates.findLast((one) => inSession(one, read) && Object(one.result).done);
  const verdictOf = (holds: boolean) => (holds ? 'pass' : 'fail');
  return {
    /** The checks of reads may then say that the updates have no order, or that this call fits none. */
    hasImpossibleRefusal: () => reads.some((read) => read.f !== 'peek' && !fits(read)),
    linearizable: () => verdictOf(hasOrder(calls, inRealTime)),
    serializable: () => verdictOf(hasOrder(calls, () => false)),
    sequential: () => verdictOf(hasOrder(calls, inSession)),
    snapshots: () => (hasOrder(updates, inRealTime) ? verdictOf(reads.every((read) => fits(read))) : 'unknown'),
    ownWrites() {
      if (!hasOrder(updates, inRealTime)) return 'unknown';
      const missed = reads.filter((read) => ownOf(read) && !fits(read, ownOf(read)));
      return missed.some((read) => fits(read)) ? 'fail' : missed.length > 0 ? 'unknown' : 'pass';
    },
  };
}

test.each([
  ['linearizable', 'linearizability', {}],
  ['serializable', 'serializability', {}],
  ['sequential', 'serializability', { level: 'strong-session-serializable' }],
  ['snapshots', 'snapshot-consistency', {}],
  ['ownWrites', 'read-your-writes', {}],
] as const)('%s agrees with brute force', async (property, checker, options) => {
  const seen = { pass: 0, fail: 0, unknown: 0 };
  const forms = fc.constantFrom('operations', 'keys', 'step');
  // A refusal that follows an expiry changes the state, so the twin could not say which updates are writes.
  const mayExpire = property === 'ownWrites' ? fc.constant(false) : fc.boolean();
  const agrees = fc.property(histories, forms, mayExpire, (calls, form, expires) => {
    const twin = createTwin(calls, expires);
    const expected = twin[property]() as keyof typeof seen;
    const { violations, coverage } = checkAgainstModel(
      checker,
      writeModel(form, expires),
      historyOfTimedCalls(calls),
      options,
    );
    // Such a history has no result that depends on the state.
    if (coverage.unjudged.some(({ reason }) => reason === 'vacuous')) return;
    // Nothing shows whether `step` needs the reply to an operation that never got one.
    if (form === 'step' && coverage.unjudged.some(({ code }) => code === 'too-many-choices')) return;
    seen[expected]++;
    const verdict = violations.length > 0 ? 'fail' : coverage.unjudged.length > 0 ? 'unknown' : 'pass';
    if (['snapshots', 'ownWrites'].includes(property) && twin.hasImpossibleRefusal())
      expect(verdict === 'pass' && expected !== 'pass').toBe(false);
    else expect(verdict).toBe(expected);
  });
  await fc.assert(agrees, { seed: 1, numRuns: 250 });
  expect(Math.min(seen.pass, seen.fail)).toBeGreaterThan(1);
});
