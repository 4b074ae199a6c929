/**
 * Waits until a system serves requests. A node replies to `init` long before that if it must elect a leader or load its data.
 *
 * Each node has a probe client, which sends it each operation in rounds. The system serves once some node has answered an update,
 * and some node a read. A node that still turns requests away may be a follower, or only slower than the others. It gets as much
 * time again as they took.
 */

import type { ReplyClass } from '../../../checkers/evidence/calls/classify-reply.js';
import { probeClientOf } from '../../history/event.js';
import type { ScenarioWorkload } from '../../scenario/scenario.js';
import { splitMix } from '../../system/clients/mix.js';
import type { DriverContext } from './driver.js';
import type { RequestGenerator } from './requests.js';

export type ServicePorts = Pick<
  DriverContext,
  'nodes' | 'operations' | 'probeClients' | 'classify' | 'now' | 'schedule' | 'isRealTime'
>;

export interface ServiceWait {
  mix: ScenarioWorkload['mix'];
  /** Reads leave the state as it is. Without any in the mix, nothing is awaited. */
  onlyReads?: boolean;
  /** Probes one node after the other, so that no requests overlap. */
  isInTurn?: boolean;
  /** How long to wait at most, in ns. */
  patience: number;
}

/** In ns. The timeout doubles with each round, because a node may drop a request while it starts, or take long to answer it. */
const FIRST_TIMEOUT = 5e9;
const MIN_PAUSE = 100e6;

const isUnavailable = (found: ReplyClass) => found.class === 'redirected' || found.cause === 'unavailable';

/** `done` gets the last error if every request was turned away until the patience was spent. Silence is left to the checks. */
export function awaitService(
  { mix, onlyReads, isInTurn, patience }: ServiceWait,
  requests: RequestGenerator,
  ports: ServicePorts,
  done: (refusal?: string) => void,
): void {
  const { nodes, operations, now, schedule } = ports;
  const { updates, reads } = splitMix(mix, operations);
  const names = [...(onlyReads ? [] : updates), ...reads].filter((name) => operations[name].feature === undefined);
  const start = now();
  const servingReads = new Set<string>();
  const servingUpdates = new Set<string>();
  let isAlwaysTurnedAway = true;
  let lastError = '';
  let servedAfter: number | undefined;

  const serversOf = (name: string) => (reads.includes(name) ? servingReads : servingUpdates);
  const isServed = () => names.every((name) => serversOf(name).size > 0);
  /** A node that takes no updates may then be the one that serves reads. */
  const lacksOnlyReads = () => servingUpdates.size > 0 && !isServed();
  const listSlowNodes = () => nodes.filter((node) => !servingReads.has(node) && !servingUpdates.has(node));

  function isAnswer(found: ReplyClass): boolean {
    // An error code of the system's own may mean "starting", but not once something else has worked.
    const mayBeStarting = found.cause === 'own' && !onlyReads && servingReads.size + servingUpdates.size === 0;
    return !isUnavailable(found) && found.cause !== 'timeout' && !mayBeStarting;
  }

  function probe(at: string, index: number, timeout: number, then: () => void): void {
    const name = names[index];
    if (name === undefined) return then();
    const client = probeClientOf(at);
    const request = requests.generateFor(client, nodes.indexOf(at), { at, name });
    ports.probeClients.get(client)!.perform({ ...request, timeout }, (completion) => {
      const found: ReplyClass =
        completion === undefined || completion.timedOut
          ? { class: 'unknown', cause: 'timeout' }
          : ports.classify(request.name, completion);
      if (isAnswer(found)) serversOf(name).add(at);
      lastError = `"${request.name}" at ${at} ended with ${completion?.why}`;
      isAlwaysTurnedAway &&= isUnavailable(found);
      // Once a request may have taken effect, the others follow, because they may release what it holds.
      const isIdle = index === 0 && isUnavailable(found) && !lacksOnlyReads();
      schedule(now(), () => (isIdle ? then() : probe(at, index + 1, timeout, then)));
    });
  }

  function runRound(round: number): void {
    const targets = isServed() ? listSlowNodes() : nodes;
    const timeout = Math.max(FIRST_TIMEOUT, Math.min(FIRST_TIMEOUT * 2 ** round, start + patience - now()));
    const probeInTurn = (i: number): void =>
      i < targets.length ? probe(targets[i], 0, timeout, () => probeInTurn(i + 1)) : endRound(round);
    let open = targets.length;
    if (isInTurn) probeInTurn(0);
    else for (const at of targets) probe(at, 0, timeout, () => --open === 0 && endRound(round));
  }

  function endRound(round: number): void {
    const elapsed = now() - start;
    if (isServed()) servedAfter ??= round === 0 ? 0 : elapsed;
    // If several nodes take updates, the others are hardly followers, and a simulated wait is cheap.
    const awaitsAll = servedAfter === undefined || (servingUpdates.size > 1 && !ports.isRealTime);
    const limit = awaitsAll ? patience : Math.min(patience, 2 * servedAfter!);
    if (elapsed >= limit || (isServed() && listSlowNodes().length === 0))
      return done(isAlwaysTurnedAway ? lastError : undefined);
    const pause = Math.min(Math.max(MIN_PAUSE, Math.round(elapsed / 2)), limit - elapsed);
    schedule(now() + pause, () => runRound(round + 1));
  }

  if (names.length === 0) done();
  else runRound(0);
}
