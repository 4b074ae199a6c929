import { ADAPTER_NAME } from '../../../../history/event.js';
import { parseDuration } from '../../../../hosts/node-api/duration.js';
import type { WireMessage } from '../../../simulators/network/wire.js';
import { generalizeSubject, matchesSubject } from '../../traffic/message-pattern.js';
import type { NatsWireMessage, StreamDelivery } from '../../traffic/nats/message.js';
import type { OpenWork, WorkContext } from './work.js';

/**
 * Models one JetStream consumer as the broker sees it, to find its unfinished work. A message is unfinished from when the stream
 * stores it until a member acknowledges it. For example, a worker gets order #7 and crashes. The message stays unacknowledged, and
 * is due again after the consumer's `ack_wait`. jetstream.ts calls these functions for the traffic that it observes.
 */

/** Durations are in ns. */
interface ConsumerConfig {
  durable_name?: string;
  deliver_subject?: string;
  ack_policy?: string;
  ack_wait?: number;
  backoff?: number[];
  max_deliver?: number;
  filter_subject?: string;
  filter_subjects?: string[];
  inactive_threshold?: number;
}

export interface Consumer {
  config?: ConsumerConfig;
  /** The connection on which a member last used it. One that no member uses may belong to a service outside the test. */
  reader?: { connection: number; closedAt?: number };
  /** The highest sequence number that it has delivered. */
  delivered: number;
  /** The highest sequence number that it has to deliver. */
  stored: number;
  /** When it last delivered a new message, or fell behind its stream. */
  advancedAt: number;
  /** By sequence number. */
  unacknowledged: Map<number, OpenWork>;
}

/** The broker deletes a consumer that is not durable after this many ns without a reader. */
const DEFAULT_INACTIVE_THRESHOLD = 5e9;

export function createStreamConsumer(): Consumer {
  return { delivered: 0, stored: 0, advancedAt: 0, unacknowledged: new Map() };
}

/** Notes that the consumer's stream has stored a message. If its `sequence` is unknown, the lowest possible one is assumed. */
export function noteStoredMessage(
  consumer: Consumer,
  subject: string,
  sequence: number | undefined,
  now: () => number,
): void {
  const { config, stored, delivered } = consumer;
  // Client libraries leave such consumers behind, for example after they have listed the keys of a bucket.
  if (config === undefined || (!config.durable_name && config.ack_policy === 'none')) return;
  const filters = listConfiguredSubjects(config.filter_subjects ?? [config.filter_subject || '>']);
  if (!filters.some((filter) => matchesSubject(filter, subject))) return;
  if (stored <= delivered) consumer.advancedAt = now();
  consumer.stored = Math.max(stored, sequence ?? Math.max(stored, delivered) + 1);
}

export function noteStreamDelivery(
  consumer: Consumer,
  { stream, consumer: name, sequence, deliveries }: StreamDelivery,
  { subject, replyTo }: NatsWireMessage,
  { to, connection }: WireMessage,
  { now, isCaused, isDraining }: WorkContext,
): void {
  const { config, unacknowledged } = consumer;
  if (sequence > consumer.delivered) {
    consumer.delivered = sequence;
    consumer.advancedAt = now();
  }
  // What the test's own adapter reads is not the members' work.
  if (to === ADAPTER_NAME) return void unacknowledged.delete(sequence);
  consumer.reader = { connection };
  if (config?.ack_policy === 'none') return;
  const earlier = unacknowledged.get(sequence);
  const signature = `${name} ${generalizeSubject(subject)}`;
  const isAlreadyAwaited = earlier !== undefined || sequence <= consumer.stored;
  if (!isAlreadyAwaited && !isCaused(signature)) return;
  const timeout = config && now() + ackWaitOf(config, deliveries);
  const isLastDelivery = deliveries === config?.max_deliver;
  unacknowledged.set(sequence, {
    what: `${stream} #${sequence} for ${name} was delivered to ${to}${deliveries > 1 ? ` ${deliveries} times` : ''} and not acknowledged`,
    changedAt: now(),
    isMessage: true,
    signature,
    receipt: replyTo,
    attempts: (earlier?.attempts ?? 0) + Number(isDraining()),
    ...(isLastDelivery ? { expiresAt: timeout } : { due: timeout }),
  });
}

/** `text` is the payload. `-NAK` rejects the message, `+WPI` asks for more time, and anything else finishes it. */
export function noteStreamAck(
  { config = {}, unacknowledged }: Consumer,
  { sequence, deliveries }: StreamDelivery,
  text: string,
  now: () => number,
): void {
  const isInProgress = text.startsWith('+WPI');
  if (isInProgress || text.startsWith('-NAK')) {
    const work = unacknowledged.get(sequence);
    if (work === undefined) return;
    work.receipt = undefined;
    const wait = isInProgress ? ackWaitOf(config, deliveries) : readNakDelay(text, config, deliveries);
    if (work.expiresAt === undefined) work.due = now() + wait;
    // This was its last delivery, so a rejection ends it.
    else work.expiresAt = now() + (isInProgress ? wait : 0);
  } else if (config.ack_policy === 'all') {
    for (const other of unacknowledged.keys()) if (other <= sequence) unacknowledged.delete(other);
  } else unacknowledged.delete(sequence);
}

/** A consumer has no work if no member reads it, or if the broker has deleted it for inactivity. */
export function listConsumerWork(stream: string, name: string, consumer: Consumer, now: () => number): OpenWork[] {
  const { config, reader, stored, delivered, advancedAt, unacknowledged } = consumer;
  const lifetime = config?.inactive_threshold || (config?.durable_name ? Infinity : DEFAULT_INACTIVE_THRESHOLD);
  if (reader === undefined || now() >= (reader.closedAt ?? Infinity) + lifetime) return [];
  const what = `${stream} has a message that was not delivered to its consumer ${name}`;
  return [
    ...unacknowledged.values(),
    ...(stored > delivered ? [{ what, changedAt: advancedAt, isMessage: true }] : []),
  ];
}

/** Returns how long the broker waits for the acknowledgement of a message that it has delivered this many times. */
function ackWaitOf({ ack_wait, backoff }: ConsumerConfig, deliveries: number): number {
  return Number(backoff?.[Math.min(deliveries, backoff.length) - 1] ?? ack_wait) || 0;
}

/** The delay is JSON or a duration of Go. The broker backdates the delivery by `ack_wait`, so a longer backoff adds to it. */
function readNakDelay(text: string, config: ConsumerConfig, deliveries: number): number {
  const argument = text.slice('-NAK'.length).trim();
  if (argument === '') return 0;
  const delay = argument.startsWith('{')
    ? Number(parseJetStreamPayload(argument).delay) || 0
    : (argument.match(/[\d.]+[a-z]+/g) ?? []).reduce((sum, part) => sum + parseGoDuration(part), 0);
  return delay + ackWaitOf(config, deliveries) - ackWaitOf(config, 1);
}

function parseGoDuration(part: string): number {
  return part.endsWith('h') ? Number.parseFloat(part) * 3600e9 : (parseDuration(part) ?? 0);
}

/** Returns an empty object for invalid JSON, because the decoder keeps only the start of a long payload. */
export function parseJetStreamPayload(text: string) {
  try {
    return Object(JSON.parse(text));
  } catch {
    return {};
  }
}

export function listConfiguredSubjects(value: unknown): string[] {
  return Array.isArray(value) ? value.map(String) : [];
}
