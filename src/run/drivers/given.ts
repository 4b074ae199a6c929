import { isUnavailableCode } from '../../history/error-codes.js';
import { GIVEN_CLIENT, HTTP_STATUS, userOfArguments } from '../../history/event.js';
import { canonicalJson } from '../../history/json/exact-json.js';
import { listReferences, sourceOfReference } from '../../history/references.js';
import { clipWireText } from '../../history/secret-fields.js';
import { keyedRandom } from '../../hosts/node-api/random.js';
import type { Scenario } from '../../scenario/scenario.js';
import { createSharedDraw } from '../../system/clients/mix.js';
import { nodesServing } from '../../system/clients/operation.js';
import type { ClientSession, OperationCompletion, OperationRequest } from '../../system/clients/session.js';
import type { GivenWaits } from '../runner/participants.js';
import { classifyCompletion } from './completion-class.js';
import type { DriverContext, UndoRequests } from './driver.js';

/** The pause before all nodes are tried again, in ns. */
const RETRY_PAUSE = 500e6;
const MAX_RESULT_LENGTH = 200;

export interface GivenPorts {
  session: Pick<ClientSession, 'perform'>;
  context: DriverContext;
  waits: GivenWaits;
  /** Called before a request is repeated. If it changes anything, `given` begins again. */
  undo?: UndoRequests | undefined;
}

/** Sends the requests of `given` in order, and waits for what they cause. `done` gets the reason if one has failed. */
export function runGiven(
  scenario: Scenario,
  { session, context, waits, undo = (then) => then(false) }: GivenPorts,
  done: (failure?: string) => void,
): void {
  const { given = [], limits, definition } = scenario;
  const { nodes, accounts, config, operations, placement, now, schedule } = context;
  const results = context.results!;
  const shared = { nodes, accounts, config, at: nodes[0]!, client: GIVEN_CLIENT, amount: [1, 1] as const, state: {} };

  function start(ordinal: number): void {
    if (ordinal === given.length) return waits.awaitEffects(() => done());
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
      } else {
        const pause = isUnavailable ? undefined : waits.planRepeat(request.name, completion!);
        if (pause !== undefined)
          return void schedule(now() + pause, () => undo((wasChanged) => start(wasChanged ? 0 : ordinal)));
        const advice = waits.advise();
        const user = userOfArguments(request.arguments);
        const sent = `"${request.name}"${user === undefined ? '' : ` by ${user}`}`;
        done(`${sent} ${describeEnding(completion!)}${advice === undefined ? '' : `. ${advice}`}`);
      }
    });
  }

  start(0);
}

export function describeGivenFailure(failure: string): string {
  return `"given" failed, so nothing was tested: ${failure}`;
}

function describeEnding({ kind, result, why, reply }: OperationCompletion): string {
  const status = reply?.[HTTP_STATUS] === undefined || 'status' in result ? '' : ` (status ${reply[HTTP_STATUS]})`;
  return kind === 'ok'
    ? `returned ${clipWireText(canonicalJson(result), MAX_RESULT_LENGTH)}${status}`
    : `ended with: ${why}`;
}
