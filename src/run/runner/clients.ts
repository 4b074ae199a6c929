import type { RecordedOperation } from '../../../checkers/base/checker.js';
import { harnessOf, userOfArguments } from '../../history/event.js';
import { createLazyJson } from '../../history/json/lazy-json.js';
import { sourceOfReference } from '../../history/references.js';
import { traitsOf } from '../../history/traits.js';
import { accountEntriesOf, accountsInArguments } from '../../system/clients/operation.js';
import {
  type ClientSession,
  createSession,
  type OperationCompletion,
  type OperationRequest,
} from '../../system/clients/session.js';
import type { ClientProcess } from '../clients/client-process.js';
import { createEarlierResults, type EarlierResults, type MissingValue } from '../clients/earlier-results.js';
import { withTransactions } from '../clients/transactions.js';
import { classifyCompletion } from '../drivers/completion-class.js';
import { isAuxiliaryClient } from '../header.js';
import { hasRules } from '../open-system.js';
import type { Relay } from '../relay/relay.js';
import type { UnresolvedTransaction } from './final-reads.js';
import { createMigrationTracker, type MigrationTracker } from './migration-tracker.js';
import { isPhaseBefore } from './phase.js';
import { createQueueWatch, type QueueWatch } from './queue-watch.js';
import type { RunContext } from './run-context.js';

/** The clients of a run, and the bookkeeping of their operations. */
export interface RunClients {
  /** The scenario's clients, by name. They accept operations only in the `working` phase. */
  readonly sessions: ReadonlyMap<string, ClientSession>;
  /** The harness's own client, which performs the final reads. */
  readonly harness: ClientSession;
  /** Transactions that completed as `info`. */
  readonly unresolved: readonly UnresolvedTransaction[];
  /** For each account of an applied transfer: the newest acknowledged version, or Infinity if a result had none. */
  readonly acknowledged: ReadonlyMap<string, number>;
  /** The operations that the scenario's clients have ended. They are kept only if the `FinalRead` or rules use them. */
  readonly ended: readonly RecordedOperation[];
  /** The same for the harness. */
  readonly finalReads: readonly RecordedOperation[];
  readonly results: EarlierResults;
  readonly migrations: Pick<MigrationTracker, 'transfers' | 'accounts'>;
  readonly queue: Pick<QueueWatch, 'idleAt'>;
  /** Returns the number of operations in progress, including the harness's. */
  openCount(): number;
  /** Returns the number of operations that the scenario's clients have completed. */
  completedCount(): number;
  /** Returns how many of those have succeeded. */
  successCount(): number;
  /** Returns the node that the harness's client contacted last. */
  harnessTarget(): string | undefined;
  /** Returns whether an operation is in progress, or the program of one that timed out is still running. */
  isBusy(): boolean;
}

export interface RunClientsOptions {
  relay: Relay;
  /** The clients that run as the user's processes. All others are built in. */
  processes: ReadonlyMap<string, ClientProcess>;
  /** See FailureDetector.isSilent. */
  isSilent(node: string): boolean;
  /** For these two, see Participants. */
  holdsRequests(): boolean;
  onCompletion(operation: string, completion: OperationCompletion): void;
  /** Numbers the requests of the harness's own client. */
  nextHarnessMsgId(): number;
}

const HOLD_INTERVAL = 50e6;

