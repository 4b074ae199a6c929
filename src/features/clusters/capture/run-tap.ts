import { join } from 'node:path';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { CapturedTraffic } from '../../../history/exchange.js';
import type { History } from '../../../history/history.js';
import { maskDocument, rememberHistorySecrets } from '../../../history/output-masking.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { hasUnplannedSteps } from '../../../scenario/section.js';
import { replaceFile } from '../../../support/files/replace-file.js';
import { isWirePattern, listFaultPatterns, type MessagePattern } from '../../../system/faults/fault.js';
import { membersOf } from '../members/section.js';
import { serializeTraffic, TRAFFIC_FILE } from '../traffic/traffic-file.js';

/** Whether the members' connections must be decoded during the run. A live run may get any step later. */
export function needsDecodedTraffic(scenario: Scenario): boolean {
  if (scenario.definition?.spec.delivery?.subjects !== undefined || tracksBackgroundWork(scenario)) return true;
  return mayLoseRequests(scenario) || listWirePatterns(scenario).length > 0;
}

/** Trials and live runs add their faults later. */
export function mayLoseRequests(scenario: Scenario): boolean {
  if (scenario.faults.some(({ fault }) => fault === 'lose-request')) return true;
  return hasUnplannedSteps(scenario);
}

/** A cluster without further groups has neither workers nor a broker, so it is spared the decoding. */
export function tracksBackgroundWork(scenario: Scenario): boolean {
  return Object.keys(membersOf(scenario)?.members.groups ?? {}).length > 0;
}

/** Returns the patterns of a scenario's faults and steps that name decoded requests. */
export function listWirePatterns({ faults, steps = [] }: Pick<Scenario, 'faults' | 'steps'>): MessagePattern[] {
  const awaited = steps.map((step) =>
    'until' in step && typeof step.until === 'object' && 'pattern' in step.until ? step.until.pattern : undefined,
  );
  return [...faults.flatMap(listFaultPatterns), ...awaited].filter(isWirePattern) as MessagePattern[];
}

/** Saves the traffic in a run's folder, if there was any. A later process cannot mask a cookie in a path, so that is done here. */
export function writeTraffic(folder: string, traffic: CapturedTraffic, history: History): void {
  if (traffic.exchanges.length === 0) return;
  rememberHistorySecrets(history);
  const path = join(folder, TRAFFIC_FILE);
  // A weak password may equal the name of a member.
  const exchanges = traffic.exchanges.map((one) => ({ ...maskDocument(one), from: one.from, to: one.to }));
  replaceFile(path, serializeTraffic({ ...traffic, exchanges }));
}

/** Between the requests of trials, the adapter dumps and restores the stores. That traffic has whole rows, and explains nothing. */
export function omitStateTraffic(traffic: CapturedTraffic, { kinds, kind, time, length }: History): CapturedTraffic {
  let row = 0;
  let openRequests = 0;
  const exchanges = traffic.exchanges.filter(({ from, to, start }) => {
    for (; row < length && time[row] <= start; row++) {
      const { v, k } = kinds[kind[row]];
      if (v === 'client') openRequests += k === 'invoke' ? 1 : -Number(['ok', 'fail', 'info'].includes(k));
    }
    return openRequests > 0 || ![from, to].includes(ADAPTER_NAME);
  });
  return { ...traffic, exchanges };
}
