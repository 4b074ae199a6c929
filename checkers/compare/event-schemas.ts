import { TRIAL_OUTCOMES } from '../../src/history/trials.js';
import { closedRecord } from '../../src/support/closed-record.js';

/** A history may come from anywhere, so the bodies of src/history/trials.ts are validated before they are read. */

const TEXT = { type: 'string' };
const COUNT = { type: 'integer', minimum: 0 };
const listOf = (items: object, limits: object = {}) => ({ type: 'array', items, ...limits });

/** `length` is the number of events in the history. */
export function trialEventSchemas(length: number) {
  const row = { ...COUNT, maximum: length - 1 };
  const rows = listOf({ type: 'object' });
  const request = closedRecord({
    id: COUNT,
    operation: TEXT,
    outcome: { enum: [...TRIAL_OUTCOMES] },
    reply: {},
    events: listOf(row, { minItems: 2, maxItems: 2 }),
  });
  const change = closedRecord({ name: TEXT, kind: TEXT, added: rows, removed: rows }, { primaryKey: listOf(TEXT) });
  const common = { number: COUNT, series: COUNT, since: row, stage: TEXT, changes: listOf(change) };
  const flag = { type: 'boolean' };
  const clock = listOf({ type: 'number' }, { minItems: 2, maxItems: 2 });
  const test = closedRecord({ list: { enum: ['races', 'breaks'] }, index: COUNT, name: TEXT });
  return {
    trial: {
      // A serial run, or a trial with a race or a fault.
      anyOf: [
        closedRecord({ ...common, requests: listOf(request, { maxItems: 2 }) }, { clock, givenColumns: listOf(TEXT) }),
        closedRecord(
          { ...common, test, requests: listOf(request, { minItems: 1, maxItems: 2 }) },
          {
            clock,
            problem: TEXT,
            wasSentInTurn: flag,
            outlastsLock: flag,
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
      },
    ),
  };
}
