import type { History } from '../../../../history/history.js';
import {
  addExact,
  type ExactNumber,
  isExactNumber,
  isNegative,
  minExact,
  subtractExact,
} from '../../../../support/exact-numbers.js';
import type { ReplayableLog, ReplayableOperation } from './replay.js';

/** An account whose initial balance is not known until its first read. */
interface PlainAccount {
  initial?: ExactNumber;
  /** The sum of the transfers so far, and its lowest value. */
  change: ExactNumber;
  lowestChange: ExactNumber;
}

/** A Jepsen bank test: transfers that must be covered, and reads of balances. */
export function replayableBank(history: History): ReplayableLog {
  const allowsOverdraft = history.header.config.negativeBalances === true;
  const accounts = new Map<string, PlainAccount>();
  function accountOf(name: unknown): PlainAccount {
    if (!accounts.has(String(name))) accounts.set(String(name), { change: 0, lowestChange: 0 });
    return accounts.get(String(name))!;
  }
  const wasNeverOverdrawn = ({ initial, lowestChange }: PlainAccount) =>
    allowsOverdraft || initial === undefined || !isNegative(addExact(initial, lowestChange));

  function transfer({ from, to, amount }: Record<string, unknown>): boolean {
    if (!isExactNumber(amount)) return false;
    const source = accountOf(from);
    source.change = subtractExact(source.change, amount);
    source.lowestChange = minExact(source.lowestChange, source.change);
    accountOf(to).change = addExact(accountOf(to).change, amount);
    return wasNeverOverdrawn(source);
  }

  function read({ balances }: Record<string, unknown>): boolean {
    return Object.entries(balances ?? {}).every(([name, balance]) => {
      if (!isExactNumber(balance)) return false;
      const account = accountOf(name);
      account.initial ??= subtractExact(balance, account.change);
      return addExact(account.initial, account.change) === balance && wasNeverOverdrawn(account);
    });
  }

  const operations = new Map<number, ReplayableOperation>();
  for (let event = 0; event < history.length; event++) {
    const { k: kind } = history.kinds[history.kind[event]];
    const invoke = kind === 'invoke' ? event : history.ref[event];
    const end = kind === 'ok' ? event : -1;
    if (kind === 'fail') operations.delete(invoke);
    else if (history.body(invoke).do === 'transfer')
      operations.set(invoke, { end, apply: () => transfer(history.body(invoke)) });
    else if (kind === 'ok') operations.set(invoke, { end, apply: () => read(history.body(end)) });
  }
  return operations;
}
