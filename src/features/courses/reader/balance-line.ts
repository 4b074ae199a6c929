import { type BalanceTerm, collectBalanceTerms, withoutNodeRemarks } from './balance-terms.js';
import { isMarkToken, type OutputContext, type OutputToken } from './tokens.js';
import { OUTPUT_WORDS } from './vocabulary.js';

/** One statement about a balance. What the line does not name comes from the headings above it. Its keys are in the line's order. */
export interface BalanceStatement {
  node?: number;
  account?: string;
  /** Undefined in a heading. */
  value?: number | 'down' | 'empty' | 'none';
  /** Whether the line does not say which node has the balance. */
  isGuess?: boolean;
}

/**
 * A line is a sequence of groups of one form. A group is a head, whose terms apply to the whole group, and one or more
 * entries. Each letter stands for a term: n for a node, a for an account, and v for a balance or a word in its place.
 */
const FORMS: readonly { head: string; entry: string; tail?: string }[] = [
  { head: '', entry: 'nv' }, // n1: 6, n2: 6
  { head: 'n', entry: 'av' }, // n1: 41=6, 42=14
  { head: 'a', entry: 'nv' }, // account 41: n1=6, n2=6
  { head: '', entry: 'av' }, // 41=6, 42=14
  { head: '', entry: 'nv', tail: 'A' }, // n1 has 6 for account 41
  { head: 'A', entry: 'vn' }, // account 41 has 6 on n1, 6 on n2
  { head: '', entry: 'Bn' }, // $6 on n1
  { head: '', entry: 'BAn' },
  { head: '', entry: 'BnA' },
  { head: '', entry: 'BA' },
];
/** The roles that each letter accepts. A capital letter requires a label. */
const ACCEPTED: Readonly<Record<string, string>> = { n: 'N', a: 'AX', A: 'A', v: 'BXDE0', B: 'B' };
const WORD_VALUES = { D: 'down', E: 'empty', 0: 'none' } as const;

/** Returns what a line states about balances, or undefined if it fits no form. `heading` is the account above it. */
export function parseBalanceLine(
  tokens: readonly OutputToken[],
  heading: string | undefined,
  context: OutputContext,
): BalanceStatement[] | undefined {
  if (tokens.some(({ text }) => /^[-−]{2}$/.test(text))) return undefined;
  const written = collectBalanceTerms(tokens);
  // `Node 5 (down):` is a heading with a remark.
  const isRemark = written.length === 2 && written[1].role === 'D' && isMarkToken(tokens.at(-1), ':');
  const terms = isRemark ? written.slice(0, 1) : withoutNodeRemarks(written);
  // A line may start with the name of the process that prints it, and may name an account twice.
  const isTag = terms.length > 2 && 'NA'.includes(terms[0].role) && terms[0].role === terms[1].role;
  const isClientTag =
    context.nodes > 0 &&
    terms[0]?.role === 'A' &&
    terms[0].at === 2 &&
    isMarkToken(tokens[0], '[') &&
    tokens[1].text === 'client' &&
    (heading !== undefined || !context.accounts.has(String(terms[0].value)));
  const readings = isClientTag ? [terms.slice(1)] : isTag ? [terms, terms.slice(1)] : [terms];
  const list = parseReplicaList(terms, heading, context);
  if (list !== undefined) return list;
  readings.push(withPairedLists(terms), withoutNodeRemarks(withoutUnrelatedTerms(terms, tokens)));
  for (const reading of readings) {
    const statements = parseTerms(withNumberedNodes(reading, heading, context), context);
    // Of two accounts, the wrong one may have been taken for a process.
    const isGuess =
      isTag &&
      context.nodes > 0 &&
      reading[0] !== terms[0] &&
      terms[0].value !== terms[1].value &&
      !isClientTag &&
      terms[0].role === 'A';
    if (statements !== undefined) return isGuess ? statements.map((one) => ({ ...one, isGuess })) : statements;
  }
  return undefined;
}

/** Reorders `nodes [n1, n2] have [6, 6]` to pairs. Returns no terms for any other line. */
function withPairedLists(terms: readonly BalanceTerm[]): BalanceTerm[] {
  const [, head = '', nodes = '', values] = /^(A?)(NN+)([BXD0]+)$/.exec(terms.map(({ role }) => role).join('')) ?? [];
  if (nodes.length !== values?.length) return [];
  const pairs = [...nodes].flatMap((_, i) => [terms[head.length + i], terms[head.length + nodes.length + i]]);
  return [...terms.slice(0, head.length), ...pairs];
}

/** Removes the nodes of a list that show no number, and the numbers with another label, as in `n2: ???` and `leader=1`. */
function withoutUnrelatedTerms(terms: readonly BalanceTerm[], tokens: readonly OutputToken[]): BalanceTerm[] {
  const isNodeList = terms.filter(({ role }) => role === 'N').length > 1;
  const hasBalance = terms.some(({ role }) => role === 'B');
  return terms.filter(({ role, at }, i) => {
    if (role === 'N') return !(isNodeList && (terms[i + 1]?.role ?? 'N') === 'N' && isMarkToken(tokens[at + 1], ':=('));
    return !(
      role === 'X' &&
      hasBalance &&
      isMarkToken(tokens[at - 1], ':=') &&
      tokens[at - 2]?.kind === 'word' &&
      !OUTPUT_WORDS.amount.has(tokens[at - 2].text)
    );
  });
}

