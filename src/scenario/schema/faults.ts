import type { CompleteRegistries } from '../registries.js';
import { embedSchema, type GrammarSchema, recordSchema, schemaRef } from './definitions.js';

const participant: GrammarSchema = { title: 'node or client', type: 'string' };

const pattern: Record<string, GrammarSchema> = {
  message: { title: 'message type', type: 'string', description: 'Type of the message.' },
  from: { ...participant, description: 'Its sender.' },
  to: { ...participant, description: 'Its receiver.' },
};

/** When a fault begins. */
const triggerKeys: Record<string, GrammarSchema> = {
  at: { ...schemaRef('duration'), description: 'It begins so long after the workload has started.' },
  when: recordSchema(
    {
      ...pattern,
      event: {
        title: 'local event',
        type: 'string',
        description: 'Instead of a message: a local event, at the moment when a node reports it.',
      },
      node: { title: 'node', type: 'string', description: 'The node that reports the event; without it: any.' },
      nth: {
        description: 'Only the nth of these, from 1; without it: every one.',
        type: 'integer',
        minimum: 1,
      },
    },
    [],
    'It strikes messages like this one; with "for", or where the fault lasts, it begins as such a message passes or a ' +
      'node reports such an event.',
  ),
};

/** What else may be said of any fault. */
const scopeKeys: Record<string, GrammarSchema> = {
  for: { ...schemaRef('duration'), description: 'It ends after so long; without it: when the workload is over.' },
  only: recordSchema(pattern, [], 'It concerns no other messages than these.'),
};

/** The list of faults: each has one trigger (at or when), and one name of a fault with what belongs to it. */
export function faultsSchema(registries: CompleteRegistries): GrammarSchema {
  const items = faultSchema(
    registries,
    { ...triggerKeys, ...scopeKeys },
    '{at: 100ms, for: 50ms, partition: [[n1], [n2, n3]]}',
  );
  return { type: 'array', items, examples: ['[{at: 100ms, for: 50ms, partition: [[n1], [n2, n3]]}]'] };
}

/** A fault that a step begins. */
export function stepFaultSchema(registries: CompleteRegistries): GrammarSchema {
  return faultSchema(registries, scopeKeys, '{partition: [[n1], [n2, n3]]}');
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

/** Keys of a fault's entry that say when and where, not what. */
export const TIMING_KEYS: readonly string[] = Object.keys({ ...triggerKeys, ...scopeKeys });
