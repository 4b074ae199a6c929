import type { BodyFields, EditableEvent } from '../editable-event.js';
import { completionsWithResult, eventsOfKind, type HistoryIndex } from '../history-index.js';
import type { HistoryMutationName } from './catalog.js';
import { editReply, type FindMutationSites, type MutationSite, mutationSiteAt } from './sites.js';

/** Mutations of the values that transactions read and the versions that they overwrite. */
export const TRANSACTION_MUTATIONS = {
  'update-lost': (index) => {
    const legsOf = ({ body }: EditableEvent) => (Array.isArray(body.legs) ? (body.legs as BodyFields[]) : []);
    const installed = new Set(
      completionsWithResult(index, 'applied').flatMap((event) =>
        legsOf(event).map((leg) => `${leg.account} ${leg.version}`),
      ),
    );
    return completionsWithResult(index, 'applied').flatMap((event) => {
      const position = legsOf(event).findIndex(({ account, previous }) => installed.has(`${account} ${previous}`));
      if (position < 0) return [];
      const leg = legsOf(event)[position];
      const legs = legsOf(event).with(position, { ...leg, previous: Number(leg.previous) - 1 });
      return [mutationSiteAt(event.id, (editor) => editReply(index, editor, event.id, () => ({ legs })))];
    });
  },

  'version-invented': (index) => {
    const isDefinite = (end: number) => index.events[end].k !== 'info';
    const isUndetectable = [...index.transfers.values()].some(
      ({ invokes, ends }) => ends.filter(isDefinite).length < invokes.length,
    );
    return completionsWithResult(index, 'read')
      .filter(({ body }) => typeof body.version === 'number')
      .map(({ id }) => {
        const version = 1000 + Math.max(...index.balances.map((report) => report.version ?? 0));
        return mutationSiteAt(id, (editor) => editReply(index, editor, id, () => ({ version })), isUndetectable);
      });
  },

  'value-invented': (index) =>
    wrongReadSites(index, (found) =>
      Array.isArray(found) ? [...found, UNWRITTEN_VALUE] : found === null ? undefined : UNWRITTEN_VALUE,
    ),
  'element-repeated': (index) =>
    wrongReadSites(index, (found) => (Array.isArray(found) && found.length > 0 ? [...found, found.at(-1)] : undefined)),
  'element-skipped': (index) =>
    wrongReadSites(
      index,
      (found) => (Array.isArray(found) && found.length > 1 ? found.toSpliced(-2, 1) : undefined),
      (found, others) => !others.some((other) => (found as unknown[]).slice(-2).every((one) => other.includes(one))),
    ),
} satisfies Partial<Record<HistoryMutationName, FindMutationSites>>;

const UNWRITTEN_VALUE = 987_654_321;

type MicroOp = [kind: string, key: unknown, found: unknown];

/**
 * Returns sites that change the value of a read. Skips reads for which `change` returns undefined. `isUndetectable` also
 * receives the lists that other transactions read from the same key.
 */
function wrongReadSites(
  index: HistoryIndex,
  change: (found: unknown) => unknown,
  isUndetectable: (found: unknown, others: readonly (readonly unknown[])[]) => boolean = () => false,
): MutationSite[] {
  const reads = eventsOfKind(index, 'client', 'ok').flatMap((event) => {
    const ops = Array.isArray(event.body.ops) ? (event.body.ops as MicroOp[]) : [];
    return ops.flatMap(([kind, key, found], position) => (kind === 'r' ? [{ event, ops, position, key, found }] : []));
  });
  return reads.flatMap(({ event, ops, position, key, found }) => {
    const wrong = change(found);
    if (wrong === undefined) return [];
    const others = reads.flatMap((read) =>
      read.event !== event && read.key === key && Array.isArray(read.found) ? [read.found] : [],
    );
    const body = { ops: ops.with(position, ['r', key, wrong]) };
    return [mutationSiteAt(event.id, (editor) => editor.setBody(event.id, body), isUndetectable(found, others))];
  });
}
