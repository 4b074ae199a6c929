import { MEMBER } from '../../../../../test/support/fake-service/machines.js';
import {
  add,
  type FakeService,
  get,
  post,
  set,
  setIfAbsent,
} from '../../../../../test/support/fake-service/program.js';
import {
  compareFakeService,
  createFakeScenario,
  runFakeService,
} from '../../../../../test/support/fake-service/run-fake.js';
import { LOST_UPDATE } from '../../../../../test/support/fake-service/services.js';
import { checkModelTrial } from '../../../../../test/support/history/trial-histories.js';

import { findComparisonFinding, listRunDifferences, listWaiverChoices } from './explain-finding.js';

const FAULTS = createFakeScenario(['pay']);

function listWaivers(service: FakeService, scenario = FAULTS): string[] {
  const { details } = findComparisonFinding(runFakeService(service, scenario).checks)!;
  return listWaiverChoices(details).map(({ line }) => line);
}

/** A fault may come between any two of its writes. */
const addingTo = (...keys: string[]): FakeService => ({
  *pay() {
    for (const key of keys) yield* add(key, 5);
  },
});

describe('the suggested waivers', () => {
  const ALLOW = 'compare: {allow: [pay + fault]}';

  test.each([
    ['before', addingTo('audit', 'balance')],
    ['after', addingTo('balance', 'audit')],
  ])('name a log that is written %s the balance', (_name, service) => {
    expect(listWaivers(service)).toEqual([ALLOW, 'compare: {ignore: [audit]}']);
  });

  test('never name business data', () => {
    expect(listWaivers(addingTo('balance', 'receipts'))).toEqual([ALLOW]);
    expect(listWaivers(LOST_UPDATE, createFakeScenario(['pay', 'pay']))).toEqual(['compare: {allow: [pay + pay]}']);
  });

  test('begin with a row of "errors" if an acknowledged reply reports an error', () => {
    // Without the warning, the trials would take the error for a refusal.
    const swallowing: FakeService = {
      *pay() {
        try {
          yield* add('balance', 5);
          return { status: 200, body: { data: { pay: true }, errors: [{ message: 'deprecated' }] } };
        } catch {
          return { status: 200, body: { errors: [{ message: 'failed', extensions: { code: 'INTERNAL' } }] } };
        }
      },
    };
    expect(listWaivers(swallowing)).toEqual(["errors: {'INTERNAL': unknown}", ALLOW]);
  });

  test('begin with "repeatable" if a call was repeated', () => {
    const mailing: FakeService = {
      *pay() {
        yield* post('/mails', { to: 'ann' });
        yield* set('sent', 1);
      },
    };
    expect(listWaivers(mailing)).toEqual(['compare: {repeatable: ["provider POST /mails"]}', ALLOW]);
  });
});

test('"allPaths" has the data of every failing trial, and "paths" only that of the one shown', () => {
  const { paths, allPaths } = compareFakeService(addingTo('balance', 'points', 'receipts'), FAULTS);
  expect(paths).toHaveLength(1);
  expect(allPaths).toEqual(['balance', 'receipts']);
});

test.each([
  ['a row that the trial has twice', [{ user: 'ann' }, { user: 'ann' }], ['watchers']],
  ['no other surplus row', [{ user: 'ann' }, { user: 'bob' }], undefined],
])('"duplicated" names the table of %s', (_name, rows, expected) => {
  const adding = (added: { user: string }[]) => ({
    changes: [{ kind: 'table' as const, name: 'watchers', removed: [], added }],
  });
  const serially = (order: string[]) => adding(order.includes('watch') ? [{ user: 'ann' }] : []);
  const { check } = checkModelTrial(serially, { order: ['watch', 'edit'], ...adding(rows) });
  expect(findComparisonFinding([check])!.details).toMatchObject({ paths: ['watchers'] });
  expect(findComparisonFinding([check])!.details.duplicated).toEqual(expected);
});

test('a refund of a wrong amount is blamed, and not the charge that it should undo', () => {
  const refunding: FakeService = {
    *pay() {
      if (yield* get('paid')) return 409;
      const id = yield* post('/charges', { amount: 5 });
      if (yield* setIfAbsent('paid', 1)) return 200;
      yield* post('/refunds', { charge: id, amount: 3 });
      return 409;
    },
  };
  const { serial } = compareFakeService(refunding, createFakeScenario(['pay', 'pay']));
  expect(listRunDifferences(serial![0], Infinity)).toEqual([
    expect.stringMatching(
      /^provider POST \/refunds undoes an extra provider POST \/charges, but its \S*amount is 3 instead of 5$/,
    ),
  ]);
});

describe('masked arguments', () => {
  const changing: FakeService = {
    *pay() {},
    *change() {
      const changes = yield* get('changes');
      yield* set('changes', changes + 1);
    },
  };
  const change = (password: string) => ({
    change: { old_password: 'first-0000', password, note: 1 },
  });
  const race = (...passwords: string[]) =>
    passwords.map((password, i) => ({ client: `c${i + 1}`, at: MEMBER, do: change(password) }));
  function explain(...races: ReturnType<typeof race>[]) {
    const { checks } = runFakeService(changing, createFakeScenario([change('a'), change('b')], { races }));
    return findComparisonFinding(checks)!;
  }

  test('are said to be equal', () => {
    expect(explain(race('second-1111', 'second-1111')).details.maskedArguments).toBe(
      'Behind the masks, the two requests have the same old_password and password.',
    );
  });

  test('differ in the trial that is shown, although one with equal arguments failed first', () => {
    const finding = explain(race('second-1111', 'second-1111'), race('second-1111', 'third-22222'));
    expect(finding.details.maskedArguments).toBe(
      'Behind the masks, the two requests differ in password, and have the same old_password.',
    );
    expect(JSON.stringify(finding)).not.toMatch(/first-|second-|third-/);
  });

  test('are not said to be equal if the history has only their masks', () => {
    const [first, second] = race('***', '***');
    const other = { ...second, do: { change: { ...second.do.change, note: 0 } } };
    expect(explain([first, other]).details.maskedArguments).toBe(
      'Behind the masks, the two requests have the same old_password.',
    );
  });
});
