import { operationClassesOf } from '../../../../checkers/evidence/calls/operation-classes.js';
import { clientOperationsOf } from '../../../../checkers/evidence/calls/operations.js';
import { findReportedError } from '../../../history/error-table.js';
import { ADAPTER_NAME, GIVEN_CLIENT, userOfArguments } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import { hasSavedStore } from '../../clusters/members/section.js';
import {
  isObserved,
  listScriptedOperations,
  type OperationScript,
  scriptAlone,
} from '../../search/scripts/lone-scripts.js';
import type { Preparation } from '../../search/scripts/script-context.js';
import type { OperationProblem, OperationRow, RequestEnding } from '../model/operation-row.js';
import { listBeforeRequests, omitRoutine } from '../model/routine.js';
import type { TracedRun } from '../model/traced-run.js';
import { hasWritten, type WireTrace } from '../model/wire-steps.js';
import { isVisibleWrite } from '../plan/unseen-writes.js';
import { changesReads, type FoundPreparations, type ScriptTrace, type Tracer } from './preparations.js';
import { readTracedRequest } from './request-effects.js';
import type { ScriptInputs } from './script-inputs.js';

/**
 * Builds the rows of the table that `conform` prints first: what each operation has returned and written without
 * faults. The user can then correct a request before any trial runs. For example, the row of `book` may show status 201
 * and `INSERT bookings`, and that of `cancel` that it was refused with 404.
 *
 * A row is read from a trace: a run without faults of a script, which is a short list of requests and waits. `scriptAlone` writes a
 * script that sends one operation two or more times. In its trace, `requests` says how each of those ended, with the `effect`
 * 'refused', 'unwritten' or 'done'. `steps` has the exchanges that they caused, which are statements or messages with their replies.
 *
 * The caller, trace-steps.ts, gets the rows in two passes, so that the user sees the first ones early:
 *
 *   1. It calls `reportWorking`, which reports the updates that work alone, such as `book`.
 *   2. It searches for the preparation of each other operation: the updates that must precede it, as `book` precedes `cancel`.
 *   3. It calls `reportOthers` with the result, which reports `cancel` and the reads.
 *
 * A row gets its `problem` in one step, from the first line of this table that applies. `classifyTrace` finds the evidence.
 *
 *   Evidence                                                       Row
 *   any, for a read that is not in `failingReads`                  no problem, because a refusal may be a read's normal answer
 *   'unsent' or 'refused'                                          that problem
 *   'works'                                                        no problem
 *   'no-write-seen', but a store, a third party or a read shows
 *   an effect, or the effect cannot be checked (`reviewUnwritten`) no problem
 *   'no-write-seen' otherwise                                      the problem 'unwritten'
 *
 * `listGivenRows` is called separately. It makes the rows of the requests under `given` in the system file, which set up the initial
 * state.
 */

type Evidence = 'unsent' | 'refused' | 'works' | 'no-write-seen';

/**
 * Returns the two passes, which hand each row to `inputs.onOperation`. The operations may be traced more than once, so `reported`
 * holds the names of those that already have a row. The passes add to it. `idle` is the traffic of the members without requests.
 */
export function createRowReporter(inputs: ScriptInputs, trace: Tracer, reported: Set<string>, idle: WireTrace) {
  const unprompted = [...(idle.startup ?? []), ...idle.exchanges];
  const { updates, reads } = listScriptedOperations(inputs);
  const listUnreported = (names: string[]) =>
    inputs.onOperation === undefined ? [] : names.filter((name) => isObserved(inputs, name) && !reported.has(name));

  function report(row: OperationRow): void {
    reported.add(row.operation);
    inputs.onOperation!(row);
  }

  /** Traces an operation. Its `row` has no problem yet. Returns undefined if the run is unusable. */
  async function traceOperation(operation: string, preparation?: Preparation) {
    const traced = await trace(scriptAlone(inputs, operation, preparation));
    if (traced === undefined) return undefined;
    // The row shows the first request that was accepted, or else the first of all.
    const request = traced.requests.find(({ effect }) => effect !== 'refused') ?? traced.requests[0];
    const row: OperationRow = {
      operation,
      kind: updates.includes(operation) ? 'update' : 'read',
      after: preparation?.after ?? [],
      ...(request && { request }),
      wrote: listWritten(
        traced.steps.map(({ exchange }) => exchange),
        unprompted,
      ),
    };
    return { row, traced, evidence: classifyTrace(traced, row.kind) };
  }

  return {
    /** Reports the updates that work alone, each as soon as it has been sent. */
    async reportWorking(): Promise<void> {
      for (const name of listUnreported(updates)) {
        const found = await traceOperation(name);
        if (found?.evidence === 'works') report(found.row);
      }
    },
    /**
     * Reports the remaining operations. `needed` has the preparations of the updates, and `servedAfter` those of the reads.
     * `failingReads` are the reads that succeed after no preparation.
     */
    async reportOthers({ needed, servedAfter, failingReads }: FoundPreparations): Promise<void> {
      for (const name of listUnreported([...updates, ...reads])) {
        const preparation = needed.get(name) ?? servedAfter.get(name);
        const found = await traceOperation(name, preparation);
        if (found === undefined) continue;
        const { row, traced, evidence } = found;
        if (row.kind === 'read' && !failingReads.has(name)) report(row);
        else if (evidence === 'unsent' || evidence === 'refused') report(withProblem(row, evidence, traced));
        else if (evidence === 'works') report(row);
        else report(await reviewUnwritten(inputs, trace, row, preparation));
      }
    },
  };
}

