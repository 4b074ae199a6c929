import {
  checkAgainstModel,
  historyOfTimedCalls,
  type TimedCall,
} from '../../../test/support/checkers/model-histories.js';
import type { CustomModel, OperationsModel } from '../../base/user-model.js';

const seats: OperationsModel = {
  init: () => ({ owners: {} }),
  operations: {
    reserve({ owners }, { seat, guest }) {
      owners[seat] ??= guest;
      return { granted: owners[seat] === guest };
    },
    list: ({ owners }) => ({ owners }),
  },
};
const seatsWith = (operations: OperationsModel['operations']) => ({
  ...seats,
  operations: { ...seats.operations, ...operations },
});

const reserve = (guest: string, granted: boolean | undefined, more: Partial<TimedCall> = {}): TimedCall => ({
  ...{ f: 'reserve', args: { seat: 1, guest }, result: granted === undefined ? undefined : { granted } },
  ...more,
});
const list = (owners: object, more: Partial<TimedCall> = {}): TimedCall => ({ f: 'list', result: { owners }, ...more });

function verdictOf(model: CustomModel, calls: TimedCall[], checker = 'linearizability', header = {}): string {
  const { verdict, violations, why } = checkAgainstModel(checker, model, historyOfTimedCalls(calls, header));
  return `${verdict}: ${violations[0]?.summary ?? why ?? ''}`;
}

describe('linearizability', () => {
  test('a difference with one client shows the request, both replies and the state', () => {
    expect(verdictOf(seats, [reserve('ann', true), reserve('bob', true)])).toBe(
      'fail: c1 calls reserve({"seat": 1, "guest": "bob"}) and gets {"granted": true}, but the model returns {"granted": false} in the state {"owners": {"1": "ann"}}. No requests had overlapped and no fault had occurred, so check model.ts as well as the system.',
    );
  });

  test('a race says that no order explains it', () => {
    const calls = [reserve('ann', true, { end: 5 }), reserve('bob', true, { client: 'c2' })];
    expect(verdictOf(seats, calls)).toMatch(/^fail: .*No order of the concurrent operations explains that\.$/);
  });

  test('a long reply is shown where it differs', () => {
    const many = Object.fromEntries(Array.from({ length: 30 }, (_, seat) => [seat, 'ann']));
    const calls = Object.keys(many).map((seat) => reserve('ann', true, { args: { seat, guest: 'ann' } }));
    expect(verdictOf(seats, [...calls, list({ ...many, 29: 'bob' })])).toContain(
      'owners.29 is "bob" where the model has "ann"',
    );
  });

  test.each<[string, TimedCall[], string]>([
    [
      'other fields of a reply are not compared',
      [reserve('ann', true), { f: 'list', result: { owners: { 1: 'ann' }, by: 'n1' } }],
      'pass',
    ],
    ['those within a field are', [reserve('ann', true), list({ 1: 'ann', 2: 'bob' })], 'fail'],
    ['null is the same as a missing field', [reserve('ann', true), list({ 1: 'ann', 2: null })], 'pass'],
    [
      'an update without a reply may take effect',
      [reserve('ann', undefined, { client: 'c2' }), reserve('bob', false)],
      'pass',
    ],
    ['a run in which no result depends on the state does not pass', [reserve('ann', true)], 'unknown'],
  ])('%s', (_, calls, verdict) => expect(verdictOf(seats, calls).split(':')[0]).toBe(verdict));

  test('a Set stands for a list in any order, and a Map for an object', () => {
    const model: CustomModel = {
      init: () => new Map(),
      operations: {
        reserve: (owners, { guest }) => void owners.set(guest, { guest }),
        list: (owners) => ({ owners, guests: new Set(owners.values()) }),
      },
    };
    const owners = { ann: { guest: 'ann' }, bob: { guest: 'bob' } };
    const callsWith = (guests: object[]) => [
      reserve('ann', true),
      reserve('bob', true),
      { f: 'list', result: { owners, guests } },
    ];
    expect(verdictOf(model, callsWith([owners.bob, owners.ann]))).toBe('pass: ');
    expect(verdictOf(model, callsWith([owners.bob, owners.bob]))).toMatch(/^fail/);
  });

  test('an object that the state holds twice stays one object', () => {
    const model: CustomModel = {
      init() {
        const seat = { owner: null };
        return { seat, all: [seat] };
      },
      operations: { reserve: ({ seat }, { guest }) => void (seat.owner = guest), list: ({ all }) => ({ owners: all }) },
    };
    expect(verdictOf(model, [reserve('ann', true), list([{ owner: 'ann' }])])).toBe('pass: ');
  });

  test('a read may change the state, even if its reply was lost', () => {
    const model = seatsWith({ list: (state) => void (state.owners = {}) });
    expect(
      verdictOf(model, [reserve('ann', true), { f: 'list', client: 'c2' }, reserve('bob', true), reserve('cy', false)]),
    ).toBe('pass: ');
  });

  test('a read that the model leaves out is named', () => {
    const history = historyOfTimedCalls([reserve('ann', true), reserve('bob', false), { f: 'peek', result: {} }]);
    expect(checkAgainstModel('linearizability', seats, history)).toMatchObject({
      verdict: 'pass',
      coverage: { assumptions: [expect.stringContaining('has no operation "peek"')] },
    });
  });
});

