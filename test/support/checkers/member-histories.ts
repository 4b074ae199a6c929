import type { Header, SystemSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';

/**
 * An event at a time in ms. `n1'` is the second incarnation of n1. `printed` is how many ms before that its action may have
 * happened. The kinds in `OTHER_EVENTS` are not reported by the member.
 */
export type MemberReport = [ms: number, member: string, kind: string, fields?: object, printed?: number];

const MS = 1e6;
const RECORD = { required: ['snapshot', 'balance'], properties: { snapshot: { type: 'string' } } };
const FIELDS_BY_KIND = {
  ...Object.fromEntries(['request', 'enter', 'leave', 'deliver', 'other', 'block', 'post'].map((kind) => [kind, {}])),
  record: RECORD,
  channel: { properties: RECORD.properties },
};

export const MEMBER_SECTIONS = {
  mutualExclusion: { enter: 'enter', leave: 'leave' },
  lamportClock: { ticks: [] },
  delivery: { order: 'causal', messages: ['write'] },
  transit: { message: 'pay', debit: 'debit', credit: 'credit' },
  snapshots: { begin: 'snapshot', marker: 'marker', record: 'record', channel: 'channel' },
} satisfies Partial<SystemSpec>;

/** Each member has a client of its own. */
const clientOf = (member: string) => member.replace('n', 'c');

const OTHER_EVENTS: Record<string, (member: string, body: object) => object> = {
  crashes: (member) => ({ v: 'run', k: 'member-loss', body: { member, cause: 'crash' } }),
  settled: () => ({ v: 'run', k: 'settled' }),
  'is asked': (to, body) => ({ v: 'relay', k: 'send', node: 'c1', to, type: 'snapshot', body }),
  invoke: (at, args) => ({ v: 'client', k: 'invoke', node: clientOf(at), body: { at, ...args } }),
  ok: (at, body) => ({ v: 'client', k: 'ok', node: clientOf(at), body }),
  fail: (at) => ({ v: 'client', k: 'fail', node: clientOf(at) }),
  info: (at) => ({ v: 'client', k: 'info', node: clientOf(at) }),
  /** Its fields are the event. */
  raw: (_, event) => event,
};

/** Builds the history of members n1 to n3, each with an account of 10. A report with a `digest` is a captured message. */
export function memberHistoryOf(
  reports: readonly MemberReport[],
  spec: Partial<SystemSpec> = {},
  header: Partial<Header> = {},
): History {
  const lines = reports.map(([ms, member, kind, fields = {}, printed]): { t: number; body?: object } => {
    const t = ms * MS;
    if (Object.hasOwn(OTHER_EVENTS, kind)) return { t, ...OTHER_EVENTS[kind](member, fields) };
    const body = {
      member: member.replace(/'$/, ''),
      life: member.endsWith("'") ? 2 : 1,
      notBefore: t - (printed ?? 0) * MS,
      printed: printed !== undefined,
      captured: 'digest' in fields,
      event: { kind, ...fields },
    };
    return { t, ...{ v: 'run', k: 'member-event' }, body };
  });
  const { nodes = ['n1', 'n2', 'n3'] } = header;
  const events = Object.fromEntries(
    Object.entries(FIELDS_BY_KIND).map(([kind, fields]) => [kind, { says: kind, fields }]),
  );
  const members = { count: nodes.length, others: [] };
  return historyFromEvents(
    {
      spec: { ...minimalHeader().spec, open: true, checks: ['protocol'], members, events, ...MEMBER_SECTIONS, ...spec },
      nodes,
      clients: nodes.map(clientOf),
      accounts: Object.fromEntries(nodes.map((node) => [node, 10])),
      scenario: {},
      ...header,
    },
    lines.map((line) => ({ ...line, body: JSON.stringify(line.body ?? {}) })) as never,
  );
}

/** Merges lists of reports by their times. */
export function inTimeOrder(...lists: (readonly MemberReport[])[]): MemberReport[] {
  return lists.flat().sort(([a], [b]) => a - b);
}
