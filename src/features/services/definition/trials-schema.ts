import { type GrammarSchema, listSchema, recordSchema, schemaRef } from '../../../scenario/schema/definitions.js';
import { operationStep } from '../../../scenario/schema/steps.js';
import type { System } from '../../../system/system.js';

export function trialsSchema(system: System | undefined): GrammarSchema {
  const { client, at, do: action } = operationStep(system).properties as Record<string, GrammarSchema>;
  const request = recordSchema({ client, at, do: action }, ['client', 'at', 'do']);
  const follows: GrammarSchema = {
    type: 'boolean',
    description:
      'For the second request: it is sent after the reply to the first, may refer to that result, and races with its background work.',
  };
  const raced = recordSchema({ client, at, do: action, follows }, ['client', 'at', 'do']);
  return recordSchema(
    {
      races: {
        ...listSchema({ ...listSchema(raced), minItems: 2, maxItems: 2 }),
        description: 'Pairs of requests. Each is sent at once, and with one request held at each conflicting step.',
      },
      breaks: {
        ...listSchema(request),
        description:
          'Requests that get a crash, a lost reply or a lost request at each step: of each operation, the first that changes the state. The others get them only at their reply.',
      },
      reads: {
        ...listSchema(request),
        description: 'Reads. What they change every time is bookkeeping, and is not compared.',
      },
      readsAfter: {
        ...listSchema(request),
        description:
          'Reads whose answers after each trial are part of the state, for data in the memory of a member. Each trial then gets fresh members.',
      },
      wait: {
        ...schemaRef('duration'),
        description: 'How long a request may cause work that no traffic announces. Default: the patience, at most 35s.',
      },
      crashes: {
        enum: ['none', 'one'],
        description:
          'For a request of breaks that makes one atomic write: no crash, or only one at its reply. Default: one at each step.',
      },
      earlyFaults: {
        type: 'boolean',
        default: false,
        description:
          'If an update of a race works only before the background work of the other, it also gets the faults of breaks at that moment.',
      },
      brief: {
        type: 'boolean',
        description: 'After a finding, skip the crashes and the less promising races of the same requests.',
      },
      keeps: {
        ...listSchema({ type: 'string' }),
        description: 'The tables and keys that the steps write. What a restart does to them is compared.',
      },
      first: {
        type: 'string',
        description: 'The name of the trial to run first. Its pair or update is then tried only until a finding.',
      },
      fresh: {
        type: 'boolean',
        default: false,
        description: 'Starts all members anew for each trial, instead of restoring the stores.',
      },
      maxSteps: { type: 'integer', minimum: 0, description: 'The most steps of one request that get trials.' },
    },
    [],
    'Requests that the checker compare tries many times, each time from the state after given and steps.',
  );
}