describe('a model that takes an ID from the reply', () => {
  const tickets = (field: string): OperationsModel => ({
    init: () => ({ open: [], expiries: [] }),
    operations: {
      open({ open, expiries }, _, reply) {
        if (open.length > 9 || reply?.isFull) return { opened: false };
        open.push(reply?.[field]);
        if (reply?.expiresAt !== undefined) expiries.push(reply.expiresAt);
        return { opened: true };
      },
      close: ({ open, expiries }, { id }) => ({ known: open.includes(id), expiry: expiries[0] }),
    },
  });
  const close = (known: boolean): TimedCall => ({ f: 'close', args: { id: 7 }, result: { known } });
  const open: TimedCall = { f: 'open', result: { opened: true, id: 7, version: 1 } };

  test('leaves the verdict unknown if it misnames the field', () => {
    const later = Array.from({ length: 9 }, (_, i) => ({
      f: 'open',
      result: { opened: true, id: 10 + i, version: 2 },
    }));
    expect(verdictOf(tickets('ticket'), [open, ...later, close(true)])).toMatch(
      /^unknown: .*reads reply\.ticket, which no reply has, and ignores id/,
    );
  });

  test('refutes a lost update in the form with step too', () => {
    const model: CustomModel<number[]> = {
      init: () => [],
      step(ids, { f, value }, output) {
        const { id, known } = Object(output);
        if (f === 'open') return [true, id === undefined ? ids : [...ids, id]];
        return [known === undefined || known === ids.includes(value.id), ids];
      },
    };
    expect(verdictOf(model, [open, close(false)])).toMatch(/^fail/);
    expect(verdictOf(model, [open, close(true)])).toMatch(/^pass/);
  });

  test('still refutes a lost update, although it reads optional fields that no reply has', () => {
    expect(verdictOf(tickets('id'), [open, close(false)])).toMatch(/^fail/);
  });

  test('still refutes a wrong refusal that lacks the ID', () => {
    const refusal = { f: 'open', result: { opened: false, reason: 'busy' } };
    expect(verdictOf(tickets('id'), [refusal, close(false), open, close(true)])).toMatch(/^fail/);
  });
});

describe('a mistake in the model leaves the verdict unknown', () => {
  let outside = 0;
  const calls = [reserve('ann', true), reserve('bob', false), list({ 1: 'ann' })];

  test.each<[string, CustomModel]>([
    ['in the state {"owners": {}} threw TypeError', seatsWith({ reserve: ({ guests }) => guests.ann })],
    [
      'no result of that model depended on its state',
      seatsWith({ reserve: () => ({ granted: true }), list: () => ({ owners: {} }) }),
    ],
    ["no operation whose result depends on the model's state", seatsWith({ reserve() {}, list() {} })],
    ['returns "ok", which no reply to reserve has. They have granted', seatsWith({ reserve: () => ({ ok: true }) })],
    [
      'reads the argument "name", which no request has, and ignores guest',
      seatsWith({ reserve: ({ owners }, { seat, name }) => ({ granted: (owners[seat] ??= name) === name }) }),
    ],
    ['returned true, but the replies have fields', seatsWith({ reserve: () => true as never })],
    ['did two different things in the same state', seatsWith({ reserve: () => ({ granted: ++outside }) })],
    ['left a state that cannot be compared', seatsWith({ reserve: (state) => void (state.at = new Date(0)) })],
    ['must not be async', seatsWith({ reserve: (async () => ({})) as never })],
    ['which an operation cannot change', { ...seats, init: () => 0 }],
    ['operations has no function "reserve"', { ...seats, operations: { list: seats.operations.list } }],
    [
      'anytime() modified its state',
      { ...seatsWith({ list: () => ({ owners: {} }) }), anytime: (state) => [Object.assign(state, { owners: {} })] },
    ],
    ['must return a list of states', { ...seatsWith({ list: () => ({ owners: {} }) }), anytime: (state) => state }],
  ])('%s', (message, model) => {
    expect(verdictOf(model, calls)).toMatch(/^unknown: /);
    expect(verdictOf(model, calls)).toContain(message);
  });

  test('a wrong name whose value is null at first', () => {
    const model = seatsWith({ list: ({ owners }) => ({ owner: owners[1] }) });
    expect(verdictOf(model, calls)).toMatch(/^unknown: .*returns "owner"/);
  });

  test('an optional argument is no mistake', () => {
    const model: CustomModel = {
      init: () => ({}),
      partition: ({ value }) => Object(value).seat,
      operations: {
        reserve: (state, { guest, title = '' }) => ({ granted: (state.owner ??= title + guest) === guest }),
      },
    };
    expect(verdictOf(model, [reserve('ann', true), reserve('bob', true)])).toMatch(/^fail/);
  });

  test('a wrong name in a call that another needs', () => {
    const model = seatsWith({
      reserve: (state, args, ...rest) => ({ ok: Object(seats.operations.reserve!(state, args, ...rest)).granted }),
    });
    const race = [reserve('ann', true, { end: 9 }), list({ 1: 'ann' }, { client: 'c2' })];
    expect(verdictOf(model, race)).toMatch(/^unknown: .*returns "ok"/);
  });

  test('a step that never changes its state', () => {
    const model: CustomModel = { init: () => 0, step: (state, _, output) => [Object(output).granted !== false, state] };
    expect(verdictOf(model, calls)).toMatch(/^unknown: .*depended on its state/);
  });
});

