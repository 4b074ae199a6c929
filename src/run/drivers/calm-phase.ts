import { MIN_FAILURES_OF_KIND, MIN_RECOVERY_ATTEMPTS } from '../../../checkers/evidence/availability/thresholds.js';
import { isOwnErrorCode } from '../../history/error-codes.js';
import { isTurnedAwayCode } from '../../history/update-keys.js';
import { isUpdate } from '../../history/updates.js';
import type { ScenarioWorkload } from '../../scenario/scenario.js';
import { splitMix } from '../../system/clients/mix.js';
import type { OperationCompletion, OperationRequest } from '../../system/clients/session.js';
import type { Patience } from '../patience.js';
import type { DriverContext } from './driver.js';
import type { RequestGenerator } from './requests.js';
import type { TroubledKey } from './troubled-keys.js';

export type CalmPorts = Pick<
  DriverContext,
  'nodes' | 'operations' | 'clients' | 'now' | 'schedule' | 'beginCalm' | 'interpretProbe'
>;

type CalmStep = { pause: number } | { client: string; request: OperationRequest };

type CalmSteps<Result = undefined> = Generator<CalmStep, Result, OperationCompletion | undefined>;

/**
 * Ends all faults, and then sends each kind of operation to each node, in rounds, until the system works again or the
 * patience is spent. It only gathers the evidence; checkers/evidence/availability/recovery.ts judges it.
 *
 * Requests go one at a time, so that a conflict between them cannot be the reason for a failure.
 */
export function runCalmPhase(
  { mix, calm }: ScenarioWorkload,
  patience: Patience,
  requests: RequestGenerator,
  ports: CalmPorts,
  done: () => void,
): void {
  const { reads, updates } = splitMix(mix, ports.operations);
  // Reads come first, because an update may overwrite the damage that they would show.
  const ordered = calm === 'reads' ? reads : [...reads, ...updates];
  const names = ordered.filter((name) => ports.operations[name]!.feature === undefined);
  const steps = (function* (): CalmSteps {
    const hasRecovered = yield* probeInRounds(names, patience, requests, ports);
    if (hasRecovered && patience.coversKeys) yield* probeKeys(patience, requests, ports);
    return undefined;
  })();

  function advance(completion?: OperationCompletion): void {
    const { value: step } = steps.next(completion);
    if (step === undefined) done();
    else if ('pause' in step) ports.schedule(ports.now() + step.pause, () => advance());
    else
      ports.clients.get(step.client)!.perform(step.request, (next) => ports.schedule(ports.now(), () => advance(next)));
  }
  ports.beginCalm(advance);
}

