import { isDeepStrictEqual } from 'node:util';
import { gunzipSync, gzipSync } from 'node:zlib';
import { ADAPTER_NAME } from '../../../history/event.js';
import { parseExactJson } from '../../../history/json/exact-json.js';
import { recordedScenarioSource, scenarioProcesses } from '../../../run/header.js';
import type { RecordedSimulation } from '../../../run/run-options.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { closedRecord } from '../../../support/data/closed-record.js';
import { isCertainlyValid } from '../../../support/data/schema-fast-path.js';
import { withPlaceholders } from '../../../support/secrets/secret-placeholders.js';
import { MAX_OBJECT_BYTES } from '../queue/job-objects.js';
import { decodeQueueJson } from '../queue/messages.js';
import { PASSED_RUN_SCHEMA, type PassedRun } from './passed-run.js';

/** Why a simulation threw. The coordinator reports it as if it had happened there. */
export interface SimulationFailure {
  kind: 'not-simulable' | 'usage';
  /** The reason of a LinkLimitError. */
  linkLimit?: string;
  message: string;
}

/** What a worker stores for one run. */
export type RunRecording =
  (Omit<RecordedSimulation, 'checked'> & { passed?: PassedRun | undefined }) | { failure: SimulationFailure };

/** The format is one line of JSON, followed by the history, compressed together. */
export function encodeRunRecording(recording: RunRecording): Uint8Array {
  const { history = new Uint8Array(), ...summary } = recording as Partial<RecordedSimulation>;
  return gzipSync(Buffer.concat([Buffer.from(`${JSON.stringify(summary)}\n`), history]), { level: 1 });
}

/** Reads what a worker stored for a run of `scenario`. Returns the problem as a clause if it is anything else. */
export function decodeRunRecording(stored: Uint8Array, scenario: Scenario): RunRecording | { problem: string } {
  let bytes: Buffer;
  try {
    bytes = gunzipSync(stored, { maxOutputLength: MAX_OBJECT_BYTES });
  } catch {
    return { problem: `its history is damaged or larger than ${MAX_OBJECT_BYTES / 2 ** 20} MiB` };
  }
  const [summary, history] = splitJsonLine(bytes);
  if (isCertainlyValid(summary, FAILURE_SCHEMA)) return summary as RunRecording;
  if (!isCertainlyValid(summary, summarySchema(scenario))) return { problem: 'its outcome is malformed' };
  const header = splitJsonLine(history)[0] as { seed?: unknown; scenario?: unknown } | undefined;
  const source = parseExactJson(JSON.stringify(recordedScenarioSource(scenario)));
  // The worker's history has placeholders for the secrets of the system file, and the worker may lack those of this shell.
  const isSameScenario = [source, withPlaceholders(source)].some((one) => isDeepStrictEqual(header?.scenario, one));
  if (header?.seed !== scenario.seed || !isSameScenario)
    return { problem: 'its history is of another scenario or seed' };
  const { passed, ...rest } = summary as Pick<RecordedSimulation, 'outcome' | 'seconds'> & { passed?: PassedRun };
  return { ...rest, history, ...(isCertainlyValid(passed, PASSED_RUN_SCHEMA) && { passed }) };
}

function splitJsonLine(bytes: Buffer): [first: unknown, rest: Buffer] {
  const end = bytes.indexOf('\n') + 1;
  return [decodeQueueJson(bytes.subarray(0, end)), bytes.subarray(end)];
}

const TEXT = { type: 'string' };
const COUNT = { type: 'integer', minimum: 0 };
/** The path of a member's log. No part of it may lead out of the run's folder. */
const MEMBER_LOG_FILE = String.raw`^([\w-]+\.member\.log|members(/(?!\.\.)[^/\\]+){2,})$`;

const FAILURE_SCHEMA = closedRecord({
  failure: closedRecord({ kind: { enum: ['not-simulable', 'usage'] }, message: TEXT }, { linkLimit: TEXT }),
});

function summarySchema(scenario: Scenario) {
  // The node and the incarnation become the name of a file.
  const node = {
    enum: [
      ...scenarioProcesses(scenario).map(({ id }) => id),
      ...(scenario.definition.spec.members?.others.concat(ADAPTER_NAME) ?? []),
    ],
  };
  const file = { type: 'string', pattern: MEMBER_LOG_FILE };
  const output = { type: 'array', items: closedRecord({ node, incarnation: COUNT, text: TEXT }, { file }) };
  return closedRecord(
    {
      seconds: { type: 'number', minimum: 0 },
      outcome: closedRecord(
        { stepRows: { type: 'array', items: COUNT } },
        { broken: TEXT, silent: TEXT, hung: { const: true }, isExcerpt: { const: true }, output },
      ),
    },
    { passed: {} },
  );
}
