/** What the input says about the bank. The reader uses it to decide between readings of a line. */
export interface OutputContext {
  /** Zero in a ledger, whose nodes are its accounts. */
  nodes: number;
  clusters: number;
  initialBalance: number;
  /** Whether the input names accounts by letters. */
  usesLetters: boolean;
  /** The accounts that the input mentions. */
  accounts: ReadonlySet<string>;
  /** Returns the nodes that hold an account at the start. */
  holdersOf(account: string): number[];
  /** Returns the amount of the input's transfers between two accounts, if it is always the same. */
  findAmount(from: string, to: string): number | undefined;
  /** Returns how many times the input requests a transfer. */
  countTransfers(from: string, to: string, amount: number): number;
}

export type OutputTokenKind =
  | 'number'
  /** An account that is written as a letter, or as `c41`. */
  | 'account'
  | 'node'
  | 'cluster'
  | 'set'
  | 'command'
  /** The number of a transaction, as in `tx #3`. */
  | 'id'
  /** A ballot or a sequence number. */
  | 'slot'
  /** A number that cannot be a result, together with its label or unit: `port 5001`, `12 ms`, `9 nodes`. */
  | 'note'
  /** Stands for the balance of a node that did not respond. */
  | 'down'
  /** Says that a node has no modified accounts. */
  | 'empty'
  /** `None`, which means `down` in place of one balance and `empty` in place of a list. */
  | 'none'
  | 'arrow'
  | 'word'
  | 'mark';

export interface OutputToken {
  kind: OutputTokenKind;
  /** In lower case. For a command, its name without "print". */
  text: string;
  /** The token's number, or NaN. The letter A is 1. */
  value: number;
  /** Whether a number has a currency or a unit. */
  isMoney?: boolean;
}

const NUMBER = String.raw`\d+(?:\.\d+)?`;
const END = String.raw`(?![\p{L}\d])`;
const ID = String.raw`(?: ?(?:id|number|num|no)\b\.?)?(?:-|\s*[#:=]?\s*)`;
const UNIT = `(?:[mµμun]?s|secs?|(?:milli|micro)?seconds?|tps|[a-z]+ ?(?:/|per )s(?:ec(?:ond)?)?|%)${END}`;
const THINGS =
  'node|server|replica|cluster|shard|client|account|item|transaction|transfer|txn|set|row|record|message|block|entrie|peer|byte|move|ack|vote|request|operation|key|replie|command';
const MEASURES =
  'port|level|sha|pid|term|round|view|epoch|attempt|retry|retries|line|choice|option|selection|thread|latency|throughput|time|took|elapsed|timestamp|ts|phase|step|errors?|errno|code|clock|clk|lc|lamport|nonce|index|idx|length|len|size|depth|height|block';

