/** Reads just enough SQL to show a statement with its parameters, to mask it, and to find its role. */

import type { TrafficExchange } from '../../../../history/exchange.js';
import { isSecretField } from '../../../../history/secret-fields.js';
import { type RequestFields, rememberLatest, type TextClipper } from '../decoder.js';
import { rememberIfSecret, WIRE_MASK } from '../masking.js';
import { describeSql } from './fields.js';
import { type SqlToken, toWordSet } from './tokens.js';

export interface SqlStatement {
  tokens: SqlToken[];
  role: TrafficExchange['role'];
  /** Whether it asks for a commit, which the server may answer with a rollback. */
  commits: boolean;
  fields: RequestFields;
}

/** What differs between databases. All words are in upper case. */
export interface SqlDialect {
  /** Parameters must have the texts `$1`, `$2` and so on. */
  tokenize(sql: string): SqlToken[];
  /** The functions and keywords that a secret follows. */
  beforeSecret: RegExp;
  /** The first words of the statements that concern only the session. */
  housekeeping: ReadonlySet<string>;
  /** The functions that drivers call. */
  driverFunctions: ReadonlySet<string>;
  /** The schemas and tables that drivers look up. */
  catalogNames: ReadonlySet<string>;
}

const ENDS_EXPRESSION = toWordSet(', ; AND OR FROM WHERE SET VALUES RETURNING ORDER GROUP LIMIT ON JOIN VALID');
const TRANSACTION_WORDS = toWordSet('BEGIN START COMMIT END ROLLBACK ABORT SAVEPOINT RELEASE');
const READ_WORDS = toWordSet('SELECT WITH VALUES TABLE FETCH DECLARE EXPLAIN (');
const CHANGE_WORDS = toWordSet('INSERT UPDATE DELETE MERGE');
/** Of several statements in one query, the role that comes first here applies. */
const ROLE_ORDER = ['write', undefined, 'transaction', 'read', 'housekeeping'] as const;

/** All connections of a service send the same few statements. */
const MAX_PARSED_STATEMENTS = 200;

export function createSqlParser(dialect: SqlDialect): (sql: string) => SqlStatement {
  const parsed = new Map<string, SqlStatement>();
  return (sql) => {
    const statement = parsed.get(sql) ?? analyzeSql(sql, dialect);
    rememberLatest(parsed, sql, statement, MAX_PARSED_STATEMENTS);
    return statement;
  };
}

function analyzeSql(sql: string, dialect: SqlDialect): SqlStatement {
  const tokens = dialect.tokenize(sql);
  markComparedSecrets(tokens, dialect);
  markInsertedSecrets(tokens, dialect);
  const statements: string[][] = [[]];
  for (const { word } of tokens)
    if (word === ';') statements.push([]);
    else statements.at(-1)!.push(word);
  const roles = statements.map((words) => roleOfStatement(words, dialect));
  return {
    tokens,
    fields: describeSql(tokens),
    role: ROLE_ORDER.find((role) => roles.includes(role)),
    commits: statements.some(([first]) => first === 'COMMIT' || first === 'END'),
  };
}

function secretNameOf(token: SqlToken | undefined, dialect: SqlDialect): string | undefined {
  if (token?.kind !== 'name') return undefined;
  if (dialect.beforeSecret.test(token.word)) return 'password';
  return isSecretField(token.text) ? token.text : undefined;
}

/** Finds `PASSWORD 'x'`, `password = crypt($1, salt)` and `$1 = password`. */
function markComparedSecrets(tokens: readonly SqlToken[], dialect: SqlDialect): void {
  let secret: { name: string; depth: number } | undefined;
  tokens.forEach((token, i) => {
    const { depth, word } = token;
    if (secret && (depth < secret.depth || (depth === secret.depth && ENDS_EXPRESSION.has(word)))) secret = undefined;
    const name = secretNameOf(token, dialect);
    // In `lower(password) = $1`, the comparison continues outside the parentheses.
    const isWrapped = tokens[i + 1]?.word === ')' && tokens[i + 2]?.word === '=';
    if (name !== undefined) secret ??= { name, depth: isWrapped ? depth - 1 : depth };
    const compared = tokens[i + 1]?.word === '=' ? tokens[i + (tokens[i + 3]?.word === '.' ? 4 : 2)] : undefined;
    token.secretName = secret?.name ?? secretNameOf(compared, dialect);
  });
}

/** Matches the columns of an INSERT with its VALUES. If a query supplies the rows, all its values count as secret. */
function markInsertedSecrets(tokens: readonly SqlToken[], dialect: SqlDialect): void {
  let phase: 'none' | 'columns' | 'values' | 'query' = 'none';
  let columns: (string | undefined)[] = [];
  let base = 0;
  let position = 0;
  let anySecret: string | undefined;
  for (const token of tokens) {
    const { word } = token;
    const level = token.depth - base;
    if (word === 'INSERT') [phase, columns, base, anySecret] = ['columns', [], token.depth, undefined];
    else if (level < 0 || (level === 0 && [';', 'ON', 'RETURNING'].includes(word))) phase = 'none';
    else if (phase === 'columns') {
      if (word === 'VALUES') phase = 'values';
      else if (word === 'SELECT') phase = 'query';
      else if (level === 1 && token.kind === 'name') columns.push(secretNameOf(token, dialect));
      anySecret ??= columns.at(-1);
    } else if (phase === 'query') token.secretName ??= anySecret;
    else if (phase === 'values') {
      if (level === 0) position = 0;
      else if (level === 1 && word === ',') position++;
      else token.secretName ??= columns[position];
    }
  }
}

