import { UNCHECKED_CODES, UNKNOWN_REASONS } from '../../../../checkers/base/verdict.js';
import {
  type MaelstromStatistics,
  reportedStatisticsOf,
} from '../../../../checkers/evidence/workloads/maelstrom-statistics.js';
import { OBLIGATION_SCHEMA } from '../../../../checkers/verdict/obligations/merge.js';
import type { Requirements } from '../../../app/options/run-request.js';
import { measureCoverage, type RunCoverage } from '../../../app/run/conformance-run.js';
import { parseHistory } from '../../../history/io/read.js';
import { checkRun } from '../../../run/check-run.js';
import type { RecordedSimulation } from '../../../run/run-options.js';
import { findUnsupportedFeature } from '../../../run/unsupported-features.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { closedRecord } from '../../../support/data/closed-record.js';

/**
 * What a report needs from the history of a run that passed. Checking costs almost as much as simulating, so a
 * coordinator that checked every run could feed only a few cores. It still checks all other runs itself.
 */
export interface PassedRun {
  checked: NonNullable<RecordedSimulation['checked']>;
  coverage: RunCoverage;
  statistics?: MaelstromStatistics | undefined;
}

/** Checks a simulation. Returns undefined unless it completed and passed as expected. */
export function checkForPass(
  scenario: Scenario,
  { history, outcome }: Pick<RecordedSimulation, 'history' | 'outcome'>,
  requirements: Requirements,
): PassedRun | undefined {
  if ((outcome.broken ?? outcome.silent) !== undefined) return undefined;
  const log = parseHistory(history, scenario.name);
  const checked = checkRun(scenario, log, undefined, requirements);
  if (!checked.asExpected || checked.verdict.verdict !== 'pass' || findUnsupportedFeature(log) !== undefined)
    return undefined;
  const coverage = measureCoverage(checked, log, scenario.definition.spec.promises ?? []);
  return { checked, coverage, statistics: reportedStatisticsOf(log) };
}

const listOf = (items: object) => ({ type: 'array', items });
const recordOf = (values: object) => ({ type: 'object', additionalProperties: values });
const TEXT = { type: 'string' };
const TEXTS = listOf(TEXT);
const EMPTY = { type: 'array', maxItems: 0 };
const REASON = { enum: [...UNKNOWN_REASONS] };

const CHECK_SCHEMA = closedRecord(
  {
    checker: TEXT,
    options: { type: 'object' },
    verdict: { enum: ['pass', 'unknown'] },
    violations: EMPTY,
    coverage: closedRecord({
      counts: recordOf({ type: 'number' }),
      warnings: TEXTS,
      unjudged: listOf(
        closedRecord(
          { rule: TEXT, reason: REASON, why: TEXT },
          { code: { enum: [...UNCHECKED_CODES] }, missingEvent: TEXT },
        ),
      ),
    }),
  },
  { reason: REASON, why: TEXT, remedy: TEXT, exerciseWith: TEXTS, misplaced: { const: true }, certificate: {} },
);

const COUNT = { type: 'integer', minimum: 0 };
const countsOf = (...names: string[]) => Object.fromEntries(names.map((name) => [name, COUNT]));

const EXERCISE_SCHEMA = closedRecord(
  {
    operations: closedRecord(countsOf('due', 'tookEffect', 'declined', 'unanswered', 'neverStarted')),
    kinds: listOf(closedRecord({ kind: TEXT, ...countsOf('invoked', 'tookEffect', 'declined', 'failed') })),
    overlapping: COUNT,
    faults: listOf(closedRecord({ kind: TEXT, ...countsOf('fault', 'fired', 'touched') })),
    starved: { type: 'boolean' },
  },
  {
    overlappingUpdates: COUNT,
    afterFaults: closedRecord(countsOf('operations', 'finalReads')),
    afterRecovery: closedRecord(countsOf('operations', 'finalReads')),
    unseenWrites: closedRecord({
      of: { enum: ['transactions', 'offsets', 'objects', 'state'] },
      ...countsOf('reads', 'finalReads'),
    }),
    finalReads: closedRecord(
      {
        unit: { enum: ['account', 'key', 'state'] },
        by: { enum: ['harness', 'clients'] },
        ...countsOf('total', 'read'),
      },
      { firstUnread: TEXT },
    ),
  },
);

/** A pass that does not match, such as one with a field that was added later, is checked again by the coordinator. */
export const PASSED_RUN_SCHEMA = closedRecord(
  {
    checked: closedRecord({
      checks: listOf(CHECK_SCHEMA),
      unmet: EMPTY,
      asExpected: { const: true },
      verdict: closedRecord({
        verdict: { const: 'pass' },
        because: TEXT,
        obligations: listOf(OBLIGATION_SCHEMA),
        notExercised: TEXTS,
        remarks: TEXTS,
        onTrust: TEXTS,
        exercise: EXERCISE_SCHEMA,
      }),
    }),
    coverage: closedRecord(
      {
        faults: closedRecord({ never: TEXTS, idle: TEXTS }),
        properties: listOf(
          closedRecord(
            { says: TEXT },
            { missing: { type: 'object', required: ['reason', 'why'], properties: { reason: REASON, why: TEXT } } },
          ),
        ),
      },
      { declined: listOf(closedRecord({ requirement: TEXT, request: TEXT })), invariants: TEXTS },
    ),
  },
  { statistics: { type: 'object', required: ['operations', 'byOperation'] } },
);