function* probeInRounds(
  names: readonly string[],
  patience: Patience,
  requests: RequestGenerator,
  { nodes, clients, now, operations, interpretProbe }: CalmPorts,
): CalmSteps<boolean> {
  const unserved = new Set(names);
  const unanswered = new Set(
    patience.needsEveryNode ? nodes.flatMap((at) => names.map((name) => `${at} ${name}`)) : [],
  );
  // A node whose errors are all unclear may still be starting.
  const unproven = new Set(unanswered.size > 0 ? nodes : []);
  // One that only refuses is no follower if several others accept updates.
  const refusing = new Set(unproven);
  const accepting = new Set<string>();
  // Nor is one that has stopped serving what it once did. Of two nodes, that is all the evidence there is.
  const lapsed = new Set<string>();
  // One answer suffices, because a system with occasional errors may never get through a whole round.
  const recovered = new Set<string>();
  const hasRecovered = () =>
    unserved.size + unanswered.size + unproven.size + (accepting.size > 1 ? refusing.size : 0) === 0 &&
    (lapsed.size === 0 || (accepting.size <= 1 && nodes.length !== 2));
  const clientNames = [...clients.keys()];
  // Nodes restart during the first pause, and the patience counts from the last restart.
  const deadline = now() + patience.firstPause + patience.total;
  for (let round = 0, isLast = false; !isLast && !hasRecovered(); round++) {
    yield { pause: Math.max(0, Math.min(patience.firstPause * 2 ** round, deadline - now())) };
    isLast = now() >= deadline && round + 1 >= MIN_RECOVERY_ATTEMPTS;
    for (const [index, at] of nodes.entries()) {
      // A node's own clients take turns, because only one of them may be able to release what it holds.
      const own = clientNames.filter((_, i) => i % nodes.length === index % clientNames.length);
      const client = own[round % own.length]!;
      for (const name of names) {
        if (round > 0 && hasRecovered()) return true;
        const request = requests.generateFor(client, clientNames.indexOf(client), { at, name });
        const timeout = Math.max(patience.firstTimeout, Math.min(patience.firstTimeout * 2 ** round, deadline - now()));
        const completion = yield { client, request: { ...request, timeout } };
        if (completion !== undefined) requests.observeKeys(request, completion);
        // It was replaced by the operation whose result it needs.
        if (request.name !== name) continue;
        if (completion?.kind === 'ok' || patience.acceptsError(name, completion?.errorCode)) unserved.delete(name);
        if (completion?.timedOut) continue;
        const {
          meaning = 'answer',
          isDeclaredRefusal,
          mayBeLapse,
        } = (completion && interpretProbe?.(request, completion)) ?? {};
        if (isDeclaredRefusal) unserved.delete(name);
        if (!mayBeLapse) recovered.add(`${at} ${name}`);
        if (recovered.has(`${at} ${name}`)) lapsed.delete(`${at} ${name}`);
        else if (patience.needsEveryNode && requests.hasServed(at, name)) lapsed.add(`${at} ${name}`);
        if (meaning !== 'failure') unanswered.delete(`${at} ${name}`);
        if (meaning !== 'unclear' && meaning !== 'failure') unproven.delete(at);
        if (meaning === 'answer' || isOwnErrorCode(completion?.errorCode)) refusing.delete(at);
        if (completion?.kind === 'ok' && !mayBeLapse && isUpdate({ do: name }, operations[name]!.readOnly))
          accepting.add(at);
      }
    }
  }
  return hasRecovered();
}

const MAX_PROBED_KEYS = 16;

/** Updates each key that may be stuck, at one node after the other, until that works or the patience is spent. */
function* probeKeys(
  patience: Patience,
  requests: RequestGenerator,
  { nodes, clients, now, interpretProbe }: CalmPorts,
): CalmSteps {
  const clientNames = [...clients.keys()];
  const byConflicts = requests.listTroubledKeys().sort((a, b) => a.conflicts - b.conflicts);
  let pending = byConflicts.slice(-MAX_PROBED_KEYS);
  let deadline = Infinity;
  for (let round = 0, isLast = false; pending.length > 0 && !isLast; round++) {
    if (round > 0) yield { pause: Math.max(0, Math.min(patience.firstPause * 2 ** round, deadline - now())) };
    isLast = now() >= deadline && round + 1 >= MIN_FAILURES_OF_KIND;
    const stuck: TroubledKey[] = [];
    for (const troubled of pending) {
      const { name, key } = troubled;
      let isStuck = false;
      for (const at of nodes) {
        // Only one client may write some keys.
        const request = clientNames
          .values()
          .map((client, i) => ({ client, request: requests.generateFor(client, i, { at, name }, key) }))
          .find((one) => one.request.name === name && requests.isProbeOf(one.request, key));
        const completion = request && (yield request);
        if (completion === undefined) break;
        const isBlocked =
          !interpretProbe?.(request!.request, completion).isDeclaredRefusal &&
          (requests.isConflict(request!.request, completion) || isTurnedAwayCode(completion.errorCode));
        // A node may refuse for lack of funds before it looks at its locks.
        const isRefused = completion.result.result === 'refused';
        isStuck = isBlocked || (isRefused && (isStuck || round > 0));
        if (!isStuck) break;
      }
      if (isStuck) stuck.push(troubled);
    }
    pending = stuck;
    deadline = Math.min(deadline, now() + patience.total);
  }
  return undefined;
}
