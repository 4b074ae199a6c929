import { integerIn } from '../../node-api/random.js';
import type { SingleRequestOperation } from './operation.js';

/** Builds an operation that transfers an amount from the contacted node's account to another node's account. */
export function nodeTransferOperation(name: string, says: string): SingleRequestOperation {
  return {
    says,
    arguments: {
      type: 'object',
      additionalProperties: false,
      required: ['to', 'amount'],
      properties: { to: { type: 'string', format: 'node' }, amount: { type: 'integer' } },
    },
    draw({ at, nodes, amount: [low, high], draw: random }) {
      const others = nodes.filter((node) => node !== at);
      return {
        to: others[integerIn(random('to'), 0, others.length - 1)] ?? at,
        amount: integerIn(random('amount'), low, high),
      };
    },
    request: ({ to, amount }, tx) => ({ type: name, to, amount, tx }),
    outcome: createReplyParser(name, 'applied', 'refused'),
  };
}

/** Builds an operation that takes no arguments and has one possible `result`. */
export function noArgumentOperation(name: string, result: string, says: string): SingleRequestOperation {
  return {
    says,
    arguments: { type: 'object', additionalProperties: false, properties: {} },
    draw: () => ({}),
    request: () => ({ type: name }),
    outcome: createReplyParser(name, result),
  };
}

/**
 * Builds a parser for `<name>_ok` replies with one of these results. It keeps all fields but the type and message IDs.
 */
export function createReplyParser(name: string, ...results: string[]): SingleRequestOperation['outcome'] {
  return ({ type, msg_id: _msgId, in_reply_to: _inReplyTo, ...result }) =>
    type === `${name}_ok` && results.includes(result.result as string) ? { result } : undefined;
}
