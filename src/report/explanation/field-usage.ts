import { oncePerHistory } from '../../../checkers/base/once-per-history.js';
import { rowsOfKind } from '../../../checkers/evidence/events/event-index.js';
import type { History } from '../../history/history.js';
import { isBetweenNodes } from './messages.js';

/** What a run shows about the fields of the messages between its nodes, whatever their protocol. */
export interface FieldUsage {
  /** Fields in which a retransmission differs from the original. */
  counters: ReadonlySet<string>;
  /** Fields that tell a reader nothing: random IDs, encoded payloads, constant headers, and what is always null. */
  noise: ReadonlySet<string>;
}

const MAX_SAMPLED_MESSAGES = 2000;
const KNOWN_COUNTERS = ['clock', 'vclock', 'round'];
/** The labels treat these fields themselves. */
const EXEMPT_FIELDS = new Set(['type', 'tx', 'msg_id', 'in_reply_to']);
/** A field that so many types of message have, and that no sender ever changes, is a header such as its address. */
const MIN_TYPES_WITH_HEADER = 4;
/** Base64, a UUID or a long number, but not a hash, which the labels shorten. */
const OPAQUE_TEXT = /^(?![0-9a-f]{32,}$)[\w+/=:.-]{12,}$/;
/** A counter has more distinct values than the operations account for, by at least this many. */
const MIN_COUNTER_VALUES = 8;

interface FieldSamples {
  values: Set<unknown>;
  /** The distinct pairs of a sender and a value, and the distinct senders. */
  sentValues: Set<string>;
  senders: Set<string>;
  /** The types of the messages that have it. */
  types: Set<number>;
  /** How often it differed from the previous message of its type on its link, and how often it did not. */
  changes: number;
  repeats: number;
}

export const fieldUsageOf = oncePerHistory((history: History): FieldUsage => {
  const operations = rowsOfKind(history, 'client', 'invoke').length;
  const fields = [...sampleFields(history)].filter(([name]) => !EXEMPT_FIELDS.has(name));
  const namesWhere = (test: (samples: FieldSamples, name: string) => boolean) =>
    fields.flatMap(([name, samples]) => (test(samples, name) ? [name] : []));
  const isCounter = ({ values, changes, repeats }: FieldSamples) =>
    values.size >= 2 * operations + MIN_COUNTER_VALUES && changes > 4 * repeats;
  const isNoise = ({ values, sentValues, senders, types }: FieldSamples, name: string) => {
    if (values.size === 0) return true;
    const areTexts = [...values].every((value) => typeof value === 'string');
    const texts = areTexts ? ([...values] as string[]) : [];
    // Long words, such as the names of phases, have no digits.
    if (texts.some((text) => /\d/.test(text)) && texts.every((text) => OPAQUE_TEXT.test(text))) return true;
    const isHeader = types.size >= MIN_TYPES_WITH_HEADER && sentValues.size === senders.size;
    return isHeader && (areTexts || (/version/i.test(name) && !values.has(NESTED)));
  };
  return { counters: new Set([...KNOWN_COUNTERS, ...namesWhere(isCounter)]), noise: new Set(namesWhere(isNoise)) };
});

function sampleFields(history: History): Map<string, FieldSamples> {
  const fields = new Map<string, FieldSamples>();
  const previous = new Map<string, unknown>();
  const sends = rowsOfKind(history, 'relay', 'send').filter((row) => isBetweenNodes(history, row));
  for (const row of sends.subarray(0, MAX_SAMPLED_MESSAGES)) {
    const sender = history.processes[history.process[row]!]!.participant;
    for (const [name, value] of listLeaves(history.body(row), 0)) {
      const samples = fields.getOrInsertComputed(name, () => ({
        values: new Set<unknown>(),
        sentValues: new Set<string>(),
        senders: new Set<string>(),
        types: new Set<number>(),
        changes: 0,
        repeats: 0,
      }));
      if (value !== null) samples.values.add(value);
      samples.sentValues.add(`${sender} ${String(value)}`);
      samples.senders.add(sender);
      samples.types.add(history.type[row]!);
      const link = `${sender} ${history.to[row]} ${history.type[row]} ${name}`;
      if (previous.has(link)) samples[previous.get(link) === value ? 'repeats' : 'changes']++;
      previous.set(link, value);
    }
  }
  return fields;
}

const MAX_DEPTH = 3;
const MAX_FIELDS = 32;

/** Stands for the value of a field that is a record or a list. */
const NESTED = Symbol();

/** Lists the fields of a body and of the records in it. A list counts with its first element. */
function listLeaves(body: object, depth: number): [string, unknown][] {
  return Object.entries(body)
    .slice(0, MAX_FIELDS)
    .flatMap(([name, field]): [string, unknown][] => {
      if (typeof field !== 'object' || field === null) return [[name, field]];
      const value = Array.isArray(field) ? field[0] : field;
      const hasFields = typeof value === 'object' && value !== null && depth < MAX_DEPTH;
      return [[name, NESTED], ...(hasFields ? listLeaves(value, depth + 1) : [])];
    });
}
