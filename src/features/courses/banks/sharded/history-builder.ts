import { displayNameOfAccount } from '../../../../history/account-names.js';
import type { OutputWarning } from '../../course/assignment.js';

/** Builds a history of client operations from an assignment output. Times are logical: only their order matters. */
export interface OutputHistoryBuilder {
  /** Advances the logical clock and returns the new time. */
  tick(): number;
  /** Adds an operation that spans two times. The response `info` means that its outcome is unknown. */
  addOperation(
    client: string,
    span: readonly [from: number, to: number],
    request: object,
    response: object | 'info',
  ): void;
  /** Reports an output line that is wrong in any order of the operations. */
  reportError(why: string, line: number): void;
  /** Reports that the response to a command is missing or cannot be parsed. The verdict is then unknown. */
  reportUnreadable(why: string): void;
  /** Reports that the output may have been misread. It can then still pass, but cannot fail. */
  reportDoubt(why: string): void;
  /** Returns the name that the input has for an account. */
  accountName(account: string): string;
  clients(): string[];
  lines(): string[];
}

/** Accounts are numbers up to here. With `hasLetters`, the history names them as the input does. */
export function createOutputHistoryBuilder(hasLetters: boolean, warn: OutputWarning): OutputHistoryBuilder {
  const events: { at: number; event: object }[] = [];
  const clients = new Set<string>();
  let hasDoubt = false;
  let now = 0;
  const tick = () => ++now;
  const accountName = (account: string) => displayNameOfAccount({ accountLetters: hasLetters }, account);

  function withLetters(key: string, value: unknown): unknown {
    if (key === 'from' || key === 'to' || key === 'account') return accountName(value as string);
    if (key !== 'balances') return value;
    return Object.fromEntries(Object.entries(value as object).map(([name, balance]) => [accountName(name), balance]));
  }

  const addOperation: OutputHistoryBuilder['addOperation'] = (client, [from, to], request, response) => {
    clients.add(client);
    const completion = response === 'info' ? { k: 'info' } : { k: 'ok', body: response };
    events.push({ at: from, event: { v: 'client', k: 'invoke', node: client, body: request } });
    events.push({ at: to, event: { v: 'client', node: client, ...completion } });
  };
  return {
    tick,
    addOperation,
    accountName,
    reportDoubt(why) {
      if (!hasDoubt) warn(why, 'fail');
      hasDoubt = true;
    },
    reportError: (why, line) =>
      void events.push({ at: tick(), event: { v: 'run', k: 'misprint', why, body: { line } } }),
    reportUnreadable: (why) => addOperation('reader', [tick(), tick()], { do: 'balance' }, { unread: why }),
    clients: () => [...clients],
    lines: () =>
      events
        .sort((a, b) => a.at - b.at)
        .map(({ event }) => JSON.stringify(event, hasLetters ? withLetters : undefined)),
  };
}
