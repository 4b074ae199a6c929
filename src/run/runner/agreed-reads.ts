import { isDeepStrictEqual } from 'node:util';
import type { RecordedOperation } from '../../../checkers/base/checker.js';
import { ERROR_CODES } from '../../history/error-codes.js';
import type { SystemSpec } from '../../history/header.js';
import { canonicalJson } from '../../history/json/exact-json.js';
import { hasBothNames, invocationRenameOf } from '../../history/meaning-results.js';
import { toCheckFields, toOwnFields } from '../../history/rename.js';
import { withSortedElements } from '../../history/sets.js';
import { traitsOf } from '../../history/traits.js';
import type { OperationCompletion } from '../../system/clients/session.js';
import type { EndedOperation, FinalRead } from '../../system/system.js';
import { ownCheckersOf } from '../open-system.js';
import { readUntilAccepted } from './accepted-reads.js';
import { readUntilCaughtUp } from './catch-up-reads.js';
import type { RunComponents } from './dispatch.js';
import { readEveryKey } from './key-reads.js';
import type { ReadRound, RoundReader, RoundRequest } from './read-in-rounds.js';
import type { RunContext } from './run-context.js';

/** One operation on one node. `value` is the comparable part of its result, and is absent if there was no result. */
interface Reading {
  node: string;
  operation: string;
  account?: string;
  arguments?: Record<string, unknown>;
  value?: unknown;
  isUnsupported?: true;
  /** See FinalRead.isComplete. */
  isBehind?: boolean;
}

/** The pause between two rounds starts at `limits.quiet` and doubles up to this multiple of it. */
const MAX_PAUSE = 4;
/** Nodes that still differ after this many times `limits.quiet` without any change are not expected to converge. */
const MAX_STANDSTILL = 20;
/**
 * If the other nodes agree, a node that returns errors is given up on after this many times `limits.quiet` without any
 * change. In some designs only the leader serves reads.
 */
const MAX_STANDSTILL_WITH_ERRORS = 3;
/** A node that is behind but keeps working off its backlog is awaited for this many times `limits.patience`. */
const MAX_PATIENT_WAITS = 100;
/** Each account is read at every node, unless that makes more requests than this. */
const MAX_ACCOUNT_READS = 1024;
/** Each account needs this many answers, because a transfer in doubt may take effect between the reads of its accounts. */
const MIN_PASSES = 2;

/** Returns the reader for a system's final reads. A run that has not settled gets only one round. */
export function createRoundReader(
  run: RunContext,
  components: RunComponents,
  finalRead: FinalRead,
  isSettled: boolean,
): RoundReader {
  const { limits } = run.scenario;
  const { ended, finalReads } = components.clients;
  const maxStandstill = isSettled ? (limits.patience ?? MAX_STANDSTILL * limits.quiet) : 0;
  const createReader = () => createSystemReader(run, components, finalRead, maxStandstill);
  // The scenario's own list of checks must not change the run, because shrinking shortens it.
  const rules = [...ownCheckersOf(run.system).values()].flatMap(({ acceptsFinalReads }) => acceptsFinalReads ?? []);
  const inOwnWords = (operations: readonly RecordedOperation[]) => operations.map((one) => toOwnOperation(run, one));
  const tests = rules.map((accepts): typeof accepts =>
    run.system.spec.meanings === undefined ? accepts : (round, all) => accepts(inOwnWords(round), inOwnWords(all)),
  );
  const { isKeyBehind } = finalRead;
  if (isKeyBehind !== undefined) {
    const keyOf = (operation: EndedOperation) => canonicalJson(operation.arguments.key);
    const byKey = Map.groupBy(ended, keyOf);
    tests.push(
      (round) => !round.some((read) => read.kind === 'ok' && isKeyBehind(read.result, byKey.get(keyOf(read)) ?? [])),
    );
  }
  // Final reads that differ keep a user's system from passing, unless the check of a set or a counter accepts them.
  const isOwnStore = run.header.custom !== undefined && isKeyBehind === undefined;
  const mustAgree = isOwnStore || run.system.spec.checks.includes('replica-agreement');
  if (finalRead.requestsFor !== undefined && mustAgree) tests.push((round) => agreesOnEachKey(round, run.system.spec));
  if (tests.length === 0) return createReader();
  return readUntilAccepted(createReader, {
    listReads: () => finalReads,
    accepts: (round) => tests.every((accepts) => accepts(round, ended)),
    maxStandstill,
    timeout: MAX_PATIENT_WAITS * maxStandstill,
    pause: limits.quiet,
  });
}

