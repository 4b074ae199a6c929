import { integerIn } from '../../hosts/node-api/random.js';
import type { SingleRequestOperation } from '../../system/clients/operation.js';
import { createReplyParser, TX_ARGUMENT } from '../../system/clients/operation-builders.js';

/** Builds an operation that transfers an amount from the contacted node's account to another node's account. */
export function nodeTransferOperation(name: string, says: string): SingleRequestOperation {
  return {
    says,
    arguments: {
      type: 'object',
      additionalProperties: false,
      required: ['to', 'amount'],
      properties: { to: { type: 'string', format: 'node' }, amount: { type: 'integer' }, tx: TX_ARGUMENT },
    },
    draw({ at, nodes, sampler, amount: [low, high], draw: random }) {
      const others = nodes.filter((node) => node !== at);
      return {
        to: sampler?.pair(random)[1] ?? others[integerIn(random('to'), 0, others.length - 1)] ?? at,
        amount: integerIn(random('amount'), low, high),
      };
    },
    request: ({ to, amount, tx }, newTx) => ({ type: name, to, amount, tx: tx ?? newTx }),
    outcome: createReplyParser(name, 'applied', 'refused'),
  };
}
