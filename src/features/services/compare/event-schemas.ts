import { TRIAL_OUTCOMES } from '../../../history/trial-events.js';
import { closedRecord } from '../../../support/data/closed-record.js';

/**
 * The JSON Schemas of the comparison's two events. A history may come from anywhere, so they are validated before they are read.
 * A `trial` event records one observation of a serial run or a trial, and a `trials` event sums up all of them at the end.
 * `closedRecord` takes the required fields, and then the optional ones. src/features/services/model/trials.ts explains each field.
 *
 * For example, this is trial 5 of round 1. It began at the event 80, and its request was sent at 82 and ended at 97:
 *
 *   {number: 5, series: 1, since: 80, stage: 'settled', test: {list: 'breaks', index: 0, name: 'crash after COMMIT'},
 *    requests: [{id: 0, operation: 'book', outcome: 'acknowledged', reply: {seat: 1}, events: [82, 97]}],
 *    changes: [{name: 'bookings', kind: 'table', added: [{id: 7, seat: 1}], removed: []}]}
 */

const TEXT = { type: 'string' };
const COUNT = { type: 'integer', minimum: 0 };
const listOf = (items: object, limits: object = {}) => ({ type: 'array', items, ...limits });

/** `length` is the number of events in the history. */
export function trialEventSchemas(length: number) {
  const eventIndex = { ...COUNT, maximum: length - 1 };
  const rows = listOf({ type: 'object' });
  const lostClaim = closedRecord({ step: TEXT, writes: listOf(TEXT) });
  const request = closedRecord(
    {
      id: COUNT,
      operation: TEXT,
      outcome: { enum: [...TRIAL_OUTCOMES] },
      reply: {},
      events: listOf(eventIndex, { minItems: 2, maxItems: 2 }),
    },
    {
      isRejected: { const: true },
      follows: { type: 'boolean' },
      overtakes: closedRecord({ id: COUNT, step: TEXT }, { lostClaim }),
    },
  );
  const change = closedRecord(
    { name: TEXT, kind: TEXT, added: rows, removed: rows },
    { primaryKey: listOf(TEXT), isList: { const: true } },
  );
  const common = { number: COUNT, series: COUNT, since: eventIndex, stage: TEXT, changes: listOf(change) };
  const flag = { type: 'boolean' };
  const clock = listOf({ type: 'number' }, { minItems: 2, maxItems: 2 });
  const test = closedRecord({ list: { enum: ['races', 'breaks'] }, index: COUNT, name: TEXT }, { isEarlyFault: flag });
  const holders = listOf(closedRecord({ column: TEXT, word: COUNT }));
  const noise = closedRecord(
    {
      choices: listOf(closedRecord({ path: TEXT }, { word: COUNT })),
      numbered: listOf(TEXT),
      counters: listOf(closedRecord({ name: TEXT, row: TEXT, column: TEXT, holders })),
    },
    { timed: listOf(TEXT) },
  );
  return {
    trial: {
      // The first form is a serial run. The second, which has a `test`, is a trial with a race or a fault.
      anyOf: [
        closedRecord(
          { ...common, requests: listOf(request, { maxItems: 2 }) },
          { clock, givenColumns: listOf(TEXT), noise },
        ),
        closedRecord(
          { ...common, test, requests: listOf(request, { minItems: 1, maxItems: 2 }) },
          {
            clock,
            problem: TEXT,
            wasSentInTurn: flag,
            outlastsLock: flag,
            outlastsClients: flag,
            losesAwaitedStep: flag,
            skipsLocked: listOf(TEXT),
          },
        ),
      ],
    },
    trials: closedRecord(
      { omissions: listOf(TEXT) },
      {
        problem: TEXT,
        lastTest: TEXT,
        neededFreshMembers: { type: 'boolean' },
        restoreError: TEXT,
        borrowedRuns: COUNT,
        withdrawn: listOf(test),
      },
    ),
  };
}
