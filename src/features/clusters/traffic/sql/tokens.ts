export interface SqlToken {
  kind: 'name' | 'literal' | 'parameter' | 'symbol';
  text: string;
  /** The text in upper case. */
  word: string;
  followsSpace: boolean;
  /** The number of open parentheses and brackets around it. */
  depth: number;
  /** For a value, the secret name that it is assigned to or compared with. */
  secretName?: string | undefined;
}

/** The groups of `pattern` are `blank`, which includes comments, `literal`, `parameter` and `name`. */
export function tokenizeSql(sql: string, pattern: RegExp): SqlToken[] {
  const tokens: SqlToken[] = [];
  let depth = 0;
  let followsSpace = false;
  for (const { 0: text, groups } of sql.matchAll(pattern)) {
    const { blank, literal, parameter, name } = groups!;
    if (blank === undefined) {
      if (text === ')' || text === ']') depth--;
      const kind = literal ? 'literal' : parameter ? 'parameter' : name ? 'name' : 'symbol';
      tokens.push({ kind, text, word: text.toUpperCase(), followsSpace, depth });
      if (text === '(' || text === '[') depth++;
    }
    followsSpace = blank !== undefined;
  }
  return tokens;
}

export function toWordSet(words: string): ReadonlySet<string> {
  return new Set(words.split(' '));
}
