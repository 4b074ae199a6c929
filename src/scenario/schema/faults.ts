import { DISK_CALLS } from '../../hosts/node-api/machine-faults.js';
import { PACKET_KINDS } from '../../system/faults/fault.js';
import type { CompleteRegistries } from '../registries.js';
import { embedSchema, type GrammarSchema, recordSchema, schemaRef } from './definitions.js';

const participant: GrammarSchema = { title: 'node or client', type: 'string' };

const pattern: Record<string, GrammarSchema> = {
  message: {
    title: 'message type',
    type: 'string',
    description:
      'The message type. For members, also a NATS subject, or the start of an SQL statement, a Redis command or an HTTP request.',
  },
  from: { ...participant, description: 'The sender of the message.' },
  to: { ...participant, description: 'The receiver of the message.' },
};

/** The keys of a fault's `when` that an `until` step does not have. */
const conditionKeys: Record<string, GrammarSchema> = {
  node: {
    title: 'node',
    type: 'string',
    description: 'The node that reports the event, calls its disk, prints or stalls. Default: any node.',
  },
  disk: {
    title: 'disk call',
    enum: [...DISK_CALLS],
    description:
      'Triggers just after a node makes this call to its simulated disk. A sync has then begun, but not finished.',
  },
  startup: {
    type: 'boolean',
    description:
      'With "disk" and "nth": matches the calls of the first start, before the workload begins. Default: only later calls.',
  },
  handling: {
    title: 'message type',
    type: 'string',
    description:
      'With "disk": matches only the calls that a node makes while it handles a message of this type, including those that follow its syncs. The node is then the "receiver".',
  },
  arrived: {
    type: 'boolean',
    description: 'Matches a message when it is delivered, before the receiver handles it. Default: when it is sent.',
  },
  packet: {
    title: 'packet kind',
    enum: [...PACKET_KINDS],
    description: 'Triggers when a simulated member opens a connection to another member, or sends data to it.',
  },
  silence: {
    ...schemaRef('duration'),
    description: 'With "packet: data": matches only if the sender had sent no data to the receiver for this long.',
  },
  prints: {
    title: 'regular expression',
    type: 'string',
    minLength: 1,
    maxLength: 1000,
    description:
      'Triggers when a simulated node or member prints a line that matches this regular expression. Log files do not count.',
  },
  stall: { const: true, description: 'Triggers when a thread or goroutine begins to stall.' },
  after: { ...schemaRef('duration'), description: 'Starts the fault this long after the match. Default: at once.' },
  since: {
    ...schemaRef('duration'),
    description: 'Ignores the matches before this time after the start of the workload.',
  },
  replied: {
    const: true,
    description:
      'Matches a member\'s request when its reply begins. The requester remains the "sender", and "hold" holds the reply.',
  },
  following: recordSchema(
    { ...pattern, nth: { description: 'Which match it is. Default: the first.', type: 'integer', minimum: 1 } },
    ['message'],
    "Counts a member's requests only after this one. A COMMIT that follows a statement must be on its connection.",
  ),
};

/** Returns the schema of a pattern that matches messages or local events. `byDefault` says which matches count. */
export function triggerPatternSchema(byDefault: string, description: string, moreKeys = {}): GrammarSchema {
  return recordSchema(
    {
      ...pattern,
      event: {
        title: 'local event',
        type: 'string',
        description: 'Triggers on a local event of this kind instead of a message.',
      },
      node: {
        title: 'node',
        type: 'string',
        description: 'The node that reports the event. Default: any node.',
      },
      nth: {
        description: `Triggers only on the nth match, counted from 1. Default: ${byDefault}.`,
        type: 'integer',
        minimum: 1,
      },
      ...moreKeys,
    },
    [],
    description,
  );
}

/** The keys that define when a fault starts. */
const triggerKeys: Record<string, GrammarSchema> = {
  at: { ...schemaRef('duration'), description: 'Starts the fault this long after the start of the workload.' },
  when: triggerPatternSchema(
    'every match',
    'Starts the fault at a matching message, packet, local event, disk call, printed line or stall. Without "for", a fault such as delay or loss applies only ' +
      'to the matching messages. With "for", it stays active for that duration and is not limited to them.',
    conditionKeys,
  ),
};

/** The keys that decide how long a fault lasts and which messages it affects. */
const scopeKeys: Record<string, GrammarSchema> = {
  for: {
    ...schemaRef('duration'),
    description: 'Ends the fault after this long. Default: when the workload ends, unless the fault ends by itself.',
  },
  only: recordSchema(pattern, [], 'Restricts the fault to matching messages.'),
  optional: {
    description: 'Lets the run pass, with a note, if the fault never fires or has no effect.',
    type: 'boolean',
  },
  stream: {
    description:
      "Selects the fault's random choices, so that they stay the same when other faults are removed. Default: the fault's position, counted from 1.",
    type: 'integer',
    minimum: 1,
  },
};

const until: GrammarSchema = {
  ...recordSchema(
    {
      event: { title: 'local event', type: 'string', description: 'The kind of the event.' },
      node: { title: 'node', type: 'string', description: 'The node that reports the event. Default: any node.' },
      message: { title: 'message type', type: 'string', description: 'The type of the message, instead of an event.' },
    },
    [],
    'Ends the fault at the next matching local event or message, if that comes before "for" has passed.',
  ),
  minProperties: 1,
};

/** Returns the schema of `faults`. Each entry has one trigger (`at` or `when`) and one fault with its options. */
export function faultsSchema(registries: CompleteRegistries): GrammarSchema {
  const items = faultSchema(
    registries,
    { ...triggerKeys, ...scopeKeys, until },
    '{at: 100ms, for: 50ms, partition: [[n1], [n2, n3]]}',
  );
  return {
    description: 'The faults to inject, each with a trigger.',
    type: 'array',
    items,
    examples: ['[{at: 100ms, for: 50ms, partition: [[n1], [n2, n3]]}]'],
  };
}

/** Returns the schema of a fault that a step starts. */
export function stepFaultSchema(registries: CompleteRegistries): GrammarSchema {
  const when = triggerPatternSchema(
    'the first',
    'Postpones the fault until a matching message or local event, counted from this step. The next step does not wait.',
    conditionKeys,
  );
  return faultSchema(registries, { when, ...scopeKeys }, '{partition: [[n1], [n2, n3]]}');
}

function faultSchema(
  registries: CompleteRegistries,
  timing: Record<string, GrammarSchema>,
  example: string,
): GrammarSchema {
  return {
    title: 'fault',
    anyOf: Object.entries(registries.faults).map(([name, fault]) => {
      const siblings = Object.fromEntries(
        Object.entries(fault.siblings ?? {}).map(([key, schema]) => [key, embedSchema(schema)]),
      );
      const value = { ...embedSchema(fault.schema), description: fault.says };
      return recordSchema({ [name]: value, ...siblings, ...timing }, [name], fault.says);
    }),
    examples: [example],
  };
}

/** The keys that all faults share, as opposed to a fault's own options. */
export const FAULT_TIMING_SCHEMAS = { ...triggerKeys, ...scopeKeys, until };
