import type { History } from '../../../../history/history.js';
import type { ReplayableLog, ReplayableOperation } from './replay.js';

/** An account whose initial balance is not known until its first read. */
interface PlainAccount {
  initial?: number;
  /** The sum of the transfers so far, and its lowest value. */
  change: number;
  lowestChange: number;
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
    allowsOverdraft || initial === undefined || initial + lowestChange >= 0;

  function transfer({ from, to, amount }: Record<string, unknown>): boolean {
    if (typeof amount !== 'number') return false;
    const source = accountOf(from);
    source.change -= amount;
    source.lowestChange = Math.min(source.lowestChange, source.change);
    accountOf(to).change += amount;
    return wasNeverOverdrawn(source);
  }

  function read({ balances }: Record<string, unknown>): boolean {
    return Object.entries(balances ?? {}).every(([name, balance]) => {
      const account = accountOf(name);
      account.initial ??= balance - account.change;
      return account.initial + account.change === balance && wasNeverOverdrawn(account);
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
