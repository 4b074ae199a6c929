import { JOINT_ACCOUNT } from '../../../../banks/branch-bank/config.js';
import type { EventLine } from '../../../../history/event.js';
import type { CheckRequest, Header, SystemSpec } from '../../../../history/header.js';
import type { PrintedDamage } from '../../../../history/printed-damage.js';
import { readSystemSpec } from '../../../../system/spec-file.js';
import { createOutputHeader } from '../common/output-header.js';
import type { BankFile } from './bank-file.js';

export interface BranchHistoryOptions {
  checks: Header['checks'];
  /** Returns the parts of the system's spec that differ for this output format. */
  specOverrides?: (spec: SystemSpec) => Partial<SystemSpec>;
}

/** Identifies a message by its send event. */
export type BranchMessageRef = Required<Pick<EventLine, 'from' | 'fromLife' | 'fromSeq'>>;

/** Builds the lines of an unsealed history. Events appear in the order of the calls, unless noted otherwise. */
export interface BranchHistoryBuilder {
  /** Records a customer's request. */
  invoke(customer: string, body: Record<string, unknown>): void;
  /** Records the reply to a customer's request. */
  complete(customer: string, body: Record<string, unknown>): void;
  /** Records that a request got no reply. The customer continues in a new session. */
  abandon(customer: string, why: string): void;
  send(
    from: string,
    to: string,
    message: { type: string; clock?: number; body: Record<string, unknown> },
  ): BranchMessageRef;
  /** Records the delivery of a message and the receiver's local event, with its clock. */
  receive(sent: BranchMessageRef, to: string, event: { kind: string; clock: number; body: object }): void;
  /** Records that the output has this branch's event list, so that an unlisted event counts as not having happened. */
  markListed(branch: string): void;
  /** Records any other local event that has its own clock. */
  localEvent(branch: string, kind: string, clock: number): void;
  /** Records that a branch applied a write. */
  apply(branch: string, body: Record<string, unknown>): void;
  reportError(why: string, line?: number): void;
  /**
   * Reports an event that had to be skipped. It comes first in the history, because it explains later errors about
   * missing events.
   */
  reportUnreadable(why: string, line?: number): void;
  /** Reports an entry that is only named wrongly. It comes last in the history, after the more serious errors. */
  reportMisnamed(why: string, line?: number): void;
  settle(): void;
  build(damage?: PrintedDamage): string[];
}

const LISTED = 'listed';

export const outputBranchName = (label: number) => `branch-${label}`;
export const outputCustomerName = (label: number) => `customer-${label}`;