/** In `Balances of 41: [6, 6, 6]`, there is one balance for each node that holds the account. A ledger has one for each client. */
function parseReplicaList(
  terms: readonly BalanceTerm[],
  heading: string | undefined,
  context: OutputContext,
): BalanceStatement[] | undefined {
  const account = terms[0]?.role === 'A' ? String(terms[0].value) : heading;
  const values = terms.slice(Number(terms[0]?.role === 'A'));
  const nodes = account === undefined ? [] : context.holdersOf(account);
  const isList = values.every(
    ({ role, value, at }, i) =>
      (context.nodes === 0 ? 'BX'.includes(role) : 'BXD0'.includes(role) && !(value % 1)) &&
      (i === 0 || at <= values[i - 1].at + 2),
  );
  if (context.nodes === 0 && isList && values.length === context.accounts.size && values.length > 2)
    return values.map(({ value }, i) => ({ account: String(i + 1), value, isGuess: true }));
  if (nodes.length < 2 || values.length !== nodes.length || !isList) return undefined;
  return nodes.map((node, i) => ({ account, node, ...toStatement([values[i]], 'v'), isGuess: true }));
}

function parseTerms(terms: readonly BalanceTerm[], context: OutputContext): BalanceStatement[] | undefined {
  const isValid = ({ role, value }: BalanceTerm) =>
    'NA'.includes(role)
      ? Number.isSafeInteger(value) && (value > 0 || role === 'A')
      : context.nodes === 0 || !(value % 1);
  if (terms.length === 0 || !terms.every(isValid)) return undefined;
  const single = ['n', 'A', 'nA', 'An', 'v'].find(
    (letters) => letters.length === terms.length && fits(terms, 0, letters),
  );
  if (single !== undefined) return [toStatement(terms, single)];
  for (const form of FORMS) {
    const statements = parseForm(terms, form, context);
    if (statements !== undefined) return statements;
  }
  return undefined;
}

function parseForm(
  terms: readonly BalanceTerm[],
  { head, entry, tail = '' }: (typeof FORMS)[number],
  { accounts, initialBalance }: OutputContext,
): BalanceStatement[] | undefined {
  const statements: BalanceStatement[] = [];
  let at = 0;
  /** Consumes the terms for `letters`, if they come next. */
  const take = (letters: string): BalanceStatement | undefined => {
    if (!fits(terms, at, letters)) return undefined;
    const taken = terms.slice(at, at + letters.length);
    const statement = toStatement(taken, letters);
    // Nothing marks a bare number as an account, so it must be one of the input's, or have the initial balance.
    const isGuess = taken[letters.indexOf('a')]?.role === 'X' && !accounts.has(statement.account!);
    if (isGuess && statement.value !== initialBalance) return undefined;
    at += letters.length;
    return statement;
  };
  while (at < terms.length) {
    const shared = take(head);
    if (shared === undefined) return undefined;
    const entries: BalanceStatement[] = [];
    for (let next = take(entry); next !== undefined; next = take(entry)) entries.push(next);
    // A node may have a word in place of its list.
    if (entries.length === 0 && head === 'n' && terms[at]?.role in WORD_VALUES) entries.push(take('v')!);
    const trailing = take(tail);
    if (entries.length === 0 || trailing === undefined) return undefined;
    for (const one of entries) statements.push({ ...shared, ...one, ...trailing });
  }
  return statements;
}

function fits(terms: readonly BalanceTerm[], at: number, letters: string): boolean {
  return [...letters].every((letter, i) => at + i < terms.length && ACCEPTED[letter].includes(terms[at + i].role));
}

function toStatement(terms: readonly BalanceTerm[], letters: string): BalanceStatement {
  const statement: BalanceStatement = {};
  for (const [i, { role, value }] of terms.entries()) {
    if (letters[i] === 'n') statement.node = value;
    else if (letters[i].toLowerCase() === 'a') statement.account = String(value);
    else statement.value = role in WORD_VALUES ? WORD_VALUES[role as keyof typeof WORD_VALUES] : value;
  }
  return statement;
}

/** In `account 41: {1: 6, 2: 6, 3: 6}`, the keys are nodes. Returns the terms with those roles, or unchanged. */
function withNumberedNodes(
  terms: readonly BalanceTerm[],
  heading: string | undefined,
  { nodes, usesLetters }: OutputContext,
): readonly BalanceTerm[] {
  const start = terms.length % 2;
  const keys = new Set(terms.filter((_, i) => i >= start && (i - start) % 2 === 0));
  const isMap =
    (start === 1 ? terms[0].role === 'A' : heading !== undefined) &&
    (keys.size > 1 || (!usesLetters && Number(heading) > nodes)) &&
    [...keys].every(({ role, value }) => role === 'A' && value <= nodes);
  return isMap ? terms.map((term) => (keys.has(term) ? { ...term, role: 'N' } : term)) : terms;
}
