import { createTransactionsBuilder } from '../../../src/history/transactions/builder.js';
import { type Transactions, TX_OUTCOME } from '../../../src/history/transactions/model.js';

/**
 * Parses a register log with one transaction per line, in order of completion. In `0: w x 1; r y 2; r z -`, session 0
 * writes x, reads y, and reads the initial state of z. `1 info: ...` and `1 fail: ...` set the outcome. `2 4..7: ...`
 * runs from event 4 to event 7. Transactions without such a range run one after another.
 */
export function parseRegisterLog(lines: readonly string[], options: Partial<Transactions> = {}): Transactions {
  const builder = createTransactionsBuilder('register', { hasRealTime: true, enforcesSessionOrder: false, ...options });
  for (const [t, line] of lines.entries()) {
    const [, session, outcome = 'ok', from, to, operations] =
      /^(\d+)(?: (ok|info|fail))?(?: (\d+)\.\.(\d+))?: (.*)$/.exec(line)!;
    const rows = from === undefined ? [2 * t, 2 * t + 1] : [Number(from), Number(to)];
    builder.begin(Number(session), TX_OUTCOME[outcome as 'ok'], rows[0]!, rows[1]!);
    for (const operation of operations!.split('; ')) {
      const [kind, key, value] = operation.split(' ');
      if (kind === 'w') builder.write(key!, Number(value));
      else builder.read(key!, value === '-' ? null : value === '?' ? undefined : Number(value));
    }
    builder.end();
  }
  return builder.done();
}