describe('a value that the system chooses', () => {
  const tickets: CustomModel = {
    init: () => ({ ids: [] }),
    operations: {
      issue: ({ ids }, _, reply) => (ids.includes(reply?.id) ? { id: 'a new ID' } : void ids.push(reply?.id)),
      list: ({ ids }) => ({ ids }),
    },
  };
  const issue = (id?: string, client = 'c1'): TimedCall => ({
    f: 'issue',
    client,
    result: id === undefined ? undefined : { id },
  });
  const listIds = (...ids: string[]): TimedCall => ({ f: 'list', result: { ids } });

  test.each<[string, TimedCall[], RegExp]>([
    ['is taken from the reply', [issue('x'), issue('y'), listIds('x', 'y')], /^pass/],
    ['can be rejected', [issue('x'), issue('x')], /^fail: .*the model returns \{"id": "a new ID"\}/],
    [
      'leaves the verdict unknown if no reply shows it',
      [issue('x'), issue(undefined, 'c2'), listIds('x', 'y')],
      /^unknown: .*got no reply/,
    ],
    ['is no excuse for an earlier difference', [issue('x'), listIds(), issue(undefined, 'c2')], /^fail/],
  ])('%s', (_, calls, verdict) => expect(verdictOf(tickets, calls)).toMatch(verdict));

  test('leaves the verdict unknown if the only replies chose nothing', () => {
    const jobs: CustomModel = {
      init: () => new Set(),
      operations: {
        push: (ready) => void ready.add('x'),
        take: (ready, _, reply) => (reply === undefined || ready.delete(reply.id) ? {} : { id: [...ready][0] }),
      },
    };
    const calls = [
      { f: 'push', result: {} },
      { f: 'take', client: 'c2' },
      { f: 'take', result: { id: null } },
    ];
    expect(verdictOf(jobs, calls)).toMatch(/^unknown: .*got no reply/);
  });

  test('leaves the verdict unknown in the form with step too', () => {
    const model: CustomModel<string[]> = {
      init: () => [],
      step: (ids, { f }, output) =>
        f === 'issue' ? [true, [...ids, Object(output).id]] : [String(Object(output).ids) === String(ids), ids],
    };
    expect(verdictOf(model, [issue('x'), issue(undefined, 'c2'), listIds('x', 'y')])).toMatch(/^unknown: .*no reply/);
    expect(verdictOf(model, [issue('x'), listIds('y')])).toMatch(/^fail/);
  });
});

