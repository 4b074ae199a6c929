import type { BankConfig } from '../../../src/banks/bank/config.js';
import type { Body } from '../../../src/hosts/node-api/message.js';
import type { NodeContext } from '../../../src/hosts/node-api/program.js';

export type BankEvidence = 'none' | 'positions' | 'journal' | 'versions';

/** The changes that one transfer made, by account. */
export interface BankRecord {
  tx: string;
  changes: [account: string, change: number][];
}

export type BankReplica = ReturnType<typeof createBankReplica>;

/** Balances, and the log of transfers that led to them. */
export function createBankReplica({ balances: initial }: BankConfig, evidence: BankEvidence) {
  const balances = { ...initial };
  const versions = Object.fromEntries(Object.keys(initial).map((account) => [account, 0]));
  const log: BankRecord[] = [];
  /** The evidence of each applied transfer. */
  const stamps = new Map<string, object>();

  function stamp(accounts: readonly string[]): object {
    if (evidence === 'none') return {};
    if (evidence !== 'versions') return { position: log.length };
    return { versions: Object.fromEntries(accounts.map((account) => [account, versions[account]])) };
  }

  function apply(record: BankRecord): void {
    for (const [account, change] of record.changes) {
      balances[account]! += change;
      versions[account]!++;
    }
    log.push(record);
    stamps.set(record.tx, stamp(record.changes.map(([account]) => account)));
  }

  function query({ type, account, start }: Body): Body {
    const name = String(account);
    if (type === 'balance') return { type: 'balance_ok', balance: balances[name], ...stamp([name]) };
    if (type === 'read') return { type: 'read_ok', balances: { ...balances }, ...stamp(Object.keys(balances)) };
    const page = log.slice(Number(start), Number(start) + JOURNAL_PAGE);
    const transfers = page.map(({ tx }) => ({ tx, ...stamps.get(tx) }));
    return { type: 'journal_ok', transfers, more: page.length === JOURNAL_PAGE };
  }

  return { balances, log, stamps, stamp, apply, query };
}

const JOURNAL_PAGE = 40;

/** Restores the replica from the disk, and returns a function that applies a transfer and writes it. */
export function recoverBankReplica({ disk }: NodeContext, replica: BankReplica): (record: BankRecord) => void {
  const text = Buffer.from(disk.contents()).toString();
  const [intact] = text.split('\0');
  const complete = text.slice(0, intact!.lastIndexOf('\n') + 1);
  if (complete.length < text.length) disk.truncate(complete.length);
  for (const line of complete.split('\n').slice(0, -1)) replica.apply(JSON.parse(line));
  return (record) => {
    replica.apply(record);
    disk.append(Buffer.from(`${JSON.stringify(record)}\n`));
  };
}

/** Bugs in the execution of a transfer. */
export const TRANSFER_BUGS = [
  'torn',
  'lost-update',
  'retry-twice',
  'lost-ack',
  'do-nothing',
  'refuse-all',
  'false-refusal',
  'overdraft',
  'ghost',
  'wrong-payee',
] as const;

/** Returns a function that executes a transfer. It ignores a repeated request whose first copy is still running. */
export function createTransferExecutor(
  node: NodeContext,
  replica: BankReplica,
  commit: (record: BankRecord) => void,
  bug?: string,
) {
  const { balances, stamps } = replica;
  const replies = new Map<string, Body | undefined>();
  const strikes = (name: string) => bug === name && node.random() < 0.1;
  return (request: Body, reply: (body: Body) => void): void => {
    const [tx, from, to] = [request.tx, request.from, request.to].map(String) as [string, string, string];
    const amount = Number(request.amount);
    const finish = (body: Body) => {
      replies.set(tx, body);
      reply(body);
    };
    const acknowledge = () =>
      finish({ type: 'transfer_ok', result: 'applied', ...(stamps.get(tx) ?? replica.stamp([from, to])) });
    const move = (debit: number, credit: number, payee = to) =>
      commit({
        tx,
        changes: [
          [from, -debit],
          [payee, credit],
        ],
      });
    if (bug !== 'retry-twice') {
      if (replies.has(tx)) return replies.get(tx) && reply(replies.get(tx)!);
      if (stamps.has(tx)) return acknowledge();
    }
    replies.set(tx, undefined);
    if (bug === 'refuse-all' || strikes('false-refusal') || (balances[from]! < amount && bug !== 'overdraft')) {
      const refusal = { type: 'transfer_ok', result: 'refused', ...replica.stamp([from]) };
      return finish(refusal);
    }
    if (bug === 'do-nothing' || strikes('lost-ack')) return acknowledge();
    if (bug === 'torn') {
      balances[from]! -= amount;
      return void node.after(2, () => {
        move(0, amount);
        acknowledge();
      });
    }
    if (bug === 'lost-update') {
      const source = balances[from]!;
      const destination = balances[to]!;
      return void node.after(1, () => {
        move(balances[from]! - (source - amount), destination + amount - balances[to]!);
        acknowledge();
      });
    }
    move(
      amount,
      amount,
      strikes('wrong-payee') ? Object.keys(balances).find((name) => name !== from && name !== to) : to,
    );
    if (strikes('ghost')) return finish({ type: 'error', code: 14, text: 'aborted' });
    acknowledge();
  };
}
