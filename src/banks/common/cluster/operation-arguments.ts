import { HTTP_STATUS } from '../../../history/event.js';
import type { Body } from '../../../hosts/node-api/message.js';
import { integerIn } from '../../../hosts/node-api/random.js';
import type { AccountSampler, ClientProgram } from '../../../system/clients/operation.js';

/** The part of an operation that both cluster banks share: the schema of its arguments and their random generation. */
type OperationArguments = Pick<ClientProgram, 'arguments' | 'draw'>;

const account = { type: ['string', 'integer'], format: 'account' };

/** The arguments of a transfer. `extraProperties` adds optional arguments, which workloads do not generate. */
export function clusterTransferArguments(extraProperties: object = {}): OperationArguments {
  return {
    arguments: {
      type: 'object',
      additionalProperties: false,
      required: ['from', 'to', 'amount'],
      properties: { from: account, to: account, amount: { type: 'integer' }, ...extraProperties },
    },
    draw({ accounts, sampler = uniformSampler(accounts), amount: [low, high], draw }) {
      const [from, to] = sampler.pair(draw);
      return { from, to, amount: integerIn(draw('amount'), low, high) };
    },
  };
}

/** The arguments of a read of one account. */
export const CLUSTER_READ_ARGUMENTS: OperationArguments = {
  arguments: { type: 'object', additionalProperties: false, required: ['account'], properties: { account } },
  draw: ({ accounts, sampler = uniformSampler(accounts), draw }) => ({ account: sampler.one(draw) }),
};

function uniformSampler(accounts: readonly string[]): AccountSampler {
  return {
    one: (draw) => accounts[integerIn(draw('account'), 0, accounts.length - 1)]!,
    pair(draw) {
      const from = integerIn(draw('from'), 0, accounts.length - 1);
      const to = (from + integerIn(draw('to'), 1, accounts.length - 1)) % accounts.length;
      return [accounts[from]!, accounts[to]!];
    },
  };
}

/** Returns a reply's result fields, without the message type and ids. */
export function withoutEnvelope({
  type: _type,
  msg_id: _msgId,
  in_reply_to: _inReplyTo,
  [HTTP_STATUS]: _status,
  ...result
}: Body): Record<string, unknown> {
  return result;
}
