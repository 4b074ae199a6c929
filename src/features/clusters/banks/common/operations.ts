import { hasSubsetSum } from '../../../../../checkers/engines/sums/subset-sum.js';
import { nodeTransferOperation } from '../../../../banks/common/node-transfer.js';
import type { Body } from '../../../../hosts/node-api/message.js';
import type { ClientProgram } from '../../../../system/clients/operation.js';
import type { EndedOperation } from '../../../../system/system.js';

/** The operations of the course banks as an adapter serves them. A result has what the client knew, besides the reply. */

type Fields = Record<string, unknown>;

const NO_ARGUMENTS = { arguments: { type: 'object', additionalProperties: false, properties: {} }, draw: () => ({}) };

export function parseDecision({ result }: Body): Fields | undefined {
  return result === 'applied' || result === 'refused' ? { result } : undefined;
}

/** Builds a transfer from the account of the contacted member to that of another. */
export function ownTransferOperation(name: string): ClientProgram {
  const {
    says,
    arguments: schema,
    draw,
  } = nodeTransferOperation(name, "move an amount from the member's account to another");
  return {
    says,
    arguments: schema,
    draw,
    *program({ to, amount, tx: given }, client) {
      const tx = given ?? client.tx;
      const reply = yield { ask: [{ to: client.at, body: { type: name, tx, from: client.at, to, amount } }] };
      const decision = parseDecision(reply!.body);
      return decision && { result: { ...decision, tx } };
    },
  };
}

export const OWN_BALANCE_OPERATION: ClientProgram = {
  says: "read the balance of the member's own account",
  ...NO_ARGUMENTS,
  *program(_args, { at }) {
    const { balance } = (yield { ask: [{ to: at, body: { type: 'balance', account: at } }] })!.body;
    return typeof balance === 'number' ? { result: { result: 'read', account: at, balance } } : undefined;
  },
};

const SIGNS: Readonly<Record<string, number>> = { deposit: 1, withdraw: -1 };

/**
 * Whether a final read reflects every acknowledged change. The messages of members are invisible, so silence does not show
 * that no money is on its way. `only` is the account of operations that name none.
 */
export function reflectsAllChanges(result: Fields, ended: readonly EndedOperation[], initial: Record<string, number>) {
  const [only] = Object.keys(initial);
  const balances = Object.entries((result.balances ?? { [String(result.account ?? only)]: result.balance }) as Fields);
  return balances.every(([account, balance]) => {
    let missing = Number(balance) - (initial[account] ?? 0);
    const doubts: number[] = [];
    for (const { name, at, arguments: args, kind, result: outcome } of ended) {
      const { from = at, to, amount = 0 } = args;
      const sign = to === undefined ? (SIGNS[name] ?? 0) : Number(to === account) - Number(from === account);
      if (kind === 'info' && sign !== 0) doubts.push(sign * Number(amount));
      else if (outcome.result === 'applied') missing -= sign * Number(amount);
    }
    return hasSubsetSum(missing, doubts) !== false;
  });
}
