import { INVARIANT_KINDS } from '../../../src/history/event.js';
import { FAULT_KINDS, type FaultTarget, findFaultKind } from '../../../src/history/fault-kinds.js';
import type { History } from '../../../src/history/history.js';
import { MEMBER_MESSAGE_KINDS } from '../../../src/history/member-messages.js';
import { traitsOf } from '../../../src/history/traits.js';
import { groupByKey } from '../../../src/support/collections.js';
import { didYouMean } from '../../../src/support/did-you-mean.js';
import { rowsOfKind } from '../../analysis/event-index.js';
import { faultImpactOf, listTriggerEvents, type ScenarioFault, scenarioFaultsOf } from './faults.js';

/** A warning about faults. `groups` has each fault by itself, for a summary of many runs. */
export interface FaultWarning {
  text: string;
  groups?: Record<string, string>;
}

/** The outcome of a fault that touched nothing. A proxy's faults are reported by their options instead. */
const MISSES: Readonly<Partial<Record<FaultTarget, string>>> = {
  message: 'did not affect any message',
  disk: 'did not affect any write or sync',
  process: 'hit only adapters, and not the outside system',
};

/** The same in a cluster, by the kind of fault. */
const MEMBER_MISSES: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(FAULT_KINDS).flatMap(([kind, { memberMiss }]) =>
    memberMiss === undefined ? [] : [[kind, memberMiss]],
  ),
);

/** A run that ends after its first episode may leave dozens of faults unused. */
const MAX_NAMED_FAULTS = 5;

export function warnAboutFaults(history: History): FaultWarning[] {
  const faults = findUntouchedFaults(history);
  const never = faults.filter(({ hasFired }) => !hasFired);
  const { recordsFaultMisses } = traitsOf(history.header.spec);
  return [
    ...nameInOneWarning(never, 'never fired'),
    ...(never.length > 0 ? warnMisspelledTriggers(history) : []).map((text) => ({ text })),
    ...Object.entries(recordsFaultMisses ? { ...MISSES, ...MEMBER_MISSES } : MISSES).flatMap(([missed, outcome]) =>
      nameInOneWarning(
        faults.filter(
          ({ hasFired, kind, target }) =>
            hasFired && missed === (recordsFaultMisses && kind in MEMBER_MISSES ? kind : target),
        ),
        outcome,
      ),
    ),
    ...warnProxyMisses(history).map((text) => ({ text })),
  ];
}

/** Returns the faults that never fired and those that affected no message, each as `fault 2 (delay)`. */
export function findIneffectiveFaults(history: History): { never: string[]; idle: string[] } {
  const faults = findUntouchedFaults(history);
  return {
    never: faults.flatMap(({ name, hasFired }) => (hasFired ? [] : name)),
    idle: faults.flatMap(({ name, hasFired, target }) => (hasFired && target === 'message' ? name : [])),
  };
}

function findUntouchedFaults(history: History) {
  const planned = scenarioFaultsOf(history);
  return [...groupByKey(faultImpactOf(history).faults, ({ fault }) => fault)].flatMap(([fault, kinds]) => {
    if (fault > planned.length || kinds.some(({ touched }) => touched > 0)) return [];
    const [{ kind, fired }] = kinds;
    const begin = rowsOfKind(history, 'fault', 'begin').find((row) => history.seq[row] === fault);
    if (begin !== undefined && isOnProxy(history, begin)) return [];
    const target = findFaultKind(kind)?.target;
    return { name: formatFault(history, planned, fault, fired > 0), hasFired: fired > 0, kind, target };
  });
}

