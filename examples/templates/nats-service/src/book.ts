import type { KV } from '@nats-io/kv';
import { CACHE_BALANCES, LOSE_FEE, READ_ONE_BY_ONE, SKIP_REVISION_CHECK } from './bugs';
import { write } from './store';

type Balances = Record<string, number>;

export interface Transfer {
  tx: string;
  from: string;
  to: string;
  amount: number;
}

const KEY = 'book';

/** All balances are in one key, so that a transfer is one write and a snapshot is one read. */
export function openBook(bucket: KV, opening: Balances) {
  let lastSeen = opening;

  async function load(): Promise<{ balances: Balances; revision: number }> {
    const entry = await bucket.get(KEY);
    lastSeen = entry?.json<Balances>() ?? opening;
    return { balances: { ...lastSeen }, revision: entry?.revision ?? 0 };
  }

  /** It tries again only after a conflict. After a timeout it throws, because the write may have happened. */
  async function transfer({ from, to, amount }: Transfer): Promise<'applied' | 'refused'> {
    const isValid =
      Object.hasOwn(opening, from) && Object.hasOwn(opening, to) && Number.isInteger(amount) && amount > 0;
    if (!isValid) throw new Error('a transfer needs two accounts and a positive amount');
    for (;;) {
      const { balances, revision } = await load();
      if (balances[from] < amount) return 'refused';
      balances[from] -= amount;
      balances[to] += LOSE_FEE ? amount - 1 : amount;
      const expected = SKIP_REVISION_CHECK ? undefined : revision;
      if (await write(bucket, KEY, JSON.stringify(balances), expected)) return 'applied';
    }
  }

  async function balance(account: string): Promise<number> {
    return CACHE_BALANCES ? lastSeen[account] : (await load()).balances[account];
  }

  async function read(): Promise<Balances> {
    const { balances } = await load();
    if (READ_ONE_BY_ONE) for (const account of Object.keys(balances)) balances[account] = await balance(account);
    return balances;
  }

  return { transfer, balance, read };
}