export function createRunClients(run: RunContext, options: RunClientsOptions): RunClients {
  const { relay, processes, isSilent, nextHarnessMsgId } = options;
  const harness = harnessOf(run.header);
  const unresolved: UnresolvedTransaction[] = [];
  const acknowledged = new Map<string, number>();
  const migrations = createMigrationTracker(run);
  const queue = createQueueWatch(run.host.now, run.scenario.limits.timeout);
  const ended: RecordedOperation[] = [];
  const finalReads: RecordedOperation[] = [];
  const { isComplete, mayLag, createCatchUpReader, requestsFor } = run.system.finalRead ?? {};
  const keepsEnded = (isComplete ?? mayLag ?? createCatchUpReader ?? requestsFor) !== undefined || hasRules(run.system);
  const results = createEarlierResults(
    run.record,
    (name, completion) => classifyCompletion(run.system.spec, name, completion).class === 'acknowledged',
    (name) => run.system.operations[name]?.users,
  );
  // Results may be large, and a long workload has many.
  const sources = new Set(
    Object.values(run.system.operations).flatMap(({ references = [] }) => references.map(sourceOfReference)),
  );
  let openCount = 0;
  let completedCount = 0;
  let successCount = 0;
  let harnessTarget: string | undefined;

  function fillFinalRead(request: OperationRequest): OperationRequest | MissingValue {
    const { references, constants } = request.operation;
    return references
      ? results.fill({ ...request, arguments: { ...constants, ...request.arguments } }, references)
      : request;
  }

  function createTrackedSession(client: string): ClientSession {
    const isHarness = client === harness;
    const session =
      processes.get(client) ??
      createBuiltInSession(run, relay, queue, client, isHarness ? nextHarnessMsgId : undefined);
    const isAuxiliary = isAuxiliaryClient(run.scenario, client);
    const activePhase = isHarness ? 'final reads' : 'working';
    const tracked: ClientSession = {
      ...session,
      perform(written, done) {
        if (run.phase() !== activePhase) return;
        if (options.holdsRequests())
          return void run.host.schedule(run.host.now() + HOLD_INTERVAL, () => tracked.perform(written, done));
        const request = isHarness ? fillFinalRead(written) : written;
        if ('why' in request) {
          results.recordMissing(request, client);
          return run.advanceTo('stopping');
        }
        if (request.filled)
          run.record({ v: 'run', k: 'reference', body: createLazyJson({ client, ...request.filled }) });
        openCount++;
        if (isHarness) harnessTarget = request.at;
        // A silent node is not worth the full timeout.
        const timed = isSilent(request.at) ? { ...request, timeout: run.scenario.limits.quiet } : request;
        migrations.onInvoke(request);
        const start = run.host.now();
        session.perform(timed, (completion) => {
          openCount--;
          if (completion !== undefined) options.onCompletion(request.name, completion);
          if (completion !== undefined) queue.onCompletion(completion, start);
          if (run.scenario.workload === undefined || isAuxiliary || sources.has(request.name))
            results.remember(request.name, completion, request.name, userOfArguments(request.arguments));
          if (!isHarness && !isAuxiliary) completedCount++;
          if (!isHarness && !isAuxiliary && completion?.kind === 'ok') successCount++;
          // The harness repeats a query that timed out. After an unusable reply, it would get the same one forever.
          if (completion?.kind === 'info' && completion.tx !== undefined && (!isHarness || completion.timedOut)) {
            unresolved.push({ tx: completion.tx, nodes: () => migrations.nodesInvolved(request) });
          }
          if (completion !== undefined && keepsEnded)
            (isHarness ? finalReads : ended).push({
              client,
              start,
              end: run.host.now(),
              ...describeEnded(request, completion),
            });
          if (completion?.kind === 'ok') migrations.onSuccess(client, request);
          if (completion?.result.result === 'applied') noteAcknowledged(acknowledged, request, completion.result.legs);
          done(completion);
        });
      },
    };
    return withTransactions(client, tracked, {
      operations: run.system.operations,
      results,
      after: (ns, action) => void run.host.schedule(run.host.now() + ns, () => action()),
    });
  }

  const sessions = new Map(run.header.clients.map((client) => [client, createTrackedSession(client)]));
  return {
    sessions,
    harness: createTrackedSession(harness),
    unresolved,
    acknowledged,
    ended,
    finalReads,
    results,
    migrations,
    queue,
    openCount: () => openCount,
    completedCount: () => completedCount,
    successCount: () => successCount,
    harnessTarget: () => harnessTarget,
    isBusy: () => openCount > 0 || [...sessions.values()].some((session) => session.isBusy()),
  };
}

function noteAcknowledged(
  acknowledged: Map<string, number>,
  { operation, arguments: args }: OperationRequest,
  legs: unknown,
): void {
  const entries = accountEntriesOf(legs);
  for (const account of accountsInArguments(operation, args)) {
    const version = entries.find((leg) => leg.account === account)?.version ?? Infinity;
    acknowledged.set(account, Math.max(version, acknowledged.get(account) ?? 0));
  }
}

function describeEnded(
  { at, name, arguments: args }: OperationRequest,
  { tx, kind, result, errorCode, ownResult }: OperationCompletion,
): Omit<RecordedOperation, 'client' | 'start' | 'end'> {
  return {
    at,
    name,
    arguments: tx === undefined ? args : { ...args, tx },
    kind,
    result,
    code: errorCode as RecordedOperation['code'],
    ...(ownResult && { ownResult }),
  };
}

function createBuiltInSession(
  run: RunContext,
  relay: Relay,
  queue: QueueWatch,
  client: string,
  nextMsgId?: () => number,
): ClientSession {
  relay.started(client, 1);
  const { timeout, patience = timeout } = run.scenario.limits;
  return createSession(client, client === harnessOf(run.header) ? patience : timeout, {
    now: run.host.now,
    schedule: run.scheduleTimeout,
    record: run.record,
    send(from, incarnation, to, envelope) {
      // The program of an operation that timed out may still be running when the run stops.
      if (isPhaseBefore(run.phase(), 'stopping')) relay.publish(from, incarnation, to, envelope, {});
    },
    started: relay.started,
    stopped: relay.stopped,
    onLateReply: queue.onLateReply,
    placement: run.placement.of(client),
    acceptsAnyReplier: traitsOf(run.system.spec).acceptsAnyReplier,
    nextMsgId,
  });
}
