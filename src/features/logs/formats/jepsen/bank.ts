import type { CheckRequest } from '../../../../history/header.js';
import type { History } from '../../../../history/history.js';
import { minimalHeader } from '../../../../history/io/hand-written.js';
import { LogFormatError } from '../../../../history/logs/log-format-error.js';
import type { JepsenBankOptions } from '../../../../history/logs/options.js';
import type { LogSource } from '../../../../history/logs/source.js';
import { setTransactions } from '../../../../history/transactions/from-history.js';
import { TX_OUTCOME } from '../../../../history/transactions/model.js';
import { createTokenTable, formatToken, type TokenTable, tokenText } from '../../../../history/transactions/tokens.js';
import { parseExactNumber } from '../../../../support/exact-numbers.js';
import {
  createEdnLexer,
  EDN_FORM,
  type EdnLexer,
  peekEdn,
  readEdnScalar,
  skipColon,
  skipForm,
  tryLeaveList,
  unexpectedFormError,
} from '../edn/lexer.js';
import { canonicalEdnNumber } from '../edn/numbers.js';
import { ednMapToObject } from '../edn/to-js.js';
import { assembleImportedHistory, type ImportedEvents } from '../imported-events.js';
import { readClientOperations } from './clients.js';
import { NO_TOKEN, type OperationMap } from './operation-map.js';
import { countSkippedOperation, reportSkippedOperations, type SkippedOperations } from './skipped-operations.js';
import { watchUnusedArguments } from './unused-arguments.js';

/**
 * Reads a log of Jepsen's bank workload. A transfer is `:f :transfer :value {:from 0 :to 1 :amount 5}`. The `ok` of a
 * `:read` has all balances in a map or a list, and becomes `{do: 'read', balances: {...}}`. Throws LogFormatError.
 */
export function readJepsenBank(source: LogSource, isJson: boolean, options: JepsenBankOptions): History {
  const tokens = createTokenTable();
  const lexer = createEdnLexer(source.bytes, source.size, isJson, tokens);
  const skipped: SkippedOperations = new Map();
  const unusedArguments = watchUnusedArguments(lexer);
  function isIncluded(op: OperationMap): boolean {
    if (bankOperationOf(tokens, op.f) !== undefined) return true;
    countSkippedOperation(skipped, op);
    return false;
  }
  const events = readClientOperations(
    source,
    isJson,
    tokens,
    isIncluded,
    (client, outcome, completion, resultOffset, events) => {
      const { f, value, openInvoke } = client;
      if (bankOperationOf(tokens, f) === 'read') {
        if (outcome !== TX_OUTCOME.ok) return;
        if (resultOffset < 0)
          throw new LogFormatError(
            events.start[completion]!,
            'the :ok of a read has no :value',
            'expected the balances',
          );
        lexer.at = resultOffset;
        validateBalances(lexer);
        unusedArguments.add(client, resultOffset);
      } else if (value < 0 || source.bytes[value] !== 123) {
        const problem = 'the :value of a transfer is not a map';
        throw new LogFormatError(events.start[openInvoke]!, problem, 'expected :value {:from 0 :to 1 :amount 5}');
      } else {
        lexer.at = value + 1;
        validateMapEntries(lexer);
      }
    },
  );
  const checks: CheckRequest[] = [
    { name: 'money-conservation', options: {}, named: true },
    // A bank that loses every transfer has the right total too, so the transfers are compared with the reads.
    { name: 'linearizability', options: { model: 'bank' }, named: true },
  ];
  const spec = {
    ...minimalHeader().spec,
    name: 'jepsen bank',
    observation: 'balance-only' as const,
    totals: { read: 'read', transfer: 'transfer' },
  };
  const config = {
    ...(options.totalAmount !== undefined && { totalAmount: options.totalAmount }),
    negativeBalances: options.negativeBalances === true,
  };
  const history = assembleImportedHistory(events, {
    header: { run: source.name, system: 'jepsen', spec, config, checks },
    bytes: source.bytes,
    body: (row, text) => bankBody(events, row, ednMapToObject(text, isJson)),
  });
  setTransactions(history, {
    unsupported:
      "reads in Jepsen's bank workload do not show which transfers they reflect; omit --level to check the balances",
  });
  reportSkippedOperations(history, skipped, source, isJson, tokens, 'reads or transfers');
  return history;
}

/** Returns the bank operation that the token of `:f` names, if any. */
export function bankOperationOf(tokens: TokenTable, f: number): 'read' | 'transfer' | undefined {
  const name = f === NO_TOKEN ? '' : formatToken(tokens, f).replace(/^:/, '');
  return name === 'read' || name === 'transfer' ? name : undefined;
}

/** Checks that the rest of a map is well formed. */
function validateMapEntries(lexer: EdnLexer): void {
  while (peekEdn(lexer) !== 125) {
    skipForm(lexer);
    skipColon(lexer);
    skipForm(lexer);
  }
}

/**
 * Checks that every balance is nil or an integer below 2^53. Decimals without a fraction, such as 2.00M, count as
 * integers.
 */
function validateBalances(lexer: EdnLexer): void {
  const found = readEdnScalar(lexer);
  lexer.at = lexer.from;
  if (found !== EDN_FORM.map && found !== EDN_FORM.list) throw unexpectedFormError(lexer, 'a map of balances');
  lexer.at++;
  while (found === EDN_FORM.map ? peekEdn(lexer) !== 125 : !tryLeaveList(lexer)) {
    if (found === EDN_FORM.map) {
      skipForm(lexer);
      skipColon(lexer);
    }
    const balance = readEdnScalar(lexer);
    if (balance === EDN_FORM.nil) continue;
    if (balance === EDN_FORM.scalar && Number.isSafeInteger(parseBalance(tokenText(lexer.tokens, lexer.token))))
      continue;
    lexer.at = lexer.from;
    throw unexpectedFormError(lexer, 'a balance (an integer below 2^53)');
  }
}

/** Parses an integer such as `5`, or a decimal such as `5M`, which some databases return. Otherwise returns NaN. */
function parseBalance(text: string): number {
  return /^-?\d+M?$/.test(text) ? Number(text.replace('M', '')) : Number.NaN;
}

function bankBody({ kind }: ImportedEvents, row: number, map: Record<string, unknown>): Record<string, unknown> {
  const { f, value, error } = map;
  const errorField = error === undefined ? {} : { error };
  if (f !== 'read') {
    const { amount } = Object(value);
    return {
      do: f,
      ...(value as object),
      ...(typeof amount === 'string' && { amount: parseAmount(amount) }),
      ...errorField,
    };
  }
  if (kind[row] !== TX_OUTCOME.ok + 1) return { do: f, ...errorField };
  const balances = Object.entries(value as object).map(([account, balance]) => [account, balanceOf(balance)]);
  return { do: f, balances: Object.fromEntries(balances) };
}

/** `ednMapToObject` leaves a number such as 0.5 or 5M as text, and the checks would ignore its transfer. */
function parseAmount(text: string): unknown {
  const [, digits] = /^(-?\d+(?:\.\d+)?)M?$/.exec(String(canonicalEdnNumber(text))) ?? [];
  return digits === undefined ? text : parseExactNumber(digits);
}

function balanceOf(balance: unknown): unknown {
  if (typeof balance !== 'string') return balance;
  const number = canonicalEdnNumber(balance);
  return number === undefined ? balance : parseBalance(String(number));
}
