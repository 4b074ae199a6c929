import { type InvariantKind, invariantRowsOf } from '../../../../checkers/evidence/replicas/invariant-events.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import type { BodyFields, EditableEvent } from '../editable-event.js';
import type { HistoryIndex } from '../history-index.js';
import type { HistoryMutationName } from './catalog.js';
import { type FindMutationSites, type MutationSite, mutationSiteAt } from './sites.js';

/** Mutations of the invariants that nodes report. */
export const INVARIANT_MUTATIONS = {
  'value-disputed': (index) =>
    successivePairs(reportsOf(index, 'agree'), ({ body }) => canonicalJson(body.key)).map(([earlier, later]) =>
      siteSetting(later, { value: [earlier.body.value] }),
    ),
  'value-decreased': (index) =>
    successivePairs(reportsOf(index, 'monotonic'), ({ process, body }) => canonicalJson([process, body.key])).flatMap(
      ([{ body }, later]) => {
        if (Number.isSafeInteger(body.value)) return [siteSetting(later, { value: Number(body.value) - 1 })];
        return Array.isArray(body.value) && body.value.length > 0 ? [siteSetting(later, { value: [] })] : [];
      },
    ),
  'assertion-failed': (index) => reportsOf(index, 'assert').map((event) => siteSetting(event, { ok: false })),
  'invariant-incomplete': (index) =>
    (['agree', 'monotonic', 'assert', 'reached'] as const)
      .flatMap((kind) => reportsOf(index, kind))
      .map((event) => siteSetting(event, { key: undefined, name: undefined })),
} satisfies Partial<Record<HistoryMutationName, FindMutationSites>>;

function reportsOf({ history, events }: HistoryIndex, kind: InvariantKind): EditableEvent[] {
  return Array.from(invariantRowsOf(history, kind), (row) => events[row]);
}

/** Pairs each event with the next one that has the same key. */
function successivePairs(events: readonly EditableEvent[], keyOf: (event: EditableEvent) => string): EditableEvent[][] {
  return [...Map.groupBy(events, keyOf).values()].flatMap((group) =>
    group.slice(1).map((later, i) => [group[i], later]),
  );
}

function siteSetting({ id }: EditableEvent, fields: BodyFields): MutationSite {
  return mutationSiteAt(id, (editor) => editor.setBody(id, fields));
}