function formatFault(history: History, planned: readonly ScenarioFault[], fault: number, hasFired: boolean): string {
  const { kind, entry, step } = planned[fault - 1];
  const name = kind === 'nemesis' ? `${entry.nemesis} nemesis` : kind;
  if (step !== undefined) return `step ${step} (${name})`;
  const hasTwin = planned.filter((other) => other.kind === kind).length > 1;
  const lacksRole = !hasFired && rowsOfKind(history, 'fault', 'missed').some((row) => history.seq[row] === fault);
  return `fault ${fault} (${name}${hasTwin ? formatTrigger(entry) : ''}${lacksRole ? ' aimed at a role that no node reported' : ''})`;
}

type Trigger = { when?: Partial<Record<'message' | 'handling' | 'event' | 'packet' | 'prints' | 'from', unknown>> };

/** Distinguishes a fault from others of its kind, which may have fired. */
function formatTrigger({ when }: Trigger): string {
  const trigger = when?.message ?? when?.handling ?? when?.event ?? when?.packet ?? when?.prints;
  if (typeof trigger !== 'string') return '';
  return ` on ${trigger}${typeof when?.from === 'string' ? ` from ${when.from}` : ''}`;
}

function nameInOneWarning(faults: readonly { name: string }[], outcome: string): FaultWarning[] {
  if (faults.length === 0) return [];
  const names = faults.map(({ name }) => name);
  const groups = Object.fromEntries(names.map((name) => [`${name} ${outcome}`, `${name} ${outcome}`]));
  const more = names.length > MAX_NAMED_FAULTS ? ` and ${names.length - MAX_NAMED_FAULTS} more faults` : '';
  return [{ text: `${names.slice(0, MAX_NAMED_FAULTS).join(', ')}${more} of the scenario ${outcome}`, groups }];
}

/** A system with its own messages accepts any type in a trigger, so a typo shows only after the run. */
function warnMisspelledTriggers(history: History): string[] {
  const triggers = scenarioFaultsOf(history).flatMap(({ entry }: { entry: Trigger }) => [
    entry.when?.message,
    entry.when?.handling,
  ]);
  const known = [...Object.keys(history.header.spec.events), ...INVARIANT_KINDS, ...MEMBER_MESSAGE_KINDS];
  const ofEvents = listTriggerEvents(history).flatMap((kind) => {
    if (known.includes(kind) || history.kindOf('node', kind) >= 0) return [];
    const similar = didYouMean(kind, known);
    return similar === undefined
      ? []
      : `the system has no event "${kind}", but has "${similar}". Check the fault's spelling`;
  });
  const ofMessages = [...new Set(triggers)].flatMap((type) => {
    if (typeof type !== 'string' || history.typeOf(type) >= 0 || history.header.spec.messages?.[type] !== undefined)
      return [];
    const similar = didYouMean(type, history.types);
    return similar === undefined
      ? []
      : [`no "${type}" message was sent, but "${similar}" was. Check the fault's spelling`];
  });
  return [...ofMessages, ...ofEvents];
}

/** `row` is an event of the fault. One that can also act on machines has a `name` only if it acts on a proxy. */
function isOnProxy(history: History, row: number): boolean {
  const { name, options } = history.body(row);
  const target = findFaultKind(name)?.target;
  return target === 'proxy' || (target === 'machine' && Object(options).name !== undefined);
}

/** Instances with the same options are counted together. */
function warnProxyMisses(history: History): string[] {
  const labelsOf = (kind: string) =>
    [...rowsOfKind(history, 'fault', kind)].flatMap((row) => {
      const { name, options } = history.body(row) as { name?: string; options?: { name?: unknown; after?: unknown } };
      const after = options?.after === undefined ? '' : `, after: ${options.after}`;
      return isOnProxy(history, row) ? [`${name}: ${options?.name}${after}`] : [];
    });
  const missed = labelsOf('missed');
  if (missed.length === 0) return [];
  const begun = labelsOf('begin');
  return [...new Set(missed)].map((label) => {
    const [misses, begins] = [missed, begun].map((labels) => labels.filter((one) => one === label).length);
    return `the fault "${label}" did not affect any connection${misses < begins ? ` ${misses} of ${begins} times` : ''}`;
  });
}