/** Whether the reads of each key have returned the same value. The order of a list in `value` is left to the checks. */
function agreesOnEachKey(round: readonly RecordedOperation[], { checks, sessionField }: SystemSpec): boolean {
  const answered = round.filter(({ kind }) => kind === 'ok');
  // Of a read that has no meaning, `replica-agreement` compares all but the session token.
  const comparesAll = checks.includes('replica-agreement') && !answered.some(({ result }) => 'value' in result);
  function formatValue({ result }: RecordedOperation): string {
    const { $token, ...state } = toCheckFields(result, sessionField === undefined ? {} : { $token: sessionField });
    return canonicalJson(comparesAll ? state : (withSortedElements(result).value ?? null));
  }
  return Map.groupBy(answered, (read) => canonicalJson(read.arguments.key))
    .values()
    .every((reads) => new Set(reads.map(formatValue)).size === 1);
}

/** Returns an operation as the user's rules will find it in the history. */
function toOwnOperation({ system }: RunContext, operation: RecordedOperation): RecordedOperation {
  const { meaning } = system.operations[operation.name] ?? {};
  const { arguments: args, result, ownResult = result } = operation;
  const own = { arguments: toOwnFields(args, invocationRenameOf(meaning)), result: ownResult };
  if (!hasBothNames(meaning)) return { ...operation, ...own };
  return { ...operation, arguments: { ...args, ...own.arguments }, result: { ...result, ...own.result } };
}

function createSystemReader(
  run: RunContext,
  components: RunComponents,
  finalRead: FinalRead,
  maxStandstill: number,
): RoundReader {
  const { createCatchUpReader, requestsFor } = finalRead;
  const { nodes } = run.header;
  const { limits } = run.scenario;
  const { ended } = components.clients;
  if (requestsFor !== undefined) return readEveryKey(requestsFor(ended), nodes, limits, maxStandstill);
  if (createCatchUpReader === undefined) return readUntilAgreed(run, components, finalRead, maxStandstill);
  return readUntilCaughtUp(new Map(nodes.map((node) => [node, createCatchUpReader(ended)])), limits, maxStandstill);
}

/** Reads every node until they agree. Checkers use the last round as the final state. */
function readUntilAgreed(
  { system, header, scenario, placement }: RunContext,
  { supervisor, clients }: RunComponents,
  {
    operations,
    byAccount,
    argumentsFor = (account) => ({ account }),
    readersOf = (account) => placement.latest.holders(account),
    isComplete,
    mayLag,
    comparable = (result) => result,
  }: FinalRead,
  maxStandstill: number,
): RoundReader {
  const { quiet, settle, patience } = scenario.limits;
  let readings: Reading[] = [];
  let rounds = 0;
  let switches = 0;
  const { mayLackUnusedOperations } = traitsOf(system.spec);
  const fullRead = operations[0]!;
  const canSwitch = byAccount !== undefined && byAccount !== fullRead;
  let isByAccount = canSwitch
    ? mayLackUnusedOperations && system.defaultMix?.[fullRead] === undefined
    : byAccount !== undefined;

  /** An adapter may also throw at a request that it does not know. */
  function isOperationMissing(): boolean {
    const tried = isByAccount ? byAccount! : fullRead;
    const attempts = readings.filter(({ operation }) => operation === tried);
    const isUnused = mayLackUnusedOperations && !scenario.workload?.mix[tried];
    return attempts.every((reading) => reading.isUnsupported || (isUnused && !('value' in reading)));
  }

  function supports(node: string, operation: string): boolean {
    const { feature } = system.operations[operation]!;
    return feature === undefined || supervisor.supports(node, feature);
  }

  return {
    get timeout() {
      const waits = readings.some(({ isBehind }) => isBehind) ? MAX_PATIENT_WAITS : 1;
      return Math.max(settle, waits * (patience ?? 0));
    },
    supersedesEarlierRounds: true,
    round() {
      const previous = readings;
      readings = isByAccount
        ? planAccountReads(byAccount!, Object.keys(header.accounts), readersOf, argumentsFor)
        : header.nodes.flatMap((node) =>
            operations.filter((operation) => supports(node, operation)).map((operation) => ({ node, operation })),
          );
      rounds++;
      const planMore = () => (isByAccount ? planMissingPasses(readings, readersOf) : []);
      return takeReadings(readings, previous, planMore, (result) => ({
        value: comparable(result),
        isBehind:
          isComplete?.(result, clients.ended, header.accounts) === false ||
          (patience !== undefined && mayLag?.(result, clients.ended) === true),
      }));
    },
    pauseAfterRound(standstill) {
      if (canSwitch && maxStandstill > 0 && switches < 2 && isOperationMissing()) {
        // If neither operation works, the nodes are only unavailable, and the first choice holds.
        switches++;
        isByAccount = !isByAccount;
        return 0;
      }
      if (standstill >= Math.min(standstillAllowed(readings) * quiet, maxStandstill)) return undefined;
      return Math.min(2 ** (rounds - 1), MAX_PAUSE) * quiet;
    },
  };
}

