import { type GrammarSchema, recordSchema, schemaRef } from './definitions.js';

const probability = { type: 'number', minimum: 0, maximum: 1, default: 0 };

export const NETWORK_SCHEMA: GrammarSchema = {
  ...recordSchema(
    {
      delay: {
        ...schemaRef('span'),
        description:
          'The delay added to every message between nodes. Default: none, or 10ms if the clients of branch-bank move by default.',
      },
      order: {
        description:
          'fifo: each link delivers in order. any: messages may be reordered, which a variable delay implies in a Maelstrom workload.',
        enum: ['fifo', 'any'],
        default: 'fifo',
      },
      loss: { ...probability, description: 'The probability that a message is lost.' },
      duplicate: { ...probability, description: 'The probability that a message is delivered twice.' },
      inbox: {
        ...schemaRef('duration'),
        description:
          'In simulation, a node handles a delivered message after a random delay of at most this long. Default: 2ms.',
      },
    },
    [],
    'Network conditions that apply for the whole run.',
  ),
  examples: ['{delay: {exponential: 5ms}}'],
};

export function limitsSchema(duration: GrammarSchema, description: string): GrammarSchema {
  return {
    ...recordSchema(
      {
        quiet: {
          ...duration,
          description:
            'The system counts as settled after this long without activity. Default: 500ms, or the longest timer of the ' +
            "system's nodes (such as an election timeout) if that is longer.",
        },
        settle: {
          ...duration,
          description:
            'The maximum time that the run may take to settle, and that an "until" step waits. Default: 30s, or ten times the longest idle time or "patience" if that is longer.',
        },
        recovery: {
          ...duration,
          description:
            'How long the nodes keep running after the last operation and all faults have ended, before the run settles and reads the final state. Default: no wait.',
        },
        patience: {
          ...duration,
          description:
            'How long the system may take to reply, to recover or to converge while no fault is active. Final reads are repeated for this long, and a shorter wait violates no rule of progress. Default: 150s if the workload has "calm", and otherwise none.',
        },
        timeout: {
          ...duration,
          description:
            'An operation without a reply after this long is indeterminate (info). Default: 5s, or 2s for members, or 40s for simulated members without faults.',
        },
        start: {
          ...duration,
          description:
            'The maximum time that a node may take to reply to init. Default: 10s, or 150s for a node in the simulator.',
        },
        timerSlack: {
          ...duration,
          description:
            'How late a timer of a simulated member may expire, so that several share a step. With 0ms, timers are exact. Default: 0.05ms or 8ms, depending on the seed.',
        },
        traffic: {
          type: 'number',
          minimum: 1,
          description:
            'Multiplies the limits on how many messages, packets and events the nodes may send. A run that exceeds one is aborted with exit code 4. Default: 1.',
        },
      },
      [],
      description,
    ),
    examples: ['{timeout: 5s}'],
  };
}
