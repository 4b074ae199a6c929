import type { NodeAvailability } from './availability.js';
import { accountsOfCommand, type BankLayout } from './bank-layout.js';
import type { OutputHistoryBuilder } from './history-builder.js';
import type { TransferSet } from './input-parser.js';
import type { ClusterOutputLine } from './output-line.js';
import type { PossibleOwners } from './possible-owners.js';

export type PrintedRow = Extract<ClusterOutputLine, { kind: 'table-row' }>;
export type Balances = { [account: string]: number };

/** What is known about the accounts at the current point of the output. */
interface KnownAccounts {
  /** The accounts that the input mentions. */
  used: readonly string[];
  /** Those that may have changed since the last reset, and in the current set. */
  changed: ReadonlySet<string>;
  changedInSet: ReadonlySet<string>;
  /** Each account's balance on a current node, if no transfer has followed it. */
  lastShown: ReadonlyMap<string, number>;
  currentSet(): TransferSet;
}

/** Returns a function that decides which balances a row of PrintDB states, by listing or by omitting their accounts. */
export function createTableRowReader(
  bank: BankLayout,
  availability: NodeAvailability,
  owners: PossibleOwners,
  history: OutputHistoryBuilder,
  { used, changed, changedInSet, lastShown, currentSet }: KnownAccounts,
): (printed: PrintedRow, table: readonly ClusterOutputLine[]) => Balances | undefined {
  const { reportError, reportUnreadable, accountName } = history;
  const isUsed = new Set(used);

  /**
   * Returns a test for the accounts that a cluster's rows answer for. If an account has several possible owners, that is
   * the one that lists it. If none does, its balance must be the initial one whichever owns it.
   */
  function createOwnerTest(cluster: number, table: readonly ClusterOutputLine[]): (account: string) => boolean {
    const listed = new Map<number, Set<string>>();
    for (const row of table) {
      if (row.kind !== 'table-row' || row.balances === undefined || availability.staleSpanOf(row.node)) continue;
      const accounts = listed.get(availability.clusterOf(row.node)) ?? new Set();
      for (const [account] of row.balances) accounts.add(account);
      listed.set(availability.clusterOf(row.node), accounts);
    }
    return (account) => {
      const possible = owners.now(account);
      if (!possible.includes(cluster)) return false;
      if (listed.get(cluster)?.has(account) === true) return true;
      return possible.every((other) => other === cluster || listed.get(other)?.has(account) === false);
    };
  }

  /**
   * Unless the input asks for PrintDB, a table may list only the accounts of its own set. Returns those of earlier sets if it
   * omits all of them. A single one may simply be missing.
   */
  function findLeftOutAccounts(table: readonly ClusterOutputLine[]): Set<string> {
    const { commands } = currentSet();
    if (commands.some((command) => command.kind === 'print' && command.what === 'PrintDB')) return new Set();
    const current = new Set(commands.flatMap(accountsOfCommand));
    const earlier = new Set([...changed].filter((name) => !current.has(name)));
    const isListed = table.some((row) => row.kind === 'table-row' && row.balances?.some(([name]) => earlier.has(name)));
    return isListed || earlier.size < 2 ? new Set() : earlier;
  }

  /** Returns the balances in a table row. An account of the input that the row omits has its initial balance. */
  function balancesOfRow(printed: PrintedRow, table: readonly ClusterOutputLine[]): Balances | undefined {
    const { node, balances } = printed;
    if (balances === undefined) return undefined;
    const cluster = availability.clusterOf(node);
    const isStale = availability.staleSpanOf(node) !== undefined;
    // A node that is behind may or may not have taken part in a move, so its moved accounts are left out.
    const isComparable = (name: string) => !isStale || owners.ever(name).length === 1;
    const ownsAccount = createOwnerTest(cluster, table);
    const leftOut = findLeftOutAccounts(table);
    const own = used.filter((name) => isComparable(name) && ownsAccount(name) && !leftOut.has(name));
    const foreign = balances.find(([name]) => !(isStale ? owners.ever : owners.now)(name).includes(cluster));
    if (foreign !== undefined)
      reportError(`n${node} lists account ${accountName(foreign[0])}, which belongs to another cluster`, printed.line);
    // A row with an account that no transfer involves lists all accounts, even if its node is behind.
    if (!isStale || balances.some(([name]) => !isUsed.has(name))) compareWithPeers(printed, table, own);
    const valid = balances.filter((balance) => balance !== foreign && isComparable(balance[0]));
    return {
      ...Object.fromEntries(own.map((name) => [name, bank.initialBalance])),
      ...Object.fromEntries(valid),
    };
  }

  /** Looks for accounts that a row omits, although the omission may not mean that they have their initial balance. */
  function compareWithPeers(
    { node, balances, line }: PrintedRow,
    table: readonly ClusterOutputLine[],
    own: readonly string[],
  ): void {
    const others = table
      .filter((row) => row.kind === 'table-row')
      .filter((row) => row.node !== node && availability.clusterOf(row.node) === availability.clusterOf(node));
    const peers = others.filter((row) => !availability.staleSpanOf(row.node)).map((row) => new Map(row.balances));
    const listed = new Map(balances);
    const [lacking] =
      others
        .flatMap((row) => row.balances ?? [])
        .find(
          ([name, balance]) =>
            !listed.has(name) &&
            balance === bank.initialBalance &&
            (!isUsed.has(name) ||
              ((peers.length > 0 || [...listed.values()].includes(balance)) &&
                peers.every((peer) => peer.get(name) === balance))),
        ) ?? [];
    if (lacking !== undefined && listed.size > 0)
      reportUnreadable(
        `the balance of account ${accountName(lacking)} on n${node} is missing from the table on line ${line}`,
      );
    const earlier = own.find(
      (name) =>
        changed.has(name) &&
        !changedInSet.has(name) &&
        lastShown.get(name) !== bank.initialBalance &&
        ![listed, ...peers].some((row) => row.has(name)),
    );
    if (earlier !== undefined)
      history.reportDoubt(
        `the table on line ${line} omits account ${accountName(earlier)}, so it may list only the changes of its own set`,
      );
  }

  return balancesOfRow;
}
