import { transferRequestsOf } from '../../../../checkers/evidence/bank/transfer-requests.js';
import { ownershipTimelineOf } from '../../../../checkers/evidence/replicas/ownership.js';
import { UsageError } from '../../../app/usage-error.js';
import type { LayoutFlags, ProblemOfFile } from '../../../banks/reshard/problem-of-file.js';
import type { History } from '../../../history/history.js';
import { pluralize } from '../../../support/text/pluralize.js';

/** Takes the placement at the end of a history, and every transfer that a client requested, whatever its outcome. */
export function problemOfHistory(history: History, name: string, flags: LayoutFlags): ProblemOfFile {
  const { groups, accounts } = history.header;
  if (groups === undefined)
    throw new UsageError(`${name} is not the history of a sharded bank. Pass a run of paxos-bank or shard-bank.`);
  const { names: clusters, ofAccount } = ownershipTimelineOf(history);
  const owners = new Map(Object.keys(accounts).map((account) => [account, clusters[ofAccount(account)]]));
  requireRecorded('--clusters', flags.clusters, clusters.length, name);
  requireRecorded('--items', flags.items, owners.size, name);
  const members = new Map(clusters.map((cluster) => [cluster, [] as string[]]));
  for (const [account, owner] of owners) members.get(owner)!.push(account);

  const requested = [...transferRequestsOf(history).values()].filter(({ to }) => to !== '');
  const transactions = requested
    .map(({ account, to }) => [account, to])
    .filter((transfer) => transfer.every((account) => owners.has(account)));
  const skipped = requested.length - transactions.length;
  return {
    clusters,
    ownerOf: (account) => owners.get(account),
    accountsOf: (cluster) => members.get(cluster)!,
    sizes: Object.fromEntries(clusters.map((cluster) => [cluster, members.get(cluster)!.length])),
    transactions,
    warnings: skipped > 0 ? [`${name}: ignoring ${pluralize(skipped, 'transfer')} with an unknown account.`] : [],
  };
}

function requireRecorded(flag: string, given: number | undefined, recorded: number, name: string): void {
  if (given !== undefined && given !== recorded)
    throw new UsageError(
      `${flag} is ${given}, but ${name} has ${recorded}. Omit ${flag}: a history records its layout.`,
    );
}
