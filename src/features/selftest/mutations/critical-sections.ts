import type { EditableEvent } from '../editable-event.js';
import type { HistoryEditor } from '../history-editor.js';
import { consumedBetween, eventsOfKind, type HistoryIndex } from '../history-index.js';
import type { HistoryMutationName } from './catalog.js';
import { type FindMutationSites, mutationSiteAt } from './sites.js';

/** Mutations of a mutual exclusion protocol. */
export const CRITICAL_SECTION_MUTATIONS = {
  'enter-overlaps': (index) =>
    adjacentSections(index)
      .filter(([{ left }, { entered }]) => {
        const isNext = ({ process, k }: EditableEvent) =>
          process === left.process && k === index.spec.mutualExclusion?.request;
        return !index.events.slice(left.id, entered.id).some(isNext);
      })
      .map(([{ left }, { entered }]) => mutationSiteAt(left.id, (editor) => editor.move(left.id, entered.id))),

  'enter-unreleased': (index) =>
    adjacentSections(index).flatMap(([{ node, left }, second]) => {
      const { entered } = second;
      const isRelease = (event: EditableEvent) =>
        event.type === messages(index)?.release && event.node === node && event.to === second.node;
      const release = index.events.slice(left.id, entered.id).find(isRelease);
      const delivery = index.firstDeliveries.get(release?.id ?? -1);
      if (delivery === undefined || delivery.id > entered.id) return [];
      return [
        mutationSiteAt(
          entered.id,
          (editor) => editor.move(delivery.id, entered.id),
          mayKnow(index, left, entered, delivery.id),
        ),
      ];
    }),

  'enter-unanswered': (index) =>
    sectionsOf(index).flatMap(({ node, requested, entered }) =>
      index.header.nodes
        .filter((other) => other !== node)
        .flatMap((other) => {
          const consumed = consumedBetween(index, requested, entered).filter((message) => message.node === other);
          const isReply = ({ type, ref }: EditableEvent) =>
            type === messages(index)?.reply && index.events[ref]?.id > requested.id;
          const reply = consumed.find(isReply);
          if (reply === undefined) return [];
          const isLater = ({ clock = -1 }: EditableEvent) =>
            clock > requested.clock! || (clock === requested.clock && other > node);
          const isUndetectable = consumed.some((message) => message !== reply && isLater(message));
          const apply = (editor: HistoryEditor) => editor.drop(reply.id);
          return [mutationSiteAt(entered.id, apply, isUndetectable)];
        }),
    ),

  'enter-unasked': (index) =>
    sectionsOf(index).map(({ requested }) => mutationSiteAt(requested.id, (editor) => editor.drop(requested.id))),

  'enter-out-of-turn': (index) =>
    adjacentSections(index)
      .filter(([first, second]) => {
        const isWaiting = second.requested.id < first.entered.id;
        return isWaiting && !mayKnow(index, first.requested, second.requested, -1);
      })
      .map(([first, second]) =>
        mutationSiteAt(
          first.requested.id,
          (editor) => editor.setBody(first.requested.id, { clock: second.requested.clock! + 1 }),
          !mayKnow(index, first.entered, second.entered, -1),
        ),
      ),

  'leave-forgotten': (index) =>
    sectionsOf(index).map(({ left }, _, all) =>
      mutationSiteAt(left.id, (editor) => editor.drop(left.id), all.at(-1)!.entered.id < left.id),
    ),

  'work-outside': (index) => {
    const { messages: guardedMessages = [], events: guardedEvents = [] } = index.spec.mutualExclusion?.guards ?? {
      messages: [],
      events: [],
    };
    const isGuarded = ({ type = '', v, k }: EditableEvent) =>
      v === 'node' ? guardedEvents.includes(k) : guardedMessages.includes(type);
    return sectionsOf(index).flatMap(({ entered, left }) => {
      const inside = index.events.slice(entered.id, left.id).filter(({ process }) => process === left.process);
      const work = inside.findLast(isGuarded);
      if (work === undefined || Number(index.firstDeliveries.get(work.id)?.id) < left.id) return [];
      return [mutationSiteAt(work.id, (editor) => editor.move(work.id, left.id))];
    });
  },

  'request-ungranted': (index) => {
    const settled = index.events.findLast(({ v, k }) => v === 'run' && k === 'settled');
    if (settled === undefined) return [];
    const last = new Map(sectionsOf(index).map(({ node, requested }) => [node, requested]));
    return [...last.values()].map((request) =>
      mutationSiteAt(settled.id, (editor) => {
        const { tx: _, ...fields } = request.body;
        const body = { ...fields, request: Number(fields.request) + 1 };
        editor.add(request, { body }, settled.id - 1);
      }),
    );
  },
} satisfies Partial<Record<HistoryMutationName, FindMutationSites>>;

const messages = ({ spec }: HistoryIndex) => spec.mutualExclusion?.messages;

interface Section {
  node: string;
  requested: EditableEvent;
  entered: EditableEvent;
  left: EditableEvent;
}

/** Returns the completed critical sections, in order of entry. */
function sectionsOf(index: HistoryIndex): Section[] {
  const { mutualExclusion: spec } = index.spec;
  if (spec === undefined) return [];
  const requests = eventsOfKind(index, 'node', spec.request);
  const leaves = eventsOfKind(index, 'node', spec.leave);
  return eventsOfKind(index, 'node', spec.enter).flatMap((entered) => {
    const isSame = ({ process, body }: EditableEvent) =>
      process === entered.process && body.request === entered.body.request;
    const requested = requests.find(isSame);
    const left = leaves.find(isSame);
    return requested === undefined || left === undefined ? [] : [{ node: entered.node!, requested, entered, left }];
  });
}

/** Returns pairs of consecutive sections that belong to different nodes. */
function adjacentSections(index: HistoryIndex): [first: Section, second: Section][] {
  const sections = sectionsOf(index);
  return sections
    .slice(1)
    .map((second, position) => [sections[position], second] as [Section, Section])
    .filter(([first, second]) => first.node !== second.node && first.left.id < second.entered.id);
}

/**
 * Whether a chain of consumed messages leads from the event `from` to the event `to` without using the delivery
 * `except`.
 */
function mayKnow({ events, history }: HistoryIndex, from: EditableEvent, to: EditableEvent, except: number): boolean {
  /** For each process reached so far: the event from which it depends on `from`. */
  const knows = new Map([[from.process, from.id]]);
  const waiting: EditableEvent[] = [];
  for (const event of events.slice(from.id + 1, to.id + 1)) {
    const { id, k, process, seen, ref } = event;
    if (k === 'deliver' && id !== except && ref > (knows.get(events[ref].process) ?? ref)) waiting.push(event);
    const isConsumed = (one: EditableEvent) => one.process === process && history.seq[one.id] <= seen;
    if (seen >= 0 && !knows.has(process) && waiting.some(isConsumed)) knows.set(process, id - 1);
  }
  return knows.has(to.process);
}
