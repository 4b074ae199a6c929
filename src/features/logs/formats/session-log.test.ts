import * as fc from 'fast-check';
import { formatImportedTransactions } from '../../../../test/support/history/format-transactions.js';
import type { History } from '../../../history/history.js';
import { LOG_FORMATS } from '../../../history/logs/read-log.js';
import { createLogSource } from '../../../history/logs/source.js';

// The same sessions must import identically from the Plume, AWDIT and dbcop formats.
interface Operation {
  isWrite: boolean;
  key: bigint;
  /** 0n is the initial value. */
  value: bigint;
}
interface Transaction {
  isCommitted: boolean;
  operations: Operation[];
}
type Sessions = Transaction[][];

const integer = fc.oneof(
  fc.bigInt({ min: 0n, max: 4n }),
  fc.bigInt({ min: 2n ** 53n - 2n, max: 2n ** 53n + 2n }),
  fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
);
const operation = fc.record({ isWrite: fc.boolean(), key: integer, value: integer });
const sessions = (isCommitted: fc.Arbitrary<boolean>): fc.Arbitrary<Sessions> =>
  fc
    .array(
      fc.array(fc.record({ isCommitted, operations: fc.array(operation, { minLength: 1, maxLength: 4 }) }), {
        minLength: 1,
        maxLength: 3,
      }),
      { minLength: 1, maxLength: 4 },
    )
    .map(withUniqueWrites);

/** Adjusts the written values so that they are unique per key and never 0. */
function withUniqueWrites(plan: Sessions): Sessions {
  const written = new Set<string>();
  return plan.map((session) =>
    session.map((transaction) => ({
      ...transaction,
      operations: transaction.operations.map((op) => {
        let { value } = op;
        while (op.isWrite && (value === 0n || written.has(`${op.key} ${value}`))) value++;
        if (op.isWrite) written.add(`${op.key} ${value}`);
        return { ...op, value };
      }),
    })),
  );
}

function read(format: string, text: string): History {
  return LOG_FORMATS[format]!.read(createLogSource(Buffer.from(text), 'log'), {});
}

const asPlume = (plan: Sessions) => {
  let t = 0;
  const lines = plan.flatMap((session, s) =>
    session.flatMap(({ operations }) => {
      const name = t++;
      return operations.map(({ isWrite, key, value }) => `${isWrite ? 'w' : 'r'}(${key},${value},${s},${name})`);
    }),
  );
  return lines.join('\n');
};

const asAwdit = (plan: Sessions) =>
  `${plan
    .map((session) =>
      session
        .map(({ operations }) =>
          operations.map(({ isWrite, key, value }) => `${isWrite ? 'w' : 'r'} ${key} ${value}`).join('\n'),
        )
        .join('\n----\n'),
    )
    .join('\n====\n')}\n`;

function asDbcop(plan: Sessions, event: (op: Operation) => string, committed: string): string {
  const texts = plan.map((session) => {
    const transactions = session.map(
      ({ isCommitted, operations }) => `{"${committed}":${isCommitted},"events":[${operations.map(event).join()}]}`,
    );
    return `[${transactions.join()}]`;
  });
  return `[${texts.join()}]`;
}

const taggedEvent = ({ isWrite, key, value }: Operation) =>
  isWrite
    ? `{"Write":{"variable":${key},"version":${value}}}`
    : `{"Read":{"version":${value === 0n ? null : value},"variable":${key}}}`;
const arrayEvent = ({ isWrite, key, value }: Operation) =>
  `["${isWrite ? 'w' : 'r'}",${key},${value === 0n ? null : value}]`;
const legacyEvent = ({ isWrite, key, value }: Operation) =>
  `{"write":${isWrite},"variable":${key},"value":${value},"success":true}`;

const asDbcopText = (plan: Sessions) =>
  plan
    .map((session) =>
      session
        .map(({ isCommitted, operations }) => {
          const events = operations.map(
            ({ isWrite, key, value }) => `${key}${isWrite ? ':=' : '=='}${!isWrite && value === 0n ? '?' : value}`,
          );
          return `[${events.join(' ')}]${isCommitted ? '' : '!'}`;
        })
        .join('\n'),
    )
    .join('\n---\n');

/** Quotes the keys, because every variable in dbcop's text format is a string. */
const withQuotedKeys = (lines: string[]) => lines.map((line) => line.replaceAll(/([rw]) (\d+) /g, '$1 "$2" '));

test('imports committed transactions identically from all formats', async () => {
  await fc.assert(
    fc.property(sessions(fc.constant(true)), (plan) => {
      const plume = formatImportedTransactions(read('plume', asPlume(plan)));
      expect(formatImportedTransactions(read('awdit', asPlume(plan)))).toEqual(plume);
      expect(formatImportedTransactions(read('awdit', asAwdit(plan)))).toEqual(plume);
      expect(formatImportedTransactions(read('dbcop', asDbcop(plan, taggedEvent, 'committed')))).toEqual(plume);
      expect(formatImportedTransactions(read('dbcop', asDbcopText(plan)))).toEqual(withQuotedKeys(plume));
    }),
    { seed: 17, numRuns: 60 },
  );
});

test('imports aborted transactions identically from all dbcop formats', async () => {
  await fc.assert(
    fc.property(sessions(fc.boolean()), (plan) => {
      const expected = formatImportedTransactions(read('dbcop', asDbcop(plan, taggedEvent, 'committed')));
      expect(formatImportedTransactions(read('dbcop', asDbcop(plan, arrayEvent, 'committed')))).toEqual(expected);
      expect(
        formatImportedTransactions(read('dbcop', `{"info":"x","data":${asDbcop(plan, legacyEvent, 'success')}}`)),
      ).toEqual(expected);
      expect(formatImportedTransactions(read('dbcop', asDbcopText(plan)))).toEqual(withQuotedKeys(expected));
    }),
    { seed: 19, numRuns: 60 },
  );
});