/** The first rule that matches wins. Group 1 is the token's number, or the command's name. */
const RULES: readonly [OutputTokenKind, string][] = [
  ['note', String.raw`^\s*(?:\d+[.)]|\[\d+(?:/\d+)?\])(?=\s+\S)`],
  ['note', String.raw`\d{4}-\d\d-\d\d(?:[t ][\d:.]+z?)?|(?:(?:\d+\.){3}\d+|localhost|\[::1?\])(?::\d+| , \d{4,5})?`],
  [
    'note',
    String.raw`(?:hash|prev|previous|digest)\s*[:=]?\s*[\da-f]*\d[\da-f]*${END}|(?=\d{0,128}[a-f])(?=[a-f]{0,128}\d)[\da-f]{6,128}${END}|0{4,}(?!\d)`,
  ],
  [
    'note',
    String.raw`(?:clock|lamport|ts|time|timestamp)\s*[-:=]?\s*(?:[(<]\d+, ?\d+[)>]|\d+(?: ?-> ?\d+)?(?![.\d]))|\d\d?:\d\d:\d\d(?:\.\d+)?`,
  ],
  // The timestamp of a message.
  ['note', String.raw`(?:request|req|ack|release) ?[(<]\d+, ?\d+[)>]|(?:reply|block) ?<\d+, ?\d+>`],
  ['note', String.raw`0x[\da-f]+|[\da-f]{8}(?:-[\da-f]{4,12}){4}|(?:2 ?pc|p(?:50|9\d))${END}`],
  [
    'note',
    String.raw`(?:items|accounts|clients|keys|ids|range)[: ]+[[(]?\d+(?:-|–| to | - |\.\.\.?)\d+(?! ?[,:=] ?\d)`,
  ],
  [
    'note',
    String.raw`(?:(?:live|active|alive|up|down|contact) ?(?:nodes|servers)?|peers|contacts|queue) ?[:=]? ?[[{(][\dns, ()]{0,200}[\]})]`,
  ],
  [
    'note',
    String.raw`\d+ (?:modified|changed)(?=\)|$| (?:${THINGS}))|(?:map|dirty|modified|items|accounts) ?\(\d+\)(?= ?[{:])|t=[\d.]+`,
  ],
  // A request in a web server's log, or the name of a package.
  ['note', String.raw`(?:get|post) /\S* (?:http|\d{3} ).*|[a-z]{2,20}(?:\.[a-z][a-z\d]{0,20}){2,8}`],
  ['note', String.raw`(?:cross|intra|inter)[ -]?(?:shard|cluster) ?[:=] ?\d+(?= ?(?:$|[(|]|, ?\p{L}))`],
  ['note', String.raw`(?:on|at) :\d{2,5}${END}`],
  ['note', String.raw`locks? (?:on|for|of) (?:(?:account|item)s? )?\d+(?: and \d+)?(?=\.?$|[)\]]| (?!to\b)\p{L})`],
  [
    'command',
    String.raw`(?:print[ -]?(balance ?table|balance|table|db|database|data ?store|(?:block ?)?chain|log|view|status)s?|(?:print ?|get)?(performance))(?!\p{L})`,
  ],
  ['set', String.raw`^set ?, ?(\d+)$`],
  ['set', String.raw`(?:set|test ?case|scenario)${ID}(\d+)(?!\d| ?= ?\d)(?: ?(?:/|of) ?\d+)?`],
  [
    'id',
    String.raw`(?:txn?|transaction|transfer|request|req|task|op)(?: ?id\s*[:=]?\s*|\s*#|-|\s*(?=\d+(?:/\d+)?(?:\s*[:(\]]|\D*$)))(\d+)(?:/\d+)?`,
  ],
  [
    'id',
    String.raw`(?:(?<!(?:account|client|item) ?)#(?!\d+ has\b|\d+ ?(?:[:=]|[-=]>) *\$?-?[\d.]+(?: \p{L}+)?(?:$|[,;|] ?#| #))|t(?:xn?)?|op|req(?:uest)? (?=\d+ to\b)|(?:req|request|txn?|transaction) (?=\d+ (?:for|sent|is|was|has|done|\p{L}+ed)\b))(\d+)`,
  ],
  [
    'slot',
    String.raw`(?:seq(?:uence)?|slot|ballot)${ID}(?:[(<{]\d+[, ]\s*[ns]?\d+[)>}]|${NUMBER})|< ?\d+ ?, ?(?:[ns]\d+ ?>|\d+ ?>(?=.{0,8}\())`,
  ],
  ['note', String.raw`(?:attempt|retry|try)${ID}\d+ ?(?:/|of) ?\d+|after \d+ (?:attempt|retrie|trie)s`],
  ['note', `(?:${MEASURES})${ID}${NUMBER}(?: ?${UNIT})?|${NUMBER} ?${UNIT}`],
  [
    'note',
    String.raw`(?:\d+ ?(?:/|of) ?)?\d+ (?:modified |live |data )?(?:${THINGS})(?:s|\(s\))${END}(?!\s*[:=])|1 (?:${THINGS})(?=\)|$)`,
  ],
  [
    'node',
    String.raw`(?:(?:node|server|replica|site|peer|process)${ID}[nsp]?|(?:node|server)\(|[ns]-?|p)(\d+)(?!\.\d)`,
  ],
  ['cluster', String.raw`(?:(?<!\b(?:cross|intra|inter)[ -]?)(?:cluster|shard|group)${ID}[cdg]?|[cdg])(\d+)`],
  [
    'empty',
    String.raw`(?:no (?:modified |changed |updated )?(?:items?|accounts?|balances|data|entries|changes|modifications|updates)(?: modified| changed)?(?! \d)|nothing(?: modified| changed)?|empty|unchanged)${END}|\{\s*\}|\[\s*\]`,
  ],
  ['none', `(?:none|null|nil|nan|undefined)${END}`],
  [
    'down',
    `(?:error|err|econnrefused|n/?a|down|offline|unavailable|unreachable|disconnected|inactive|dead|crashed|failed|time(?:d )?out|no (?:answer|response|reply)|not (?:available|reachable|responding|live|alive|active|connected))${END}`,
  ],
  // In `41--6`, the second dash may be a sign or a part of the separator.
  ['word', String.raw`[-−]{2}(?=\d)`],
  ['arrow', String.raw`[-=─]{1,8}>|[→⇒➜➔⟶➡]|(?<=\d)>(?=\d)`],
  [
    'number',
    String.raw`[$€£]?((?:(?<![\p{L}\d-])[-−])?[$€£]?${NUMBER})(?: ?(?:units?|dollars?|usd|coins?|credits?)${END}| ?[$€£](?!-?\d))?`,
  ],
  ['word', String.raw`\p{L}+`],
  ['mark', String.raw`\S`],
];
const PATTERNS = RULES.map(([kind, source]) => [kind, new RegExp(source, 'iuy')] as const);
/** In `Item 41: 10 -> 6`, the initial balance and the arrow add nothing. */
const OLD_BALANCE = /(?<=(?:item |account |#)\d+ ?(?::|\.{2,40}) ?)(\d+) ?(?:->|→)(?= ?-?\d+ ?$)/i;
/** The same in a node's row, as in `n1: 41: 10 -> 6, 42: 10 -> 14`, and in `41=6 (was 10)`. */
const OLD_BALANCE_IN_ROW =
  /(?<=[:,{] ?\d+ ?[:=] ?)(\d+) ?(?:->|→)(?= ?-?\d+(?:\}?$|, ?\d+ ?[:=]))|(?<=\d) \(was (\d+)\)/g;
/** The remarks in `14 (+4)` and `Node 1 (executed up to 3): 41=6`. */
const REMARK =
  /(?<=\d) ?\((?:[-+]\$?[\d.]+\)|(?!account|client|item|node|server|cluster|shard|bal|am|id\b|set)(?:\p{L}{2,} ?[ :=] ?){1,4}\d+(?: \p{L}+)?\)(?= ?[:|]))/giu;
/** The remark in `Node 1 (active=true, applied=3) 41=6`. */
const NODE_REMARK =
  /(?<=\b(?:[ns]|node |server )\d{1,3}) ?[([](?![^)\]]{0,80}(?:bal|acc|item|client|key|val|am|id\b|\b\w ?[=:] ?\d|\d ?[=:] ?-?\d))\p{L}{2}[^()[\]]{0,60}\p{L}{2}[=:] ?\d+[^()[\]]{0,40}[)\]]/giu;
