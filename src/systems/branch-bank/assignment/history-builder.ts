import type { EventLine } from '../../../history/event.js';
import type { CheckRequest, Header, SystemSpec } from '../../../history/header.js';
import { createOutputHeader } from '../../assignments/output-header.js';
import { readSystemSpec } from '../../spec-file.js';
import { JOINT_ACCOUNT } from '../config.js';

/** What a history made of somebody's output is about. Participants are called by the input's own numbers. */
export interface BranchHistoryOptions {
  branches: readonly number[];
  customers: readonly number[];
  /** The opening balance of every branch, in minor units. */
  initialBalance: number;
  checks: Header['checks'];
  /** What differs from the spec of our own nodes. */
  specOverrides?: (spec: SystemSpec) => Partial<SystemSpec>;
}

/** A message by the coordinates of its sending. */
export type BranchMessageRef = Required<Pick<EventLine, 'from' | 'fromLife' | 'fromSeq'>>;

/** The lines of an unsealed history, in the order in which things are told. */
export interface BranchHistoryBuilder {
  /** A customer asks. */
  invoke(customer: string, body: Record<string, unknown>): void;
  /** A customer is answered. */
  complete(customer: string, body: Record<string, unknown>): void;
  /** A customer goes on without an answer, as a session of its own from here on. */
  abandon(customer: string, why: string): void;
  /** A message leaves. */
  send(
    from: string,
    to: string,
    message: { type: string; clock?: number; body: Record<string, unknown> },
  ): BranchMessageRef;
  /** It is consumed: the receiver tells so with its clock. */
  receive(sent: BranchMessageRef, to: string, event: { kind: string; clock: number; body: object }): void;
  /** The output has a list of this branch: what is not in it did not happen there. */
  markListed(branch: string): void;
  /** Something else happens there, with a clock of its own. */
  localEvent(branch: string, kind: string, clock: number): void;
  /** A branch has taken a write into its books. */
  apply(branch: string, body: Record<string, unknown>): void;
  formatError(why: string, line?: number): void;
  /** An event that cannot be taken for what it should be is left out: what is missing then follows from that, and is told behind it. */
  unreadableEvent(why: string, line?: number): void;
  /** What is only called by another name, and says what it should: it is told last, behind what is wrong. */
  namingError(why: string, line?: number): void;
  settle(): void;
  build(): string[];
}

const LISTED = 'listed';

export const outputBranchName = (label: number) => `branch-${label}`;
export const outputCustomerName = (label: number) => `customer-${label}`;

export function createBranchHistoryBuilder(options: BranchHistoryOptions): BranchHistoryBuilder {
  const events: EventLine[] = [];
  const unreadableErrors: EventLine[] = [];
  const namingErrors: EventLine[] = [];
  const published = new Map<string, number>();
  const delivered = new Map<string, number>();
  const incarnations = new Map<string, number>();
  const baseSpec = relaxedSpec();
  const spec = { ...baseSpec, ...options.specOverrides?.(baseSpec) };
  const applyKind = spec.writeSets!.apply;
  const header = (checks: Header['checks']) =>
    createOutputHeader({
      spec,
      accounts: { [JOINT_ACCOUNT]: options.initialBalance },
      nodes: options.branches.map(outputBranchName),
      clients: [...new Set(options.customers.map(outputCustomerName))],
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
    formatError: (why, line) => void events.push(formatErrorEvent(why, line)),
    unreadableEvent: (why, line) => void unreadableErrors.push(formatErrorEvent(why, line)),
    namingError: (why, line) => void namingErrors.push(formatErrorEvent(why, line)),
    settle: () => void events.push({ v: 'run', k: 'settled' }),
    build() {
      const checks = unreadableErrors.length === 0 ? options.checks : options.checks.toSorted(protocolFirst);
      return [JSON.stringify(header(checks)), ...[...unreadableErrors, ...events, ...namingErrors].map(serializeEvent)];
    },
  };
}

/** The check of an output's form first. */
function protocolFirst(a: CheckRequest, b: CheckRequest): number {
  return Number(b.name === 'protocol') - Number(a.name === 'protocol');
}

function formatErrorEvent(why: string, line?: number): EventLine {
  return { v: 'run', k: 'misprint', why, ...(line !== undefined && { body: JSON.stringify({ line }) }) };
}

/** A body goes into its line as it is. */
function serializeEvent({ body, ...event }: EventLine): string {
  const line = JSON.stringify(event);
  return body === undefined ? line : `${line.slice(0, -1)},"body":${body as string}}`;
}

function txOf({ tx }: Record<string, unknown>): { tx?: string } {
  return typeof tx === 'string' ? { tx } : {};
}

/**
 * What an output tells is less than what our own nodes tell: balances without the writes they reflect, events without
 * all their fields.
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
    events: { ...Object.fromEntries(events), [LISTED]: { says: 'its events are listed', fields: {} } },
  };
}

function withoutRequired(schema: object): object {
  return { ...schema, required: [] };
}