/** Subqueries, and the built-in functions that only produce rows. */
const PURE_SOURCE = /^(?:\(|LATERAL$|UNNEST$|GENERATE_S|JSONB?_|REGEXP_)/;

function roleOfStatement(words: readonly string[], dialect: SqlDialect): TrafficExchange['role'] {
  const [first, second] = words;
  if (first === undefined) return 'housekeeping';
  if (TRANSACTION_WORDS.has(first) || second === 'TRANSACTION') return 'transaction';
  if (dialect.housekeeping.has(first)) return 'housekeeping';
  if (first === 'COPY') return words.includes('STDOUT') ? 'read' : 'write';
  if (first === 'EXECUTE') return undefined;
  if (!READ_WORDS.has(first)) return 'write';
  // FOR UPDATE and FOR NO KEY UPDATE only lock.
  if (words.some((word, i) => CHANGE_WORDS.has(word) && words[i - 1] !== 'FOR' && words[i - 1] !== 'KEY'))
    return 'write';
  const catalog = words.findIndex((word, i) => words[i - 1] === 'FROM' && dialect.catalogNames.has(word));
  const isFunction = (i: number) => words[i + (words[i + 1] === '.' ? 3 : 1)] === '(';
  // A function may do anything, even one of the catalog, such as pg_try_advisory_lock.
  if (catalog >= 0) return isFunction(catalog) ? undefined : 'housekeeping';
  // The FROM of `extract(epoch FROM now())` names no source of rows.
  const isSource = (i: number) => words[i - 1] === 'FROM' && words[i - 2] !== 'DISTINCT' && words[i - 3] !== '(';
  if (words.some((word, i) => isSource(i) && isFunction(i) && !PURE_SOURCE.test(word))) return undefined;
  if (first !== 'SELECT' || words.includes('FROM')) return 'read';
  // `SELECT 1` is a ping.
  return words.every((word, i) => words[i + 1] !== '(' || dialect.driverFunctions.has(word))
    ? 'housekeeping'
    : undefined;
}

/** A value of a parameter or column. It is not masked yet. */
export interface SqlValue {
  text: string;
  /** Set for a number, a boolean and NULL, which need no quotes. */
  isBare: boolean;
}

const MAX_VALUE_LENGTH = 120;
const MAX_COLUMN_LIST_LENGTH = 60;
/** A shorter value would mask ordinary words of an error message. */
const MIN_SECRET_LENGTH = 4;
const MAX_SECRETS = 100;

export function formatSqlValue({ text, isBare }: SqlValue, name: string | undefined, clip: TextClipper): string {
  if (isBare && text === 'NULL') return text;
  if (name !== undefined && rememberIfSecret(name, text)) return `'${WIRE_MASK}'`;
  const shown = clip(text, MAX_VALUE_LENGTH);
  return isBare ? shown : `'${shown.replaceAll("'", "''")}'`;
}

/**
 * Puts the parameters in place. `line` lacks most of a long list of selected columns, which would hide the condition.
 * `secrets` are the masked values, which an error message may quote.
 */
export function formatSql(
  { tokens }: SqlStatement,
  parameters: readonly SqlValue[],
  clip: TextClipper,
): { line: string; full: string; secrets: string[] } {
  const secretNames = new Map(
    tokens.flatMap(({ kind, text, secretName }) => (kind === 'parameter' && secretName ? [[text, secretName]] : [])),
  );
  const secrets = new Set<string>();
  const shownParameters = new Map<string, string>();
  function formatToken({ kind, text, secretName }: SqlToken): string {
    const unquoted = kind === 'literal' && secretName !== undefined ? text.replace(/^'|'$/g, '') : undefined;
    if (unquoted !== undefined && rememberIfSecret(secretName!, unquoted)) {
      secrets.add(unquoted);
      return `'${WIRE_MASK}'`;
    }
    // The body of a DO block or of a function is SQL too.
    if (kind === 'literal' && text.startsWith('$'))
      return text.replace(/(?<=\bPASSWORD )'(?:''|[^'])*'?/gi, `'${WIRE_MASK}'`);
    const value = kind === 'parameter' ? parameters[Number(text.slice(1)) - 1] : undefined;
    if (value === undefined) return text;
    if (secretNames.has(text)) secrets.add(value.text);
    if (!shownParameters.has(text)) shownParameters.set(text, formatSqlValue(value, secretNames.get(text), clip));
    return shownParameters.get(text)!;
  }
  const texts = tokens.map((token, i) => (token.followsSpace && i > 0 ? ' ' : '') + formatToken(token));
  const findOutermost = (word: string) => tokens.findIndex((token) => token.depth === 0 && token.word === word);
  const comma = findOutermost(',');
  const from = findOutermost('FROM');
  const hasLongList =
    tokens[0]?.word === 'SELECT' &&
    comma > 0 &&
    texts.slice(comma, Math.max(0, from)).join('').length > MAX_COLUMN_LIST_LENGTH;
  return {
    line: (hasLongList ? texts.toSpliced(comma, from - comma, ', …') : texts).join(''),
    full: texts.join(''),
    secrets: [...secrets].filter((secret) => secret.length >= MIN_SECRET_LENGTH).slice(0, MAX_SECRETS),
  };
}