function planAccountReads(
  operation: string,
  accounts: readonly string[],
  readersOf: (account: string) => readonly string[],
  argumentsFor: (account: string) => Record<string, unknown>,
): Reading[] {
  const readers = accounts.map(readersOf);
  const replicas = readers.reduce((max, { length }) => Math.max(max, length), 0);
  const passes = Math.max(MIN_PASSES, Math.min(replicas, Math.floor(MAX_ACCOUNT_READS / accounts.length)));
  return Array.from({ length: passes }, (_, pass) =>
    accounts.map((account, i) => ({
      node: readers[i]![(i + pass) % readers[i]!.length]!,
      operation,
      account,
      arguments: argumentsFor(account),
    })),
  ).flat();
}

/** If only a leader serves reads, the passes at its followers give no answers. The nodes that have answered make up for them. */
function planMissingPasses(readings: readonly Reading[], readersOf: (account: string) => readonly string[]): Reading[] {
  const hasAnswer = (reading: Reading) => 'value' in reading;
  const serving = new Set(readings.filter(hasAnswer).map(({ node }) => node));
  const pass: Reading[] = [];
  let answers = MIN_PASSES;
  for (const [account, own] of Map.groupBy(readings, (reading) => reading.account!)) {
    const node = readersOf(account).find((reader) => serving.has(reader));
    if (node === undefined) return [];
    pass.push({ node, operation: own[0]!.operation, account, arguments: own[0]!.arguments! });
    answers = Math.min(answers, own.filter(hasAnswer).length);
  }
  return Array.from({ length: MIN_PASSES - answers }, () => pass.map((reading) => ({ ...reading }))).flat();
}

type Interpreter = (result: Record<string, unknown>) => Pick<Reading, 'value' | 'isBehind'>;

/** Fills in `readings`, and adds those of `planMore`. The round has made progress if they differ from the previous ones. */
function* takeReadings(
  readings: Reading[],
  previous: readonly Reading[],
  planMore: () => Reading[],
  interpret: Interpreter,
): ReadRound {
  yield* fillIn(readings, interpret);
  const more = planMore();
  yield* fillIn(more, interpret);
  for (const reading of more) readings.push(reading);
  return !isDeepStrictEqual(readings, previous);
}

function* fillIn(
  readings: readonly Reading[],
  interpret: Interpreter,
): Generator<RoundRequest, void, OperationCompletion | undefined> {
  for (const reading of readings) {
    const { node, operation, arguments: args = {} } = reading;
    const completion = yield { node, operation, arguments: args };
    if (completion?.errorCode === ERROR_CODES.notSupported.code) reading.isUnsupported = true;
    if (completion?.kind === 'ok') Object.assign(reading, interpret(completion.result));
  }
}

/** Returns how long to wait for these readings to change, in multiples of `limits.quiet`, or Infinity if they must. */
function standstillAllowed(readings: readonly Reading[]): number {
  if (readings.some(({ isBehind }) => isBehind)) return Infinity;
  const subjectOf = ({ operation, account }: Reading) => account ?? operation;
  const firstValues = new Map<string, unknown>();
  for (const reading of readings) {
    if (!('value' in reading)) continue;
    if (!firstValues.has(subjectOf(reading))) firstValues.set(subjectOf(reading), reading.value);
    else if (!isDeepStrictEqual(reading.value, firstValues.get(subjectOf(reading)))) return Infinity;
  }
  if (readings.some((reading) => !firstValues.has(subjectOf(reading)))) return Infinity;
  return readings.every((reading) => 'value' in reading) ? 0 : MAX_STANDSTILL_WITH_ERRORS;
}
