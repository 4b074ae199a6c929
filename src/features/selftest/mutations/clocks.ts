import type { EditableEvent } from '../editable-event.js';
import { consumedBetween, type HistoryIndex } from '../history-index.js';
import type { HistoryMutationName } from './catalog.js';
import { bodyEditSites, type FindMutationSites, mutationSiteAt } from './sites.js';

/** Mutations of Lamport clocks and vector clocks. */
export const CLOCK_MUTATIONS = {
  'clock-stands-still': (index) =>
    clockSteps(index, 'clock')
      .filter(({ event }) => event.k === 'send' || index.spec.lamportClock?.ticks.includes(event.k))
      .map(({ event, before }) =>
        mutationSiteAt(
          event.id,
          (editor) => editor.setBody(event.id, { clock: before.clock }),
          index.spec.lamportClock?.broadcast !== 'own-ticks' && isBroadcast(before, event),
        ),
      ),

  'clock-not-merged': (index) =>
    clockSteps(index, 'clock')
      // Skip requests: their clock determines their queue position, so changing it would have other effects.
      .filter(({ event }) => event.k !== index.spec.mutualExclusion?.request)
      .flatMap(({ event, before }) => {
        const clock = before.clock! + 1;
        const missed = consumedBetween(index, before, event).find((message) => Number(message.clock) >= clock);
        if (missed === undefined) return [];
        return [mutationSiteAt(event.id, (editor) => editor.setBody(event.id, { clock }))];
      }),

  'clock-left-out': (index) =>
    bodyEditSites(
      clockSteps(index, 'clock').map(({ event }) => event),
      () => ({ clock: undefined }),
    ),

  'own-part-stands-still': (index) =>
    clockSteps(index, 'vclock').flatMap(({ event, position, all }) => {
      const before = all.slice(0, position).findLast(({ k }) => k === 'send');
      if (event.k !== 'send' || before === undefined) return [];
      const node = event.node!;
      const old = vectorOf(event)[node];
      const own = vectorOf(before)[node];
      return [
        mutationSiteAt(
          event.id,
          (editor) => {
            // Nodes that merged the original value must now carry the lower one.
            for (const { id, body } of index.events.slice(event.id))
              if ((id === event.id || index.events[id].node !== node) && (body.vclock as Vector)?.[node] === old)
                editor.setBody(id, { vclock: { ...(body.vclock as Vector), [node]: own } });
          },
          all[position - 1] === before && isBroadcast(before, event),
        ),
      ];
    }),

  'vector-not-merged': (index) =>
    clockSteps(index, 'vclock').flatMap(({ event, before }) => {
      const current = vectorOf(event);
      const previous = vectorOf(before);
      const other = Object.keys(current).find((node) => node !== event.node && current[node] > (previous[node] ?? 0));
      if (event.v !== 'node' || other === undefined) return [];
      const { [other]: _, ...rest } = current;
      const vclock = previous[other] === undefined ? rest : { ...rest, [other]: previous[other] };
      return [mutationSiteAt(event.id, (editor) => editor.setBody(event.id, { vclock }))];
    }),

  'vector-ahead': (index) =>
    bodyEditSites(localEventsWithVector(index), (event) => {
      const other = index.header.nodes.find((node) => node !== event.node)!;
      return { vclock: { ...vectorOf(event), [other]: (vectorOf(event)[other] ?? 0) + 1 } };
    }),

  'vector-left-out': (index) => bodyEditSites(localEventsWithVector(index), () => ({ vclock: undefined })),
  'vector-misshapen': (index) =>
    bodyEditSites(localEventsWithVector(index), (event) => ({ vclock: Object.values(vectorOf(event)) })),
} satisfies Partial<Record<HistoryMutationName, FindMutationSites>>;

type Vector = Record<string, number>;

const vectorOf = ({ body }: EditableEvent) => body.vclock as Vector;

interface Step {
  event: EditableEvent;
  /** The process's previous event with the same kind of clock. */
  before: EditableEvent;
  /** All such events of the process. `event` is at `position`. */
  all: readonly EditableEvent[];
  position: number;
}

/** Pairs each node event that carries the given kind of clock with the previous one from the same process. */
function clockSteps({ events, history }: HistoryIndex, clock: 'clock' | 'vclock'): Step[] {
  return history.processes.flatMap(({ role }, process) => {
    if (role !== 'node') return [];
    const all = events.filter((event) => event.process === process && event.body[clock] !== undefined);
    return all.slice(1).map((event, k) => ({ event, before: all[k], all, position: k + 1 }));
  });
}

/** Returns local events with a vector clock. No other node merges these clocks, so they can be edited in isolation. */
function localEventsWithVector(index: HistoryIndex): EditableEvent[] {
  return clockSteps(index, 'vclock').flatMap(({ event }) => (event.v === 'node' ? [event] : []));
}

/** Whether two consecutive events look like one broadcast: sends of the same type to different recipients. */
function isBroadcast(before: EditableEvent, event: EditableEvent): boolean {
  return before.k === 'send' && before.type === event.type && before.to !== event.to;
}
