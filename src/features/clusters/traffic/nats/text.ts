/** Describes NATS messages in the terms of the API that sent them: core NATS, services, JetStream or its key-value store. */

import { type DecodedMessage, formatPayload, joinPresent, type RequestFields } from '../decoder.js';
import { maskHeaderLine, rememberIfSecret, WIRE_MASK } from '../masking.js';
import { generalizeIds, generalizeSubject } from '../message-pattern.js';
import {
  type NatsWireMessage,
  parseAckSubject,
  parseNatsHead,
  readNatsHeader,
  type StreamDelivery,
} from './message.js';

export interface NatsRequest extends DecodedMessage {
  /** Returns undefined for a reply that needs no special reading. */
  readReply?(reply: NatsWireMessage): NatsReply | undefined;
  /** The messages that a pull fetches have their own subjects, so it has no reply. */
  isPull?: boolean;
}

export interface NatsReply extends DecodedMessage {
  isError?: boolean;
}

type Content = Pick<NatsWireMessage, 'headers' | 'payload' | 'size'>;

/** It may name a domain. */
const API_PREFIX = /^\$JS\.(?:[^.]+\.)??API\./;
const ACK_NAMES = new Map(
  Object.entries({ '': 'ACK', '+ACK': 'ACK', '-NAK': 'NAK', '+WPI': 'IN-PROGRESS', '+TERM': 'TERM', '+NXT': 'ACK' }),
);
const NO_MESSAGE_FOUND = '10037';
const WRONG_LAST_SEQUENCE = ['10071', '10164'];

/** Returns the part of a subject that names a call of JetStream's API, such as `STREAM.INFO.ORDERS`, or else an empty text. */
export function readJetStreamCall(subject: string): string {
  return API_PREFIX.test(subject) ? subject.replace(API_PREFIX, '') : '';
}

/** `answered` is the subject of the delivery to whose inbox the message goes. */
export function describeNatsPublication(message: NatsWireMessage, answered: string | undefined): NatsRequest {
  const { subject } = message;
  const call = readJetStreamCall(subject);
  const known =
    describeAck(message) ?? describeKvWrite(message) ?? describeGet(message, call) ?? describePull(message, call);
  if (known !== undefined) return known;
  if (answered !== undefined) {
    const fields = nameSubject(subject, `reply to ${generalizeSubject(answered)}`);
    return { ...describeContent(`reply to ${answered}`, message), role: 'write', fields };
  }
  const isWrite = !/^\$(?:JS|SYS|SRV)\./.test(subject) || changesJetStream(call, message);
  return {
    ...describeContent(`PUB ${subject}`, message),
    role: isWrite ? 'write' : 'housekeeping',
    fields: nameMessage('PUB', message),
    readReply(reply) {
      const [, stream, sequence] =
        /^\{"stream":"([^"]+)",(?:"domain":"[^"]*",)? ?"seq":(\d+)(?:,"duplicate": ?true)?\}$/.exec(textOf(reply)) ??
        [];
      const verb = readJsonField(reply, 'duplicate') === 'true' ? 'duplicate of' : 'stored as';
      return stream === undefined ? undefined : { text: `${verb} ${stream} #${sequence}` };
    },
  };
}

/** A client library creates consumers that are not durable by itself, for example to list the keys of a bucket. */
function changesJetStream(call: string, message: NatsWireMessage): boolean {
  if (call.startsWith('CONSUMER.CREATE.')) return Boolean(readJsonField(message, 'durable_name'));
  return /^(?:STREAM|CONSUMER)\.(?:CREATE|DURABLE|UPDATE|PURGE|DELETE|MSG\.DELETE|PAUSE|RESTORE)\./.test(call);
}

export function describeNatsDelivery(message: NatsWireMessage): DecodedMessage {
  const { subject, replyTo, status } = message;
  const delivery = parseAckSubject(replyTo);
  const entry = parseKvSubject(subject);
  if (delivery && entry) {
    const text = `KV watch ${entry.key} rev ${delivery.sequence} ${formatKvValue(entry, message)}`;
    return { text, role: 'read', fields: nameKvCall(subject, 'watch', entry) };
  }
  const content = describeContent(joinPresent(['MSG', subject, delivery && `(${formatDelivery(delivery)})`]), message);
  if (status !== '') return { ...content, role: 'housekeeping' };
  return {
    ...content,
    role: 'read',
    fields: { ...nameMessage('MSG', message), ...(delivery && { deliveries: delivery.deliveries }) },
  };
}

