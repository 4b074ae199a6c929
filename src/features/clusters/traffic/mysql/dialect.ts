import { createSqlParser } from '../sql/statement.js';
import { type SqlToken, tokenizeSql, toWordSet } from '../sql/tokens.js';

/** The server runs the text of a comment that begins with `!`, so only its ends are blank. */
const BLANK = /\s+|(?:--(?=\s)|#)[^\n]*|\/\*M?!\d*|\*\/(?!\*)|\/\*.*?(?:\*\/|$)/.source;
const LITERAL = /'(?:\\.|''|[^'])*'?|\d[\w.]*/.source;
const NAME = /`(?:``|[^`])*`?|[a-z_\x80-\uffff][\w$\x80-\uffff]*/.source;
const DOUBLE_QUOTED = /"(?:\\.|""|[^"])*"?/.source;

const compileToken = (literal: string, name: string) =>
  new RegExp(`(?<blank>${BLANK})|(?<literal>${literal})|(?<parameter>\\?)|(?<name>${name})|.`, 'gis');
const TOKEN = compileToken(`${LITERAL}|${DOUBLE_QUOTED}`, NAME);
const ANSI_TOKEN = compileToken(LITERAL, `${NAME}|${DOUBLE_QUOTED}`);
const BEFORE_NAME = toWordSet('FROM INTO UPDATE JOIN TABLE .');

export const parseMysql = createSqlParser({
  tokenize,
  beforeSecret: /^(?:IDENTIFIED|AES_(?:EN|DE)CRYPT)$/,
  housekeeping: toWordSet('SET SHOW USE DESCRIBE DESC DEALLOCATE PREPARE'),
  driverFunctions: toWordSet(
    'VERSION DATABASE SCHEMA USER CONNECTION_ID CONVERT_TZ LAST_INSERT_ID ROW_COUNT FOUND_ROWS',
  ),
  catalogNames: toWordSet('INFORMATION_SCHEMA `INFORMATION_SCHEMA` PERFORMANCE_SCHEMA'),
});

function tokenize(sql: string): SqlToken[] {
  // MariaDB's drivers set a statement's timeout in this way.
  const text = sql.replace(/^SET STATEMENT [^;]*? FOR /i, '');
  const usual = tokenizeSql(text, TOKEN);
  const tokens = hasAnsiQuotes(usual) ? tokenizeSql(text, ANSI_TOKEN) : usual;
  let parameters = 0;
  return tokens.map((token, i) => {
    if (token.kind === 'parameter') return { ...token, text: `$${++parameters}` };
    return { ...token, word: standardizeWord(token.word, tokens[i - 1]?.word, tokens[i + 1]?.word) };
  });
}

/** The mode ANSI_QUOTES may be set in the server's files, so only double quotes in the place of a name show it. */
function hasAnsiQuotes(tokens: readonly SqlToken[]): boolean {
  return tokens.some(
    ({ text, depth }, i) => text[0] === '"' && depth === 0 && BEFORE_NAME.has(tokens[i - 1]?.word ?? ''),
  );
}

/** Returns the word that has the same place in standard SQL. */
function standardizeWord(word: string, previous = ';', next = ';'): string {
  if (word === 'REPLACE' && previous === ';') return 'INSERT';
  if (word === 'VALUE' && next === '(') return 'VALUES';
  return previous === 'UPDATE' && (word === 'IGNORE' || word === 'LOW_PRIORITY') ? 'ONLY' : word;
}
