import { integerIn } from '../../node-api/random.js';
import type { SingleRequestOperation } from './operation.js';

/** An operation that pays an amount from the account of the node asked to the account of another node. */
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

/** An operation without arguments, with the one `result` that it can have. */
export function noArgumentOperation(name: string, result: string, says: string): SingleRequestOperation {
  return {
    says,
    arguments: { type: 'object', additionalProperties: false, properties: {} },
    draw: () => ({}),
    request: () => ({ type: name }),
    outcome: createReplyParser(name, result),
  };
}

/** Reads a reply of the type `<name>_ok` with one of these results: all that it tells but its envelope. */
export function createReplyParser(name: string, ...results: string[]): SingleRequestOperation['outcome'] {
  return ({ type, msg_id: _msgId, in_reply_to: _inReplyTo, ...result }) =>
    type === `${name}_ok` && results.includes(result.result as string) ? { result } : undefined;
}