export function describeNatsReply(reply: NatsWireMessage, readReply: NatsRequest['readReply']): NatsReply {
  const special = readReply?.(reply);
  if (special !== undefined) return special;
  const { text, details } = describeContent('', reply);
  const hasError = /^\{(?:"type":"[\w.]+",)?"error": ?(?! |null|false|""|0\b)/.test(textOf(reply));
  const code = hasError ? readJsonField(reply, 'err_code') : undefined;
  if (code !== undefined)
    return { text: joinPresent(['error', code, readJsonField(reply, 'description')]), details, isError: true };
  const isError = hasError || /^[45]/.test(reply.status) || formatServiceError(reply) !== '';
  return { text: text === '503' ? '503 no responders' : text || 'ok', details, isError };
}

function describeContent(title: string, message: NatsWireMessage): DecodedMessage {
  const headers = message.headers.map(maskHeaderLine);
  const payload = textOf(message);
  // JetStream discards duplicates by the ID, and refuses a message whose expectation is wrong.
  const decisive = headers.filter((line) => /^(?:Nats-Msg-Id|Nats-Expected-[\w-]+|KV-Operation):/i.test(line));
  return {
    text: joinPresent([
      title,
      message.status,
      formatServiceError(message),
      decisive.length > 0 && `(${decisive.join(', ')})`,
      payload,
    ]),
    details: joinPresent([headers.join('\n'), payload], '\n\n'),
  };
}

function formatServiceError(message: NatsWireMessage): string {
  return joinPresent(['Nats-Service-Error-Code', 'Nats-Service-Error'].map((name) => readNatsHeader(message, name)));
}

function describeAck(message: NatsWireMessage): NatsRequest | undefined {
  const { subject } = message;
  const delivery = parseAckSubject(subject);
  if (delivery === undefined) return undefined;
  const [word, ...rest] = textOf(message).split(' ');
  const name = ACK_NAMES.get(word!);
  if (name === undefined) return undefined;
  const pattern = generalizeSubject(subject).replace(/(?:\.\*){5}.*/, '.>');
  const fields = { topic: subject, message: pattern, label: `${name} ${delivery.stream}` };
  return { text: [name, formatDelivery(delivery), ...rest].join(' '), details: subject, role: 'write', fields };
}

function formatDelivery({ stream, sequence, consumer, deliveries }: StreamDelivery): string {
  return `${stream} #${sequence} for ${consumer}${deliveries === 1 ? '' : `, delivery ${deliveries}`}`;
}

function describePull(message: NatsWireMessage, call: string): NatsRequest | undefined {
  const [, stream, consumer] = /^CONSUMER\.MSG\.NEXT\.([^.]+)\.(.+)/.exec(call) ?? [];
  if (stream === undefined) return undefined;
  const fields = nameSubject(message.subject, `PULL ${stream}`);
  return { ...describeContent(`PULL ${stream} for ${consumer}`, message), role: 'housekeeping', fields, isPull: true };
}

interface KvKey {
  bucket: string;
  key: string;
}

function parseKvSubject(subject = ''): KvKey | undefined {
  const [, bucket, key] = /^\$KV\.([^.]+)\.(.+)/.exec(subject.replace(API_PREFIX, '')) ?? [];
  return bucket === undefined ? undefined : { bucket, key: key! };
}

function describeKvWrite(message: NatsWireMessage): NatsRequest | undefined {
  const entry = parseKvSubject(message.subject);
  if (entry === undefined) return undefined;
  const expected = readNatsHeader(message, 'Nats-Expected-Last-Subject-Sequence');
  const removal = readRemoval(message);
  const verb = removal ?? (expected === undefined ? 'put' : expected === '0' ? 'create' : 'update');
  const value = removal === undefined && formatKvValue(entry, message);
  const title = joinPresent(['KV', verb, entry.key, verb !== 'create' && expected && `at rev ${expected}`]);
  return {
    text: joinPresent([title, value]),
    details: joinPresent([message.subject, ...message.headers.map(maskHeaderLine), value], '\n'),
    role: 'write',
    fields: nameKvCall(message.subject, verb, entry),
    readReply(reply) {
      const code = readJsonField(reply, 'err_code');
      const sequence = Number(readJsonField(reply, 'seq'));
      if (!WRONG_LAST_SEQUENCE.includes(code!)) return sequence > 0 ? { text: `rev ${sequence}` } : undefined;
      const latest = /\d+$/.exec(readJsonField(reply, 'description') ?? '')?.[0];
      const problem = verb === 'create' ? 'key exists' : 'wrong revision';
      return { text: joinPresent([problem, latest && `(now rev ${latest})`]), request: title, isError: true };
    },
  };
}

/** A direct get returns the stored message itself. The other kind wraps it in JSON, as Base64. */
function describeGet(message: NatsWireMessage, call: string): NatsRequest | undefined {
  const [, api, stream, suffix] = /^(DIRECT|STREAM\.MSG)\.GET\.([^.]+)(?:\.(.+))?/.exec(call) ?? [];
  if (stream === undefined) return undefined;
  const entry = parseKvSubject(suffix ?? readJsonField(message, 'last_by_subj'));
  return {
    text: entry ? `KV get ${entry.key}` : joinPresent(['GET', stream, suffix, textOf(message)]),
    details: message.subject,
    role: 'read',
    fields: entry ? nameKvCall(message.subject, 'get', entry) : nameSubject(message.subject, `GET ${stream}`),
    readReply(reply) {
      const isDirect = api === 'DIRECT';
      if (isDirect ? reply.status.startsWith('404') : readJsonField(reply, 'err_code') === NO_MESSAGE_FOUND)
        return { text: 'not found' };
      const sequence = isDirect ? readNatsHeader(reply, 'Nats-Sequence') : readJsonField(reply, 'seq');
      if (sequence === undefined) return undefined;
      const subject = isDirect ? readNatsHeader(reply, 'Nats-Subject') : readJsonField(reply, 'subject');
      const stored = isDirect ? reply : unwrapStoredMessage(reply);
      const key = entry ?? parseKvSubject(subject);
      const value = key ? formatKvValue(key, stored) : textOf(stored);
      return { text: joinPresent(key ? ['rev', sequence, value] : [`#${sequence}`, subject, value]), details: value };
    },
  };
}

function unwrapStoredMessage(reply: NatsWireMessage): Content {
  const decode = (name: string) => Buffer.from(readJsonField(reply, name) ?? '', 'base64');
  const payload = decode('data');
  return { headers: parseNatsHead(decode('hdrs')).headers, payload, size: payload.length };
}

function readRemoval(content: Content): 'delete' | 'purge' | undefined {
  const operation = readNatsHeader(content, 'KV-Operation');
  return operation === 'DEL' ? 'delete' : operation === 'PURGE' ? 'purge' : undefined;
}

function formatKvValue({ key }: KvKey, content: Content): string {
  if (readRemoval(content) !== undefined) return '(deleted)';
  const value = textOf(content);
  if (rememberIfSecret(key, value)) return WIRE_MASK;
  // A watcher may ask for headers only.
  return value || (readNatsHeader(content, 'Nats-Msg-Size') === undefined ? '""' : '');
}

function nameKvCall(subject: string, verb: string, { bucket, key }: KvKey): RequestFields {
  const keys = generalizeIds(key);
  return { ...nameSubject(subject, `KV ${verb} ${/\w/.test(keys) ? keys : bucket}`), resources: [`${bucket}.${key}`] };
}

function nameMessage(verb: string, message: NatsWireMessage): RequestFields {
  const { subject } = message;
  const content = joinPresent([subject, readNatsHeader(message, 'Nats-Msg-Id'), textOf(message)]);
  return {
    ...nameSubject(subject, `${verb} ${generalizeSubject(subject)}`),
    ...(!/^(?:\$|_INBOX)/.test(subject) && { content }),
  };
}

function nameSubject(subject: string, label: string): RequestFields {
  return { topic: subject, message: generalizeSubject(subject), label };
}

function textOf({ payload, size }: Content): string {
  return formatPayload(payload, size);
}

/** Reads a scalar at any depth of the API's JSON, which cannot be parsed if only its start was kept. */
function readJsonField({ payload }: Content, name: string): string | undefined {
  const [, text, word] = new RegExp(`"${name}": ?(?:"((?:[^"\\\\]|\\\\.)*)|(\\w+))`).exec(payload.toString()) ?? [];
  return text ?? word;
}
