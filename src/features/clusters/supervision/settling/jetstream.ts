import { ADAPTER_NAME } from '../../../../history/event.js';
import type { DecodedWireMessage } from '../../traffic/conversation.js';
import { generalizeSubject, matchesSubject } from '../../traffic/message-pattern.js';
import { type NatsWireMessage, parseAckSubject } from '../../traffic/nats/message.js';
import { readJetStreamCall } from '../../traffic/nats/text.js';
import {
  type Consumer,
  createStreamConsumer,
  listConfiguredSubjects,
  listConsumerWork,
  noteStoredMessage,
  noteStreamAck,
  noteStreamDelivery,
  parseJetStreamPayload,
} from './jetstream-consumer.js';
import type { OpenWork, WorkContext } from './work.js';

/**
 * Follows JetStream's streams and consumers in the NATS traffic, to find the messages that are not yet delivered or acknowledged.
 * For example, an API publishes `orders.created` and replies to its client. The service has not settled until a worker has
 * acknowledged that message.
 *
 * This takes the broker's view: a delivery counts when it is sent, and an acknowledgement when it has arrived. The settings of
 * streams and consumers come from the broker's replies, which have the defaults filled in.
 */

interface Stream {
  subjects: string[];
  consumers: Map<string, Consumer>;
}

/** By name. */
type Streams = Map<string, Stream>;

export function createJetStreamBacklog(context: WorkContext) {
  const { now } = context;
  const streams: Streams = new Map();
  return {
    /** Each message is observed twice: when it is sent, and when it has arrived. */
    observe(message: DecodedWireMessage, hasArrived: boolean): void {
      const { nats } = message;
      if (nats === undefined) return;
      const isAtBroker = nats.isDelivery ? !hasArrived : hasArrived;
      if (!isAtBroker) return;
      if (!nats.isDelivery) return readPublication(streams, nats, message, context);
      const delivery = parseAckSubject(nats.replyTo);
      if (delivery !== undefined)
        noteStreamDelivery(consumerOf(streams, delivery.stream, delivery.consumer), delivery, nats, message, context);
      else if (message.isReply) readReply(streams, nats, message, context);
    },
    close(connection: number): void {
      for (const { consumers } of streams.values())
        for (const { reader } of consumers.values()) if (reader?.connection === connection) reader.closedAt ??= now();
    },
    list: (): OpenWork[] =>
      [...streams].flatMap(([stream, { consumers }]) =>
        [...consumers].flatMap(([name, consumer]) => listConsumerWork(stream, name, consumer, now)),
      ),
  };
}

function streamOf(streams: Streams, name: string): Stream {
  return streams.getOrInsertComputed(name, (): Stream => ({ subjects: [], consumers: new Map() }));
}

function consumerOf(streams: Streams, stream: string, name: string): Consumer {
  return streamOf(streams, stream).consumers.getOrInsertComputed(name, createStreamConsumer);
}

function storeMessage(
  { consumers }: Stream,
  subject: string,
  sequence: number | undefined,
  { now, isCaused }: WorkContext,
): void {
  if (consumers.size === 0 || !isCaused(`stored ${generalizeSubject(subject)}`)) return;
  for (const consumer of consumers.values()) noteStoredMessage(consumer, subject, sequence, now);
}

/** Reads what a client has sent to the broker: an acknowledgement, a pull request, or a message that a stream may store. */
function readPublication(
  streams: Streams,
  { subject, replyTo, payload }: NatsWireMessage,
  { from, connection }: DecodedWireMessage,
  context: WorkContext,
): void {
  const acknowledged = parseAckSubject(subject);
  if (acknowledged !== undefined) {
    const consumer = consumerOf(streams, acknowledged.stream, acknowledged.consumer);
    return noteStreamAck(consumer, acknowledged, payload.toString(), context.now);
  }
  const [, pulledStream, pulledConsumer] = /^CONSUMER\.MSG\.NEXT\.([^.]+)\.(.+)/.exec(readJetStreamCall(subject)) ?? [];
  if (pulledConsumer !== undefined && from !== ADAPTER_NAME)
    consumerOf(streams, pulledStream!, pulledConsumer).reader = { connection };
  // If the publisher asks for a reply, that reply shows where the message was stored.
  if (replyTo !== undefined) return;
  for (const stream of streams.values())
    if (stream.subjects.some((pattern) => matchesSubject(pattern, subject)))
      storeMessage(stream, subject, undefined, context);
}

/** Reads the broker's reply to a publication, or to a call of its API such as `CONSUMER.DELETE.orders.worker`. */
function readReply(
  streams: Streams,
  { payload }: NatsWireMessage,
  message: DecodedWireMessage,
  context: WorkContext,
): void {
  const { topic = '' } = message.exchange;
  const [object, verb, stream = '', name = ''] = readJetStreamCall(topic).split('.');
  const isApiCall = object !== '';
  // A direct get returns a stored message, and any other reply outside the API comes from a member.
  const isOfJetStream = isApiCall ? object !== 'DIRECT' : payload.toString('latin1', 0, 10) === '{"stream":';
  if (!isOfJetStream) return;
  const reply = parseJetStreamPayload(payload.toString());
  if (reply.error !== undefined) return;
  if (!isApiCall) {
    if (reply.seq > 0 && !reply.duplicate) storeMessage(streamOf(streams, reply.stream), topic, reply.seq, context);
  } else if (object === 'CONSUMER') {
    if (reply.config) {
      const consumer = consumerOf(streams, reply.stream_name, reply.name);
      consumer.config = reply.config;
      // A push consumer gets no pull requests, so the member that has asked for it counts as its reader.
      if (reply.config.deliver_subject && message.to !== ADAPTER_NAME)
        consumer.reader ??= { connection: message.connection };
    } else if (verb === 'DELETE') streamOf(streams, stream).consumers.delete(name);
  } else if (object === 'STREAM') {
    if (reply.config) streamOf(streams, stream).subjects = listConfiguredSubjects(reply.config.subjects);
    else if (verb === 'DELETE') streams.delete(stream);
    else if (verb === 'PURGE') purgeStream(streamOf(streams, stream));
  }
}

function purgeStream({ consumers }: Stream): void {
  for (const consumer of consumers.values()) {
    consumer.unacknowledged.clear();
    consumer.stored = 0;
  }
}