/** The remark in `Client 1: $6 (sent $4)`. */
const LAST_REMARK =
  /(?<=\d ?[:=] ?\$?[\d.]{1,9}) ?\((?:sent|received|last|version|as of|initial\w*|started)\b[^()]*\)(?= ?$)/i;
const NODE_ROW = /^ ?(?:[ns]|node |server )\d+ ?:/i;
/** Most characters are punctuation that starts no other token. */
const PLAIN_MARK = /[:,;()|\]}+*]/;

/** Splits a line into tokens. Quotes are dropped, and `serverId` and `server_id` become two words. */
export function tokenizeOutputLine(line: string, context: OutputContext): OutputToken[] {
  const isRow = NODE_ROW.test(line.trim());
  const text = line
    .replaceAll('NaN', 'nan')
    .replace(/\b(?:Some|Ok|Optional)[([](-?\d+)[)\]]/g, '$1')
    .replace(/['’]s\b(?!['’])|\\?["'`“”‘’]|_/g, ' ')
    .replace(/(?<=[a-z])(?=[A-Z])/g, ' ')
    .replace(/[│┃║]/g, '|')
    .replace(/⟨/g, '<')
    .replace(/⟩/g, '>')
    .replace(/\s+/g, ' ')
    .replace(/(?<=[$€£]\d{1,3}(?:,\d{3}){0,4}),(?=\d{3}\b)/g, '')
    .replace(/(?<=(?:[$€£]|: )\d{1,9}),(?=\d\d?(?:$| ?€|, ))/g, context.nodes === 0 ? '.' : ',')
    .replace(REMARK, '')
    .replace(NODE_REMARK, '')
    .replace(LAST_REMARK, '')
    .replace(OLD_BALANCE, (change, old) => (Number(old) === context.initialBalance ? '' : change))
    .replace(OLD_BALANCE_IN_ROW, (change, old, was) =>
      isRow && Number(old ?? was) === context.initialBalance ? '' : change,
    )
    .trim();
  const tokens: OutputToken[] = [];
  for (let at = 0; at < text.length;) {
    if (PLAIN_MARK.test(text[at])) tokens.push({ kind: 'mark', text: text[at], value: Number.NaN });
    if (PLAIN_MARK.test(text[at]) || text[at] === ' ') {
      at++;
      continue;
    }
    for (const [kind, pattern] of PATTERNS) {
      pattern.lastIndex = at;
      const match = pattern.exec(text);
      if (match === null) continue;
      at = pattern.lastIndex;
      tokens.push(createToken(kind, match, text.slice(at, at + 8), context));
      break;
    }
  }
  return tokens;
}

function createToken(
  kind: OutputTokenKind,
  [written, first, second]: RegExpExecArray,
  following: string,
  { usesLetters, clusters, nodes, accounts }: OutputContext,
): OutputToken {
  const text = written.toLowerCase();
  if (kind === 'command') return { kind, text: (first ?? second).toLowerCase().replace(' ', ''), value: Number.NaN };
  if (kind === 'number')
    return { kind, text, value: Number(first.replace('−', '-').replace(/[$€£]/, '')), isMoney: /[$€£a-z]/.test(text) };
  if (kind === 'word' && usesLetters && /^[a-z]$/.test(text)) {
    // "a" may be an article, and `F(n3)` is a command.
    const isAccount = written === text ? /^ ?(?:[:=,)]|->|→|$)/.test(following) : !/^ ?\( ?[ns]/i.test(following);
    const value = text.charCodeAt(0) - 96;
    if (isAccount && (nodes > 0 || accounts.has(String(value)))) return { kind: 'account', text, value };
  }
  const isClient = kind === 'cluster' ? /^c\d/.test(text) && Number(first) > clusters : kind === 'node' && nodes === 0;
  return { kind: isClient ? 'account' : kind, text, value: Number(first) };
}

/** Whether a token is one of the characters in `marks`. */
export function isMarkToken(token: OutputToken | undefined, marks: string): boolean {
  return token?.kind === 'mark' && marks.includes(token.text);
}

/** Whether a token is one side of a fraction such as `2/3`. */
export function isFraction(tokens: readonly OutputToken[], at: number): boolean {
  return [-1, 1].some((side) => isMarkToken(tokens[at + side], '/') && tokens[at + 2 * side]?.kind === 'number');
}
