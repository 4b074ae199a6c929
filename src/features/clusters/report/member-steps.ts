import type { Violation } from '../../../../checkers/base/verdict.js';
import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import { describeExitCause } from '../../../../checkers/more/protocol/exit-summary.js';
import type { History } from '../../../history/history.js';
import { describeLostReply, readLostReply } from '../../../history/lost-replies.js';
import {
  type MemberDiskCall,
  type MemberLoss,
  readMemberDiskError,
  readMemberLoss,
} from '../../../history/member-losses.js';
import { readTrafficRoutes } from '../../../history/traffic-events.js';
import { escapeTerminal } from '../../../report/escape.js';
import { labelOperatorStep } from '../../../report/explanation/fault-label.js';
import { type ExplanationStep, RELEVANCE } from '../../../report/explanation/step.js';
import { formatElapsed } from '../../../report/format.js';
import { witnessRowsOf } from '../../../report/violations.js';
import { truncateText } from '../../../support/text/format-text.js';
import { pluralize } from '../../../support/text/pluralize.js';

type MemberFact = Required<Pick<ExplanationStep, 'events' | 'time' | 'subject' | 'text'>> & {
  /** Lost data can cause a violation long afterwards, so the nearest such fact comes before all others of its kind. */
  losesData?: boolean;
};

/** The fault's own line may be left out for lack of room. */
const LOSS_CAUSES = {
  crash: 'crashes',
  'power-loss': 'loses power',
  'disk-error': 'exits after a disk error',
  stop: 'stops',
};
const MAX_FACTS_OF_A_KIND = 3;
/** A replacement has this many, with one error and one exit. */
const MAX_OPERATOR_STEPS = 5;
const MAX_TORN_FILES = 2;
const MAX_CHANGED_KEYS = 3;
/** A member may report its state only after the step that changed it. */
const CHANGE_WINDOW_NS = 100e6;
/** A program that mistakes a part for a message does so at once. */
const SPLIT_WINDOW_NS = 10e6;
const MAX_TEXT_LENGTH = 320;
const MAX_PATH_LENGTH = 28;

/** Shows what happened to the disks, connections and reported state of members, near the evidence and not after it. */
export function selectMemberSteps(history: History, violation: Violation): ExplanationStep[] {
  const moments = Array.from(witnessRowsOf(violation), (row) => history.time[row]!);
  const end = moments.reduce((max, time) => Math.max(max, time), -Infinity);
  const distanceOf = ({ time }: MemberFact) =>
    moments.reduce((min, moment) => Math.min(min, Math.abs(moment - time)), Infinity);
  const rankFacts = (facts: MemberFact[]): MemberFact[] => {
    const nearest = facts.filter(({ time }) => time <= end).sort((a, b) => distanceOf(a) - distanceOf(b));
    const first = nearest.find(({ losesData }) => losesData);
    return first === undefined ? nearest : [first, ...nearest.filter((fact) => fact !== first)];
  };
  const select = (facts: MemberFact[], relevance: number, max = MAX_FACTS_OF_A_KIND): ExplanationStep[] =>
    rankFacts(facts)
      .slice(0, max)
      .map(({ losesData: _, ...fact }, rank) => ({
        ...fact,
        kind: 'event',
        text: truncateText(escapeTerminal(fact.text), MAX_TEXT_LENGTH),
        context: [],
        warnings: [],
        proves: [],
        relevance: relevance / (1 + rank / MAX_FACTS_OF_A_KIND),
      }));
  return [
    ...select([...listSupervisedExits(history), ...listLosses(history)], RELEVANCE.memberLoss),
    ...select(listDiskErrors(history), RELEVANCE.memberLoss),
    ...select(listLostReplies(history), RELEVANCE.fault),
    ...select(listOperatorSteps(history), RELEVANCE.fault, MAX_OPERATOR_STEPS).sort(
      (a, b) => a.events[0]! - b.events[0]!,
    ),
    ...select(listStateChanges(history, violation), RELEVANCE.memberState),
    ...select(listHeldData(history, end), RELEVANCE.heldData),
    ...select(
      listSplitData(history).filter((fact) => distanceOf(fact) <= SPLIT_WINDOW_NS),
      RELEVANCE.splitData,
    ),
  ];
}

/** Says how a member's other `monotonic` values, such as its term, changed around each of its reports in the evidence. */
function listStateChanges(history: History, violation: Violation): MemberFact[] {
  const rows = rowsOfKind(history, 'run', 'member-event');
  const cited = [...witnessRowsOf(violation)].filter((row) => rows.includes(row));
  return cited.slice(-MAX_FACTS_OF_A_KIND).flatMap((citedRow) => {
    const { member, life, event: citedEvent } = history.body(citedRow);
    const time = history.time[citedRow]!;
    const before = new Map<string, string>();
    const after = new Map<string, string>();
    for (const row of rows.filter((one) => history.time[one]! <= time + CHANGE_WINDOW_NS)) {
      const body = history.body(row);
      const { kind, key, value } = Object(body.event);
      if (body.member !== member || body.life !== life || kind !== 'monotonic' || key === Object(citedEvent).key)
        continue;
      (history.time[row]! < time - CHANGE_WINDOW_NS ? before : after).set(String(key), JSON.stringify(value));
    }
    const changes = [...after]
      .filter(([key, value]) => before.has(key) && before.get(key) !== value)
      .slice(0, MAX_CHANGED_KEYS)
      .map(([key, value]) => `${key} from ${before.get(key)} to ${value}`);
    const text = `changes ${changes.join(', ')} at about this time`;
    return changes.length === 0 ? [] : { events: [], time, subject: String(member), text };
  });
}

