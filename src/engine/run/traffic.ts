import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { revisionOf } from '../../history/revisions.js';
import type { CapturedTraffic } from '../../history/traffic/exchange.js';
import { serializeTraffic, TRAFFIC_FILE } from '../../history/traffic/traffic-file.js';
import { isWirePattern, listFaultPatterns, type MessagePattern } from '../../runtime/faults/fault.js';
import { createTrafficCapture, type TrafficCapture } from '../../runtime/network/capture/traffic-capture.js';
import { withErrorPath } from '../../support/error-path.js';
import type { Scenario } from '../scenario/scenario.js';
import { hasSimulatedNetwork } from './native-nodes.js';

/** Returns undefined if there is nothing to capture. */
export function startTrafficCapture(scenario: Scenario): TrafficCapture | undefined {
  return hasSimulatedNetwork(scenario) ? createTrafficCapture() : undefined;
}

/** Whether the members' connections must be decoded during the run. A live run may get any step later. */
export function needsDecodedTraffic(scenario: Scenario): boolean {
  if (!hasSimulatedNetwork(scenario)) return false;
  if (scenario.definition?.spec.delivery?.subjects !== undefined || tracksBackgroundWork(scenario)) return true;
  return (scenario.live ?? scenario.trials) !== undefined || listWirePatterns(scenario).length > 0;
}

/** A cluster without further groups has neither workers nor a broker, so it is spared the decoding. */
export function tracksBackgroundWork(scenario: Scenario): boolean {
  return Object.keys(scenario.members?.members.groups ?? {}).length > 0 && revisionOf(scenario).awaitedWork;
}

/** Returns the patterns of a scenario's faults and steps that name decoded requests. */
export function listWirePatterns({ faults, steps = [] }: Scenario): MessagePattern[] {
  const awaited = steps.map((step) =>
    'until' in step && step.until !== 'settled' && 'pattern' in step.until ? step.until.pattern : undefined,
  );
  return [...faults.flatMap(listFaultPatterns), ...awaited].filter(isWirePattern) as MessagePattern[];
}

/** Saves the traffic in a run's folder, if there was any. */
export function writeTraffic(folder: string, traffic: CapturedTraffic): void {
  const path = join(folder, TRAFFIC_FILE);
  if (traffic.exchanges.length > 0) withErrorPath(path, () => writeFileSync(path, serializeTraffic(traffic)));
}
