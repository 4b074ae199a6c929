import { INVARIANT_KINDS, NODE_KINDS } from '../../../src/history/event.js';
import type { SystemSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { didYouMean } from '../../../src/support/text/did-you-mean.js';
import { rowsOfKind } from '../events/event-index.js';
import { countWipes, memberEventsOf } from '../members/member-events.js';
import { areReplicas } from './ownership.js';
import { compareOrdered, formatReported } from './reported-values.js';

export type InvariantKind = (typeof INVARIANT_KINDS)[number];

/** Whether local events of this kind state invariants. A system that declares the kind gives it its own meaning. */
export function isInvariantKind({ events }: SystemSpec, kind: string): boolean {
  return (INVARIANT_KINDS as readonly string[]).includes(kind) && !Object.hasOwn(events, kind);
}

/** Whether any node or member reported an invariant, or a member may have. */
export function hasInvariantEvents(history: History): boolean {
  const { kinds, header } = history;
  return (
    kinds.some(({ v, k }) => v === 'node' && isInvariantKind(header.spec, k)) ||
    memberEventsOf(history).some(({ body }) => body === undefined || isInvariantKind(header.spec, body.kind as string))
  );
}

/** Returns the indices of the invariant events of one kind, ascending. */
export function invariantRowsOf(history: History, kind: InvariantKind): Int32Array {
  return rowsOfKind(history, 'node', isInvariantKind(history.header.spec, kind) ? kind : undefined);
}

/** An invariant event of a node, or of a member of a cluster. */
export interface InvariantClaim {
  row: number;
  node: string;
  life: number;
  /** How often a member's folder was emptied before this incarnation. */
  wipes?: number;
  body: Record<string, unknown>;
}

/** Returns the events of one kind, whether or not they are well-formed. */
export function invariantClaimsOf(history: History, kind: InvariantKind): InvariantClaim[] {
  if (!isInvariantKind(history.header.spec, kind)) return [];
  const ofNodes = Array.from(invariantRowsOf(history, kind), (row) => {
    const { participant: node, life } = history.processes[history.process[row]];
    return { row, node, life, body: history.body(row) as InvariantClaim['body'] };
  });
  const wipes = countWipes(history);
  const ofMembers = memberEventsOf(history).flatMap(({ row, member: node, life, body }) =>
    body?.kind === kind ? { row, node, life, wipes: wipes.count(node, life), body } : [],
  );
  return ofNodes.concat(ofMembers);
}

/** Returns the names of the well-formed `reached` events, sorted: 1 if it was reached, and 0 if `hit: false` only declared it. */
export function probeHitsOf(history: History): Record<string, number> {
  const hits = new Map<string, number>();
  for (const { body } of invariantClaimsOf(history, 'reached'))
    if (isName(body.name)) hits.set(body.name, hits.get(body.name) || Number(body.hit !== false));
  return Object.fromEntries([...hits].sort(([one], [other]) => (one < other ? -1 : 1)));
}

/** Whether a value can be the `name` of an `assert` or `reached` event. */
export function isName(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}

const INVARIANT_FIELDS: Readonly<Record<InvariantKind, readonly string[]>> = {
  agree: ['key', 'value'],
  monotonic: ['key', 'value'],
  assert: ['ok'],
  reached: ['name'],
};

const SYNONYMS_OF_OK = ['passed', 'pass', 'holds', 'valid', 'success', 'condition'];

type Misspelling = { text: string; isFalse: boolean };

/** Finds the invariants that no check reads because of a misspelling, and whether they hold. */
export function findMisspelledInvariants(history: History): Misspelling[] {
  return [...findMisspelledKinds(history), ...findMisspelledConverges(history)];
}

/** No other field can hide a violation: the rest are required, or only relax a check. */
function findMisspelledConverges(history: History): Misspelling[] {
  const claims = invariantClaimsOf(history, 'monotonic').filter(({ body }) => !('converges' in body));
  const flags = new Set(claims.flatMap(({ body }) => Object.keys(body).filter((field) => body[field] === true)));
  return [...flags]
    .filter((field) => didYouMean(field, ['converges']))
    .map((field) => {
      const byKey = Map.groupBy(
        claims.filter(({ body }) => body[field] === true),
        ({ body }) => canonicalJson([body.key]),
      );
      const isFalse = [...byKey.values()].some((reports) => {
        const latest = [...new Map(reports.map(({ node, body }) => [node, body.value]))];
        return latest.some(([a, x]) =>
          latest.some(([b, y]) => areReplicas(history.header, a, b) && compareOrdered(x, y)),
        );
      });
      const text = `nodes reported "monotonic" events with the field ${formatReported(field)}, which is not checked${isFalse ? ', and their last values differ' : ''}. Did you mean "converges"?`;
      return { text, isFalse };
    });
}

/** Finds each undeclared kind of event that resembles an invariant in both its spelling and its fields. */
function findMisspelledKinds(history: History): Misspelling[] {
  const { spec } = history.header;
  const ofMembers = Map.groupBy(memberEventsOf(history), ({ body }) => String(body?.kind));
  const kinds = new Set([...history.kinds.flatMap(({ v, k }) => (v === 'node' ? k : [])), ...ofMembers.keys()]);
  return [...kinds].flatMap((k) => {
    const isDeclared = Object.hasOwn(spec.events, k);
    // Users list all their events, and do not expect that to turn an invariant off.
    const isOnlyListed = isDeclared && k in INVARIANT_FIELDS && Object.keys(spec.events[k].fields).length === 0;
    if ((isDeclared && !isOnlyListed) || Object.hasOwn(NODE_KINDS, k) || isInvariantKind(spec, k)) return [];
    const resembles = (word: string) => k.toLowerCase().startsWith(word) || didYouMean(k, [word]) === word;
    const meant = k === 'check' || resembles('invariant') ? 'assert' : INVARIANT_KINDS.find(resembles);
    if (meant === undefined) return [];
    const synonyms = meant === 'assert' && k !== 'check' ? SYNONYMS_OF_OK : [];
    const findFlag = (body: InvariantClaim['body']) =>
      synonyms.map((field) => body[field]).find((flag) => typeof flag === 'boolean');
    const claims = [
      ...Array.from(rowsOfKind(history, 'node', k), (row) => ({ by: history.process[row], body: history.body(row) })),
      ...(ofMembers.get(k) ?? []).map(({ member, life, body }) => ({ by: `${member} ${life}`, body: body! })),
    ].filter(({ body }) => INVARIANT_FIELDS[meant].every((field) => field in body) || findFlag(body) !== undefined);
    if (claims.length === 0) return [];
    // Evaluate the events as the invariant that was meant. For `agree`, all reports of a key form one series, whose values must be
    // equal. For `monotonic`, each process has its own series, which must not decrease.
    const latest = new Map<string, unknown>();
    const isFalse = claims.some(({ by, body }) => {
      const { ok = findFlag(body), key, value } = body;
      const series = canonicalJson([key, meant === 'monotonic' && by]);
      const before = latest.get(series) ?? value;
      latest.set(series, value);
      if (meant === 'agree') return canonicalJson(before) !== canonicalJson(value);
      return meant === 'monotonic' ? compareOrdered(before, value)! > 0 : meant === 'assert' && !ok;
    });
    if (isDeclared) {
      const text = `an event of the kind "${k}" is false, but is not checked as an invariant, because the system file lists that kind under "events". Remove it there, or give it "fields" if it means something else`;
      return isFalse ? { text, isFalse } : [];
    }
    const text = `nodes reported events of the kind ${formatReported(k)}, which are not checked as invariants${isFalse ? ', and one is false' : ''}. Did you mean "${meant}"?`;
    return { text: isFalse ? `${text} Otherwise declare the kind under "events"` : text, isFalse };
  });
}