describe('holds that expire', () => {
  type Holds = { until: number[] };
  const holds: CustomModel<Holds> = {
    init: () => ({ until: [] }),
    anytime: ({ until }, { end }) => until.flatMap((time, i) => (time <= end ? { until: until.toSpliced(i, 1) } : [])),
    operations: {
      hold: ({ until }, _args, _reply, { start }) => void until.push(start + 100),
      peek: ({ until }, _args, _reply, { start }) => ({ held: until.filter((time) => start < time + 1000).length }),
    },
  };
  const peekAt = (start: number, held: number, count = 1) => [
    ...Array.from({ length: count }, () => ({ f: 'hold', result: {} })),
    { f: 'peek', result: { held: count } },
    { f: 'peek', result: { held }, start },
  ];
  const check = (calls: TimedCall[]) => checkAgainstModel('linearizability', holds, historyOfTimedCalls(calls));

  test.each([
    ['too early', peekAt(50, 0), 'fail', undefined],
    ['in time', peekAt(200, 0), 'pass', true],
    ['not yet', peekAt(200, 1), 'pass', false],
    ['only after the deadline', peekAt(2000, 0), 'pass', true],
    ['never', peekAt(2000, 1), 'fail', undefined],
    ['thirty at once', peekAt(200, 0, 30), 'pass', true],
  ])('%s', (_, calls, verdict, usedAnytime) => {
    const found = check(calls);
    expect([found.verdict, found.coverage.usedAnytime]).toEqual([verdict, usedAnytime]);
  });

  test('another use of the clock is no expiry', () => {
    const stamped = {
      ...holds,
      operations: {
        ...holds.operations,
        now: (...[, , , call]: [unknown, unknown, unknown, { start: number }]) => ({ time: call.start }),
      },
    };
    const history = historyOfTimedCalls([...peekAt(200, 1), { f: 'now', result: { time: 300 }, start: 300 }]);
    expect(checkAgainstModel('linearizability', stamped, history).coverage.usedAnytime).toBe(false);
  });

  test('too many possible states leave a difference undecided', () => {
    expect(check(peekAt(200, 13, 12))).toMatchObject({ verdict: 'unknown', reason: 'budget' });
  });
});

describe('the weaker levels', () => {
  const stale = [reserve('ann', true), list({}), list({ 1: 'ann' })];
  const torn = [reserve('ann', true), list({ 1: 'bob' })];
  const undeclared = { spec: { ...historyOfTimedCalls([]).header.spec, hasNoDefaultLevel: true } };

  test.each<[string, TimedCall[], object, RegExp]>([
    ['serializability', stale, {}, /^pass/],
    ['serializability', [reserve('ann', true), reserve('bob', true)], {}, /^fail: No order of the operations/],
    ['serializability', [reserve('ann', true), list({}, { client: 'harness' })], {}, /^fail/],
    ['snapshot-consistency', stale, {}, /^pass/],
    ['snapshot-consistency', torn, {}, /^fail: .*No earlier state gives that result/],
    ['snapshot-consistency', torn, undeclared, /^unknown: .*consistency: serializable/],
    ['snapshot-consistency', [reserve('ann', true), list({})], {}, /^unknown: nothing to check/],
    ['read-your-writes', stale, {}, /^fail: .*without c1's own earlier reserve/],
    ['read-your-writes', stale, undeclared, /^unknown: .*consistency: serializable/],
    ['read-your-writes', torn, {}, /^unknown: .*fits no state at all/],
    ['read-your-writes', [reserve('ann', true), list({}, { client: 'c2' }), list({ 1: 'ann' })], {}, /^pass/],
  ])('%s (%#)', (checker, calls, header, verdict) => expect(verdictOf(seats, calls, checker, header)).toMatch(verdict));

  describe('with a declared order of updates', () => {
    const declared = { config: { consistency: 'serializable' } };
    const model = seatsWith({ free: (state) => void (state.owners = {}) });
    const free = { f: 'free', result: {} };

    test('an update must follow those that ended before it', () => {
      const calls = [reserve('ann', true), reserve('bob', true), free, list({ 1: 'bob' })];
      expect(verdictOf(model, calls, 'serializability')).toBe('pass: ');
      expect(verdictOf(model, calls, 'serializability', declared)).toMatch(/^fail: No order of the updates/);
    });

    test('a refusal from an old state does not force a slow update to come early', () => {
      const calls = [
        reserve('ann', true),
        free,
        reserve('cy', true, { client: 'c3', start: 4, end: 100 }),
        reserve('bob', false, { client: 'c2', start: 10, end: 20 }),
        reserve('dee', true, { start: 30, end: 40 }),
        { ...free, start: 50, end: 60 },
      ];
      expect(verdictOf(model, calls, 'serializability', declared)).toBe('pass: ');
    });

    test("a refusal may come from an old state, but not from one without its client's writes", () => {
      const calls = (client: string) => [
        reserve('ann', true),
        list({ 1: 'ann' }),
        free,
        reserve('bob', false, { client }),
      ];
      for (const checker of ['serializability', 'snapshot-consistency', 'read-your-writes'])
        expect(verdictOf(model, calls('c2'), checker, declared)).toBe('pass: ');
      expect(verdictOf(model, calls('c1'), 'read-your-writes', declared)).toMatch(/^fail/);
    });
  });

  test('a level that allows more than a serial order is never violated', () => {
    const history = historyOfTimedCalls([reserve('ann', true), reserve('bob', true)]);
    expect(checkAgainstModel('serializability', seats, history, { level: 'snapshot-isolation' }).verdict).toBe(
      'unknown',
    );
  });
});