function classifyTrace(traced: ScriptTrace, kind: OperationRow['kind']): Evidence {
  const { requests, isCheckedRefusal } = traced;
  if (requests.length === 0) return 'unsent';
  // A refusal is no problem if the user's checks assert on it, because it may be what is under test.
  if (requests.every(({ effect }) => effect === 'refused')) return isCheckedRefusal ? 'works' : 'refused';
  if (kind === 'read') return 'works';
  // An error in the body is a refusal even if something was written, as by a rate limiter or a session store.
  if (requests.every(hasOnlyError)) return 'refused';
  return hasStoredData(traced) ? 'works' : 'no-write-seen';
}

/** A message on NATS does not count as stored data. */
function hasStoredData({ steps, changed }: ScriptTrace): boolean {
  const hasSentWrite = steps.some(({ exchange }) => isOwnWrite(exchange) && exchange.protocol !== 'nats');
  // The stores are read only if the scripts share their members. Otherwise the traffic is the only evidence.
  if (changed === undefined) return hasSentWrite;
  return hasSentWrite && changed.length > 0;
}

/**
 * Returns the final row of an update whose traffic shows no stored write. The traffic does not show what a function in a SELECT
 * writes, or what a member keeps in memory. So this checks the stores themselves, and then the results of the reads.
 */
async function reviewUnwritten(
  inputs: ScriptInputs,
  trace: Tracer,
  row: OperationRow,
  preparation?: Preparation,
): Promise<OperationRow> {
  // Without shared members, a further script would cost a start, and would not show the stores.
  if (!inputs.sharesMembers) return row;
  const traced = await trace(scriptFirstRequest(scriptAlone(inputs, row.operation, preparation), inputs));
  if (traced?.changed === undefined) return row;
  const writes = traced.steps.map(({ exchange }) => exchange).filter(isOwnWrite);
  if (traced.changed.length > 0) {
    // `resources` are the tables or keys that an exchange names. The row already shows those writes, so only the others are added.
    const named = writes.flatMap(({ resources }) => resources ?? []);
    return { ...row, wrote: [...row.wrote, ...traced.changed.filter((name) => !named.includes(name))] };
  }
  // A call to a third party is compared like stored data, so the update has done something.
  if (writes.some(({ protocol }) => protocol === 'http')) return row;
  if (await changesReads(inputs, row.operation, [preparation], trace)) return { ...row, wrote: ['memory'] };
  // Without a store, the user's rules may still observe an effect that no read shows.
  const hasRules = !inputs.isComparedOnly;
  if (hasRules && !hasSavedStore(inputs.pilot)) return row;
  return withProblem(row, 'unwritten', traced);
}

/** Whether a reply of GraphQL or JSON-RPC reports an error, and has no data. */
function hasOnlyError({ result }: RequestEnding): boolean {
  const { data, errors, jsonrpc, ...others } = Object(result.body);
  const isGraphql = Array.isArray(errors) && Object.keys(others).every((key) => key === 'extensions');
  const hasData = Object.values(data ?? {}).some((value) => value !== null);
  return (isGraphql || jsonrpc !== undefined) && findReportedError(result) !== undefined && !hasData;
}

function withProblem(row: OperationRow, cause: OperationProblem['cause'], traced: ScriptTrace): OperationRow {
  const { unsent: why, exit, deadEnd, output = [] } = traced;
  return { ...row, problem: { cause, why, exit, deadEnd, output } };
}

/** Cuts a script off after its first request under test, so that the changes in the stores are that request's alone. */
function scriptFirstRequest(script: OperationScript, { waits }: ScriptInputs): OperationScript {
  const entries = [...script.entries.slice(0, script.preparingCount! + 1), { wait: waits.last }];
  return { ...script, entries, listsChanges: true };
}

/** Returns a row for each of the `count` requests of `given`. If one was repeated, only its last attempt counts. */
export function listGivenRows({ log, traffic, output = [] }: TracedRun, count: number): OperationRow[] {
  // The run's requests are numbered. `invoke[i]` is the index of the event that sent request `i`, and `args(i).do` is its operation.
  const { invoke, args } = clientOperationsOf(log);
  const sent = [...invoke.keys()].filter((i) => log.processes[log.process[invoke[i]]].participant === GIVEN_CLIENT);
  const isDone = (i: number) => operationClassesOf(log)[i].class === 'acknowledged';
  const shown = sent.filter((i) => isDone(i) || i === sent.at(-1)).slice(-count);
  const unprompted = listBeforeRequests(traffic?.exchanges ?? []);
  return shown.map((i) => {
    const from = log.time[invoke[i]];
    const to = log.time[invoke[i + 1]] ?? Infinity;
    const caused = (traffic?.exchanges ?? []).filter(({ start }) => from <= start && start < to);
    const request = readTracedRequest(log, i, []);
    return {
      operation: String(args(i).do),
      kind: 'given',
      user: userOfArguments(args(i)),
      after: [],
      request,
      wrote: listWritten(caused, unprompted),
      ...((!isDone(i) || hasOnlyError(request)) && { problem: { cause: 'refused', output } }),
    };
  });
}

/** Names each distinct write, such as `INSERT bookings` or `POST /charges at payments`. A worker's polls and heartbeats are left out. */
function listWritten(caused: readonly TrafficExchange[], unprompted: readonly TrafficExchange[]): string[] {
  const names = omitRoutine(caused, unprompted)
    .filter(isOwnWrite)
    .map(({ protocol, to, label, message, request }) =>
      protocol === 'http' ? `${message} at ${to}` : (label ?? request),
    );
  return [...new Set(names)];
}

/** Returns whether a member has written something with this exchange. */
function isOwnWrite(exchange: TrafficExchange): boolean {
  return exchange.from !== ADAPTER_NAME && hasWritten(exchange) && isVisibleWrite({ exchange });
}
