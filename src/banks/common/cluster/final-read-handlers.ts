import type { Handlers, NodeContext } from '../../../hosts/node-api/program.js';
import type { TransactionOutcome } from '../paxos/participant.js';
import type { ClusterAccounts } from './accounts.js';

/** Accounts per page of a `dump`. */
const PAGE_SIZE = 500;

/** Handles the harness's final read: `dump` lists the accounts page by page, and `outcome` looks up a transfer. */
export function createFinalReadHandlers(
  node: NodeContext,
  accounts: ClusterAccounts,
  outcome: (tx: string) => TransactionOutcome<unknown> | undefined,
): Pick<Handlers, 'dump' | 'outcome'> {
  return {
    dump(message) {
      const names = accounts.names();
      // Compare numbers, because the last account of the previous page may have moved away.
      const start = names.findLastIndex((name) => Number(name) <= Number(message.body.after)) + 1;
      const page = names.slice(start, start + PAGE_SIZE).map((account) => ({ account, ...accounts.read(account) }));
      const more = start + PAGE_SIZE < names.length;
      node.reply(message, { type: 'dump_ok', accounts: page, more, ...(start === 0 && { held: accounts.held() }) });
    },
    outcome(message) {
      const tx = message.body.tx as string;
      const state = outcome(tx)?.state;
      const status = state === 'commit' ? 'applied' : state === 'abort' ? 'never' : 'unknown';
      node.reply(message, { type: 'outcome_ok', tx, outcome: status });
    },
  };
}
