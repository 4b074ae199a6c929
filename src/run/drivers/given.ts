import { memberTimeoutOf } from '../../features/clusters/adapter/api/members.js';
import { membersOf } from '../../features/clusters/members/section.js';
import { isUnserved, pauseBeforeRepeat } from '../../features/clusters/supervision/first-answer.js';
import type { Settling } from '../../features/clusters/supervision/settling/settling.js';
import { isUnavailableCode } from '../../history/error-codes.js';
import { GIVEN_CLIENT, HTTP_STATUS, userOfArguments } from '../../history/event.js';
import { canonicalJson } from '../../history/json/exact-json.js';
import { listReferences, sourceOfReference } from '../../history/references.js';
import { clipWireText } from '../../history/secret-fields.js';
import { traitsOf } from '../../history/traits.js';
import { keyedRandom } from '../../hosts/node-api/random.js';
import type { Scenario } from '../../scenario/scenario.js';
import { pluralize } from '../../support/pluralize.js';
import { nodesServing } from '../clients/operation.js';
import type { ClientSession, OperationCompletion, OperationRequest } from '../clients/session.js';
import { classifyCompletion } from './completion-class.js';
import type { DriverContext } from './driver.js';
import { createSharedDraw } from './requests.js';

/** The pause before all nodes are tried again, in ns. */
const RETRY_PAUSE = 500e6;
/** Nothing shows what a member has left to a timer. Derived scenarios wait as long between two requests. */
const BACKGROUND_WAIT = 2e9;
const MAX_RESULT_LENGTH = 200;

export interface GivenPorts {
  session: Pick<ClientSession, 'perform'>;
  context: DriverContext;
  settling: Settling | undefined;
  /** Undoes what `given` has written so far, if that is possible, and says whether it has changed anything. */
  restoreStores(then: (wasChanged: boolean) => void): void;
}

/** Sends the requests of `given` in order, and waits for what they cause. `done` gets the reason if one has failed. */
export function runGiven(
  scenario: Scenario,
  { session, context, settling, restoreStores }: GivenPorts,
  done: (failure?: string) => void,
): void {
  const { given = [], limits, definition } = scenario;
  const members = membersOf(scenario);
  const { nodes, accounts, config, operations, placement, now, schedule } = context;
  const results = context.results!;
  const shared = { nodes, accounts, config, at: nodes[0]!, client: GIVEN_CLIENT, amount: [1, 1] as const, state: {} };
  const awaitsAnswer = traitsOf(definition.spec).mayListenEarly;
  /** The attempts that were unserved, and until when another may follow. See first-answer.ts. */
  let unserved: { count: number; deadline: number } | undefined;

  function start(ordinal: number): void {
    if (ordinal === given.length) return awaitEffects();
    const { operation: name, arguments: written } = given[ordinal]!;
    const operation = operations[name]!;
    // No argument depends on the seed, because shrinking changes that.
    const drawDistinct = (purpose: string) => keyedRandom(1, purpose, GIVEN_CLIENT)(ordinal);
    const drawn = operation.draw({
      ...shared,
      placement: placement.latest,
      ordinal,
      draw: createSharedDraw(),
      drawDistinct,
    });
    const args = { ...drawn, ...written };
    const references = listReferences(args).filter((one) => Object.hasOwn(operations, sourceOfReference(one)));
    const request = results.fill(
      { at: shared.at, name, operation, arguments: args, timeout: limits.settle },
      references,
    );
    if ('why' in request) done(request.why);
    else send(ordinal, request, 0, now() + limits.settle);
  }

  /** A node that is unavailable has done nothing, and may be a follower or still be electing a leader. */
  function send(ordinal: number, request: OperationRequest, attempt: number, deadline: number): void {
    const serving = nodesServing(request.operation, request.arguments, placement.latest) ?? nodes;
    session.perform({ ...request, at: serving[attempt % serving.length]! }, (completion) => {
      const { kind, errorCode } = completion!;
      const found = classifyCompletion(definition.spec, request.name, completion!);
      const isFinal = found.class === 'refused' && found.cause !== 'unavailable';
      const isUnavailable = kind === 'fail' && isUnavailableCode(errorCode) && !isFinal;
      const isRedirected = found.class === 'redirected' && kind !== 'info';
      if (found.class === 'acknowledged') {
        results.remember(request.name, completion, `${GIVEN_CLIENT}-${ordinal + 1}`);
        results.given[ordinal] = [request.arguments, completion!.result];
        schedule(now(), () => start(ordinal + 1));
      } else if ((isUnavailable || isRedirected) && now() < deadline) {
        const pause = (attempt + 1) % serving.length === 0 ? RETRY_PAUSE : 0;
        schedule(now() + pause, () => send(ordinal, request, attempt + 1, deadline));
      } else if (!isUnavailable && mayRepeat() && isUnserved(scenario, request.name, completion!)) repeat(ordinal);
      else {
        const advice = unserved === undefined ? '' : `. ${adviseOnStart(unserved.count)}`;
        const user = userOfArguments(request.arguments);
        const sent = `"${request.name}"${user === undefined ? '' : ` by ${user}`}`;
        done(`${sent} ${describeEnding(completion!)}${advice}`);
      }
    });
  }

  function mayRepeat(): boolean {
    return awaitsAnswer && now() < (unserved?.deadline ?? Infinity);
  }

  /**
   * Sends an unserved request again, or all of `given` if the stores had to be restored. The trials' `repeatUntilServed` uses the same
   * pauses, but other rules: it waits only for the service's first answer, and accepts the last result at the deadline. `given` must
   * succeed, so any of its requests is repeated, and the deadline is a failure.
   */
  function repeat(ordinal: number): void {
    unserved ??= { count: 0, deadline: now() + memberTimeoutOf(members!.members) };
    schedule(now() + pauseBeforeRepeat(unserved.count++), () =>
      restoreStores((wasChanged) => start(wasChanged ? 0 : ordinal)),
    );
  }

  function awaitEffects(): void {
    const awaitWork = () => (settling ? settling.waitBetweenRequests(() => done()) : done());
    // Nodes whose heartbeats are recorded never settle.
    if (traitsOf(definition.spec).recordsTestedProcesses) schedule(now() + limits.quiet, () => done());
    else schedule(now() + (context.isRealTime ? 0 : BACKGROUND_WAIT), () => context.awaitSettled(awaitWork));
  }

  start(0);
}

export function describeGivenFailure(failure: string): string {
  return `"given" failed, so nothing was tested: ${failure}`;
}

function adviseOnStart(attempts: number): string {
  return `Before that, ${pluralize(attempts, 'attempt')} got no reply, or 502, 503 or 504. If the service starts slowly, set "ready: {http: /health}" under "members", or raise members.timeout`;
}

function describeEnding({ kind, result, why, reply }: OperationCompletion): string {
  const status = reply?.[HTTP_STATUS] === undefined || 'status' in result ? '' : ` (status ${reply[HTTP_STATUS]})`;
  return kind === 'ok'
    ? `returned ${clipWireText(canonicalJson(result), MAX_RESULT_LENGTH)}${status}`
    : `ended with: ${why}`;
}