/** Participants have the IDs of the input file. */
export function createBranchHistoryBuilder(
  { branches, customers }: BankFile,
  options: BranchHistoryOptions,
): BranchHistoryBuilder {
  const events: EventLine[] = [];
  const unreadableErrors: EventLine[] = [];
  const namingErrors: EventLine[] = [];
  const published = new Map<string, number>();
  const delivered = new Map<string, number>();
  const incarnations = new Map<string, number>();
  const baseSpec = relaxedSpec();
  const spec = { ...baseSpec, ...options.specOverrides?.(baseSpec) };
  const applyKind = spec.writeSets!.apply;
  const header = (checks: Header['checks'], damage: PrintedDamage = {}) =>
    createOutputHeader({
      damage,
      spec,
      accounts: { [JOINT_ACCOUNT]: branches[0].balance },
      nodes: branches.map(({ id }) => outputBranchName(id)),
      clients: [...new Set(customers.map(({ id }) => outputCustomerName(id)))],
      checks,
    });

  function publish(node: string, event: Pick<EventLine, 'v' | 'k'> & Partial<EventLine>): number {
    const seq = (published.get(node) ?? 0) + 1;
    published.set(node, seq);
    const seen = delivered.get(node);
    events.push({ ...event, node, ...incarnationOf(node), seq, ...(seen !== undefined && { seen }) });
    return seq;
  }

  const incarnationOf = (node: string): { life?: number } =>
    incarnations.has(node) ? { life: incarnations.get(node)! } : {};
  const emitClientEvent = (k: string, node: string, body: object, more: Partial<EventLine> = {}) =>
    void events.push({ v: 'client', k, node, ...incarnationOf(node), ...more, body: JSON.stringify(body) });

  return {
    invoke: (node, body) => emitClientEvent('invoke', node, body, txOf(body)),
    complete: (node, body) => emitClientEvent('ok', node, body),
    abandon(node, why) {
      emitClientEvent('info', node, {}, { why });
      incarnations.set(node, (incarnations.get(node) ?? 1) + 1);
      published.delete(node);
    },
    send(from, to, { type, clock, body }) {
      const clockField = clock === undefined ? {} : { clock };
      const full = JSON.stringify({ type, ...clockField, ...body });
      const fromSeq = publish(from, { v: 'relay', k: 'send', to, type, ...clockField, ...txOf(body), body: full });
      return { from, fromLife: incarnations.get(from) ?? 1, fromSeq };
    },
    receive(sent, node, { kind, clock, body }) {
      const delivery = (delivered.get(node) ?? 0) + 1;
      delivered.set(node, delivery);
      events.push({ v: 'relay', k: 'deliver', node, delivery, ...sent });
      publish(node, { v: 'node', k: kind, clock, body: JSON.stringify({ kind, clock, ...body }) });
    },
    markListed: (node) => void publish(node, { v: 'node', k: LISTED, body: JSON.stringify({ kind: LISTED }) }),
    localEvent: (node, kind, clock) =>
      void publish(node, { v: 'node', k: kind, clock, body: JSON.stringify({ kind, clock }) }),
    apply: (node, body) =>
      void publish(node, {
        v: 'node',
        k: applyKind,
        ...txOf(body),
        body: JSON.stringify({ kind: applyKind, ...body }),
      }),
    reportError: (why, line) => void events.push(createMisprintEvent(why, line)),
    reportUnreadable: (why, line) => void unreadableErrors.push(createMisprintEvent(why, line)),
    reportMisnamed: (why, line) => void namingErrors.push(createMisprintEvent(why, line)),
    settle: () => void events.push({ v: 'run', k: 'settled' }),
    build(damage) {
      const checks = unreadableErrors.length === 0 ? options.checks : options.checks.toSorted(protocolFirst);
      return [
        JSON.stringify(header(checks, damage)),
        ...[...unreadableErrors, ...events, ...namingErrors].map(serializeEvent),
      ];
    },
  };
}

/** Sorts the `protocol` check, which reports format errors, first. */
function protocolFirst(a: CheckRequest, b: CheckRequest): number {
  return Number(b.name === 'protocol') - Number(a.name === 'protocol');
}

function createMisprintEvent(why: string, line?: number): EventLine {
  return { v: 'run', k: 'misprint', why, ...(line !== undefined && { body: JSON.stringify({ line }) }) };
}

/** The body is already JSON and is inserted verbatim. */
function serializeEvent({ body, ...event }: EventLine): string {
  const line = JSON.stringify(event);
  return body === undefined ? line : `${line.slice(0, -1)},"body":${body as string}}`;
}

function txOf({ tx }: Record<string, unknown>): { tx?: string } {
  return typeof tx === 'string' ? { tx } : {};
}

/**
 * Returns the system's spec without required fields. An assignment output has less information than the reference nodes
 * report: balances come without their write sets, and events lack some fields.
 */
function relaxedSpec(): SystemSpec {
  const spec = readSystemSpec('branch-bank');
  const messages = Object.entries(spec.messages).map(([type, message]) => [
    type,
    { ...message, body: withoutRequired(message.body) },
  ]);
  const events = Object.entries(spec.events).map(([kind, event]) => [
    kind,
    { ...event, fields: withoutRequired(event.fields) },
  ]);
  return {
    ...spec,
    observation: 'balance-only',
    messages: Object.fromEntries(messages),
    events: { ...Object.fromEntries(events), [LISTED]: { says: "the output lists this branch's events", fields: {} } },
  };
}

function withoutRequired(schema: object): object {
  return { ...schema, required: [] };
}
