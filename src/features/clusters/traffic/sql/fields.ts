import { joinPresent, type RequestFields } from '../decoder.js';
import type { SqlToken } from './tokens.js';

const MAX_MESSAGE_LENGTH = 160;
const VERBS = ['SELECT', 'INSERT', 'UPDATE', 'DELETE', 'MERGE'];
const BEFORE_TABLE = ['FROM', 'INTO', 'UPDATE', 'JOIN'];
const TABLE_MODIFIERS = ['ONLY', 'LATERAL'];
/** Drivers make up the names that follow these words. */
const BEFORE_GENERATED_NAME = ['SAVEPOINT', 'RELEASE', 'TO', 'DECLARE', 'FETCH', 'CLOSE', 'DEALLOCATE'];

/** Names a statement, whatever its values. */
export function describeSql(tokens: readonly SqlToken[]): RequestFields {
  if (tokens[0]?.kind !== 'name' && tokens[0]?.word !== '(') return {};
  const resources = [...new Set(listTables(tokens))];
  const transaction = findTransactionChange(tokens);
  return {
    message: formatStart(tokens),
    label: formatLabel(tokens),
    ...(resources.length > 0 && { resources }),
    ...(transaction && { transaction }),
  };
}

/** Of several statements in one query, the last that begins or ends a transaction decides. */
function findTransactionChange(tokens: readonly SqlToken[]): RequestFields['transaction'] {
  const changes = tokens.map(({ word }, i) => {
    if (i > 0 && tokens[i - 1]!.word !== ';') return undefined;
    if (word === 'BEGIN' || word === 'START') return 'begin';
    const isToSavepoint = tokens.slice(i + 1, i + 3).some((next) => next.word === 'TO');
    return ['COMMIT', 'END', 'ABORT', 'ROLLBACK'].includes(word) && !isToSavepoint ? 'end' : undefined;
  });
  return changes.findLast(Boolean);
}

function formatLabel(tokens: readonly SqlToken[]): string {
  const verbs = tokens.filter(({ word }, i) => VERBS.includes(word) && !isClause(tokens, i));
  const verb = verbs.find(({ word }) => word !== 'SELECT') ?? verbs[0];
  const first = tokens[0]!.word;
  if (first === 'CALL') return joinPresent([first, readName(tokens, 1)?.name]);
  if (verb === undefined) return first;
  const rest = tokens.slice(tokens.indexOf(verb));
  const called = readName(rest, 1);
  return joinPresent([verb.word, listTables(rest)[0] ?? (called?.isCalled && called.name)]);
}

/** As in FOR UPDATE, FOR NO KEY UPDATE, DO UPDATE and ON DELETE. */
function isClause(tokens: readonly SqlToken[], index: number): boolean {
  return ['FOR', 'KEY', 'DO', 'ON'].includes(tokens[index - 1]?.word ?? '');
}

function listTables(tokens: readonly SqlToken[]): string[] {
  return tokens.flatMap(({ word }, i) => {
    if (!BEFORE_TABLE.includes(word) || isClause(tokens, i) || (word === 'FROM' && isOperator(tokens, i))) return [];
    return readName(tokens, i + (TABLE_MODIFIERS.includes(tokens[i + 1]?.word ?? '') ? 2 : 1))?.name ?? [];
  });
}

/** Whether a FROM is part of an expression, as in `IS DISTINCT FROM x` and `extract(epoch FROM x)`. */
function isOperator(tokens: readonly SqlToken[], index: number): boolean {
  const { depth } = tokens[index]!;
  if (tokens[index - 1]?.word === 'DISTINCT') return true;
  for (let i = index - 1; i >= 0 && tokens[i]!.depth >= depth; i--)
    if (tokens[i]!.depth === depth && VERBS.includes(tokens[i]!.word)) return false;
  return true;
}

/** Reads the name of a table or routine, without its schema. */
function readName(tokens: readonly SqlToken[], index: number): { name: string; isCalled: boolean } | undefined {
  let last = index;
  while (tokens[last + 1]?.word === '.') last += 2;
  if (tokens[last]?.kind !== 'name') return undefined;
  return { name: tokens[last]!.text.replace(/["`]/g, ''), isCalled: tokens[last + 1]?.word === '(' };
}

/** Returns the statement up to its first value, without the columns that it selects or inserts. */
function formatStart(tokens: readonly SqlToken[]): string {
  const first = tokens[0]!.word;
  const from = first === 'SELECT' ? tokens.findIndex(({ word, depth }) => word === 'FROM' && depth === 0) : -1;
  let start = from < 0 ? '' : 'SELECT *';
  for (let i = Math.max(0, from); i < tokens.length && start.length < MAX_MESSAGE_LENGTH; i++) {
    const { kind, text, word, followsSpace } = tokens[i]!;
    const isGenerated = BEFORE_GENERATED_NAME.includes(tokens[i - 1]?.word ?? '') && /\d/.test(text);
    if (kind === 'literal' || kind === 'parameter' || isGenerated || (first === 'INSERT' && word === '(')) break;
    start += followsSpace ? ` ${text}` : text;
  }
  return start.replace(/(?: VALUES)?[ =(,;]*$/i, '').trim();
}
