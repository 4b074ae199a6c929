import type { History } from '../../history.js';
import {
  addDraftRead,
  addDraftWrite,
  beginTransaction,
  createTransactionsDraft,
  endTransaction,
  finishTransactionsDraft,
} from '../../transactions/draft.js';
import { setTransactions } from '../../transactions/from-history.js';
import { INITIAL_VERSION, TX_OUTCOME, UNKNOWN_VERSION } from '../../transactions/model.js';
import type { TokenTable, ValueToken } from '../../transactions/tokens.js';
import { internKey, internVersion } from '../../transactions/version-table.js';
import { createEdnLexer, type EdnLexer, peekKeepingTag, unexpectedFormError } from '../edn/lexer.js';
import { ednMapToObject } from '../edn/to-js.js';
import { readEdnValue } from '../edn/values.js';
import { assembleImportedHistory } from '../imported-events.js';
import type { LogSource } from '../source.js';
import { readClientOperations } from './clients.js';
import type { OperationMap } from './operation-map.js';
import {
  countSkippedOperation,
  formatOperationFunction,
  reportSkippedOperations,
  type SkippedOperations,
} from './skipped-operations.js';
import { duplicateWriteError } from './transactions.js';

/** Returns the set operation that the token of `:f` names, if any. */
export function setOperationOf(tokens: TokenTable, f: ValueToken): 'add' | 'read' | undefined {
  const name = Number.isNaN(f) ? '' : formatOperationFunction(tokens, f).replace(/^:/, '');
  return name === 'add' || name === 'read' ? name : undefined;
}

/** Whether a set, vector or list is at the cursor, such as `#{1 2}` or `[1 2]`. Does not consume it. */
export function looksLikeSet(lexer: EdnLexer): boolean {
  const c = peekKeepingTag(lexer);
  return c === 91 || c === 40 || (c === 35 && lexer.bytes[lexer.at + 1] === 123);
}

/**
 * Reads a log of the set workload, where `:add 5` adds an element and `:read` returns all of them. Each element is
 * modeled as a register that is written once. A `:read` reads the registers of all elements whose `:add` was invoked so
 * far. Throws LogFormatError.
 *
 * For example, `:add 1`, `:add 2`, `:read #{1}` becomes `w 1`, `w 2`, and a transaction `r 1, r 2` whose `r 2` is
 * stale.
 */
export function readJepsenSet(source: LogSource, isJson: boolean): History {
  const draft = createTransactionsDraft('register');
  const { versions } = draft;
  const { tokens } = versions;
  const lexer = createEdnLexer(source.bytes, source.size, isJson, tokens);
  const skipped: SkippedOperations = new Map();
  const added = new Set<ValueToken>();
  const readElement = (at: number): ValueToken => {
    lexer.at = at;
    return readEdnValue(lexer, 'the element to add');
  };

  function isIncluded(op: OperationMap): boolean {
    const operation = setOperationOf(tokens, op.f);
    if (operation === 'add') added.add(readElement(op.value));
    if (operation === undefined) countSkippedOperation(skipped, op);
    return operation !== undefined;
  }

  const events = readClientOperations(
    source,
    isJson,
    tokens,
    isIncluded,
    (client, outcome, completion, resultOffset, events) => {
      beginTransaction(draft, client.process, outcome, client.openInvoke, completion);
      if (setOperationOf(tokens, client.f) === 'add') {
        const element = readElement(client.value);
        const key = internKey(versions, element);
        addDraftWrite(draft, key, internVersion(versions, key, element), UNKNOWN_VERSION);
      } else if (outcome === TX_OUTCOME.ok && resultOffset >= 0) {
        const elements = readElements(lexer, resultOffset);
        for (const element of new Set([...added, ...elements])) {
          const key = internKey(versions, element);
          addDraftRead(draft, key, elements.has(element) ? internVersion(versions, key, element) : INITIAL_VERSION);
        }
      }
      endTransaction(draft);
      if (draft.duplicate !== undefined) throw duplicateWriteError(source, draft, events);
    },
  );
  // Detecting a lost element requires real-time order: it must be present once its add is acknowledged.
  const checks = [{ name: 'serializability', options: { level: 'strict-serializable' }, named: true }];
  const history = assembleImportedHistory(events, {
    header: { run: source.name, system: 'jepsen set', checks },
    bytes: source.bytes,
    body: (_, text) => {
      const { process: _process, type: _type, index: _index, time: _time, ...rest } = ednMapToObject(text, isJson);
      return rest;
    },
  });
  setTransactions(history, finishTransactionsDraft(draft, { hasRealTime: true, enforcesSessionOrder: false }));
  reportSkippedOperations(history, skipped, source, tokens, 'set operations');
  return history;
}

function readElements(lexer: EdnLexer, at: number): Set<ValueToken> {
  lexer.at = at;
  if (!looksLikeSet(lexer)) throw unexpectedFormError(lexer, 'the elements of the set, such as [1 2]');
  lexer.at += lexer.bytes[lexer.at] === 35 ? 2 : 1;
  const elements = new Set<ValueToken>();
  for (let c = peekKeepingTag(lexer); c !== 93 && c !== 41 && c !== 125; c = peekKeepingTag(lexer))
    elements.add(readEdnValue(lexer, 'an element of the set'));
  return elements;
}
