import { isRefusedResult } from '../../../../checkers/evidence/calls/classify-reply.js';
import { formatScenarioYaml } from '../../../scenario/yaml/writer.js';

type Fields = Record<string, unknown>;

/** What a step's operations returned, and how long the deployment had been idle before the step. */
export interface ObservedStep {
  completions: readonly { kind: 'ok' | 'fail' | 'info'; result?: Fields | undefined }[];
  idleMs: number;
}

/** The fields of a result that a saved scenario expects. Others, such as clocks and versions, depend on timing. */
const EXPECTED_FIELDS = ['result', 'balance', 'amount'];
/** A result that these mark as declined would not meet `expect: ok`. */
const REFUSAL_FIELDS = ['ok', 'status'];
/** A shorter pause is the time between two piped lines, and is not saved. */
const MIN_PAUSE_MS = 100;
/** A longer pause is shortened to this, which is enough for an election. */
const MAX_PAUSE_MS = 2000;

/**
 * Formats the scenario of a session. Each operation expects what it returned, so a run with other results fails.
 * `observed` is parallel to the `executed` steps, and lacks the last one if that was interrupted.
 */
export function formatSavedScenario(
  document: object,
  executed: readonly Fields[],
  observed: readonly ObservedStep[],
): string {
  const steps = executed.flatMap((step, i) => {
    const { completions = [], idleMs = 0 } = observed[i] ?? {};
    const pause = idleMs < MIN_PAUSE_MS ? [] : [{ wait: `${Math.min(Math.round(idleMs), MAX_PAUSE_MS)}ms` }];
    if (!('together' in step)) return [...pause, withExpectation(step, completions[0])];
    return [...pause, { together: (step.together as Fields[]).map((one, j) => withExpectation(one, completions[j])) }];
  });
  const { steps: placeholder, recorded: _recorded, ...settings } = document as Fields;
  return formatScenarioYaml(
    steps.length === 0
      ? { ...settings, ...(placeholder !== undefined && { steps: placeholder }) }
      : { ...settings, recorded: true, steps },
    ['Saved by touchstone shell. Each operation expects the result that it had in the session.'],
  );
}

function withExpectation(step: Fields, completion: ObservedStep['completions'][number] | undefined): Fields {
  if (completion === undefined) return step;
  const { kind, result = {} } = completion;
  const fields = Object.entries(kind === 'ok' ? result : {}).filter(
    ([name, value]) =>
      (EXPECTED_FIELDS.includes(name) && (typeof value === 'string' || Number.isSafeInteger(value))) ||
      (REFUSAL_FIELDS.includes(name) && isRefusedResult({ [name]: value })),
  );
  return { ...step, expect: fields.length === 0 ? kind : Object.fromEntries(fields) };
}
