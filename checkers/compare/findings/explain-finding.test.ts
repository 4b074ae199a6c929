import { add, type FakeService, post, set } from '../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario, runFakeService } from '../../../test/support/fake-service/run-fake.js';
import { LOST_UPDATE } from '../../../test/support/fake-service/services.js';

import { findComparisonFinding, listWaiverChoices } from './explain-finding.js';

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
