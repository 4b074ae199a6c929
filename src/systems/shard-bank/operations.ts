import type { ClientProgram, Operation } from '../../workload/operation.js';
import { payment, reading, resultIn } from '../sharded/questions.js';
import { askOne, contactsOf, payBetween } from './coordinator.js';

const transfer: ClientProgram = {
  says: 'pay an amount from one item to another; the client coordinates what concerns two clusters',
  ...payment({
    via: { type: 'string', format: 'node', description: "the contact server of the receiver's cluster" },
  }),
  contacts: { via: 'to' },
  *program({ from, to, amount, via }, client) {
    const asked = { tx: client.tx, from: String(from), to: String(to), amount: amount as number };
    const payer = contactsOf(client, asked.from, client.at);
    const receiver = contactsOf(client, asked.to, via as string | undefined);
    if (!payer.includes(receiver[0]!)) return yield* payBetween(asked, [payer, receiver]);
    const answer = yield* askOne(payer, { type: 'transfer', ...asked });
    return answer?.type === 'transfer_ok' ? { result: resultIn(answer) } : undefined;
  },
};

function read(which: 'latest' | 'copy', says: string): ClientProgram {
  return {
    says,
    ...reading,
    *program({ account }, client) {
      const nodes = contactsOf(client, String(account), client.at);
      const answer = yield* askOne(nodes, { type: 'balance', account: String(account), read: which });
      return answer?.type === 'balance_ok' ? { result: resultIn(answer) } : undefined;
    },
  };
}

export const OPERATIONS: Record<string, Operation> = {
  transfer,
  balance: read('latest', 'read an item as it is after all that was answered before'),
  'balance-copy': read('copy', 'read an item from the copy of the node asked'),
};