function listSupervisedExits(history: History): MemberFact[] {
  return Array.from(rowsOfKind(history, 'run', 'member-restart'), (row) => ({
    events: [row],
    time: history.time[row]!,
    subject: String(history.body(row).member),
    text: `exits, and is restarted (${describeExitCause(history.why(row))})`,
  }));
}

function listLosses(history: History): MemberFact[] {
  return [...rowsOfKind(history, 'run', 'member-loss')].flatMap((row) => {
    const { member, cause, calls, dropped, peers } = readMemberLoss(history, row);
    const losesData = dropped.length > 0;
    const torn = dropped.filter(({ kept, zeros }) => kept || zeros);
    const parts = [
      `${LOSS_CAUSES[cause]}${torn.length > 0 ? ' and some unsynced writes' : losesData ? ' and its unsynced writes' : ''}`,
      ...torn.slice(0, MAX_TORN_FILES).map(formatTornFile),
      calls.length > 0 && `last disk calls: ${calls.map(formatDiskCall).join(', ')}`,
      peers.length > 0 && `its connections to ${peers.join(', ')} ${cause === 'power-loss' ? 'go silent' : 'close'}`,
    ].filter(Boolean);
    return parts.length === 1 && cause !== 'disk-error' && !losesData
      ? []
      : { events: [row], time: history.time[row]!, subject: member, text: parts.join('; '), losesData };
  });
}

function formatTornFile({ file, bytes, kept, zeros }: MemberLoss['dropped'][number]): string {
  const effects = [
    kept && `keeps ${pluralize(kept, 'byte')} of that or a later write`,
    zeros && `has zeros in place of ${pluralize(zeros, 'appended byte')}`,
  ];
  return `${shortenPath(file)} loses ${pluralize(bytes, 'byte')}, but ${effects.filter(Boolean).join(' and ')}`;
}

function listDiskErrors(history: History): MemberFact[] {
  return Array.from(rowsOfKind(history, 'run', 'member-disk-error'), (row) => {
    const { member, fault, file, bytes } = readMemberDiskError(history, row);
    const effect = bytes > 0 ? `, which leaves ${pluralize(bytes, 'byte')} only in the page cache` : '';
    const text =
      fault === 'disk-full' ? 'finds its disk full (ENOSPC)' : `fails to sync ${shortenPath(file)} (EIO)${effect}`;
    return { events: [row], time: history.time[row]!, subject: member, text, losesData: bytes > 0 };
  });
}

function listLostReplies(history: History): MemberFact[] {
  return Array.from(rowsOfKind(history, 'run', 'lost-reply'), (row) => ({
    events: [row],
    time: history.time[row]!,
    subject: 'fault',
    text: describeLostReply(readLostReply(history, row)),
  }));
}

function listOperatorSteps(history: History): MemberFact[] {
  return Array.from(rowsOfKind(history, 'run', 'operator'), (row) => ({
    events: [row],
    time: history.time[row]!,
    subject: 'fault',
    text: labelOperatorStep(history, row),
    losesData: history.body(row).step === 'wipe',
  }));
}

function formatDiskCall({ call, file = '', from, bytes }: MemberDiskCall): string {
  if (call === 'nospace') return 'a call that found the disk full';
  const paths = (from ? [from, file] : [file]).map(shortenPath).join(' to ');
  return `${call === 'failed' ? 'failed sync' : call} ${paths}${bytes ? ` (${pluralize(bytes, 'byte')})` : ''}`;
}

/** The end of a path tells files apart. */
function shortenPath(path: string): string {
  return path.length > MAX_PATH_LENGTH ? `…${path.slice(1 - MAX_PATH_LENGTH)}` : path;
}

/** Data that was still held at `end` is shown when it was stopped, and other data when it arrived. */
function listHeldData(history: History, end: number): MemberFact[] {
  return [...rowsOfKind(history, 'run', 'traffic')]
    .flatMap((row) => readTrafficRoutes(history, row))
    .flatMap(({ from, to, held }) => {
      if (!held || typeof from !== 'string' || typeof to !== 'string') return [];
      const { bytes, since, until } = held;
      if (![bytes, since, until].every(Number.isFinite)) return [];
      const size = pluralize(bytes, 'byte');
      const length = formatElapsed(until - since);
      // The `traffic` event comes up to a second later, so its number would be out of order.
      const route = { events: [], subject: `${from} → ${to}` };
      return until <= end
        ? { ...route, time: until, text: `arrival of ${size} that a partition held for up to ${length}` }
        : { ...route, time: since, text: `a partition holds ${size} during the next ${length}` };
    });
}

function listSplitData(history: History): MemberFact[] {
  return [...rowsOfKind(history, 'run', 'traffic')]
    .flatMap((row) => readTrafficRoutes(history, row))
    .flatMap(({ from, to, splits }) => {
      if (!Array.isArray(splits) || typeof from !== 'string' || typeof to !== 'string') return [];
      return splits.map(Object).flatMap(({ time, first, bytes }) => {
        if (![time, first, bytes].every(Number.isFinite)) return [];
        const text = `split: only the first ${first} of ${bytes} bytes arrive, and the rest follows`;
        return { events: [], time, subject: `${from} → ${to}`, text };
      });
    });
}
