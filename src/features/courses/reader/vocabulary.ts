import { editDistance } from '../../../support/text/did-you-mean.js';

const words = (list: string): ReadonlySet<string> => new Set(list.split(/\s+/));

/** The words of an assignment output that the reader knows, by their meaning. */
export const OUTPUT_WORDS = {
  node: words('node server replica site peer'),
  cluster: words('cluster shard group'),
  account: words('account acct acc item client customer user key'),
  balance: words('balance balances bal value val amount funds money dollars'),
  read: words('read get query'),
  sender: words('from sender snd src source payer s'),
  receiver: words('to receiver rcv recv recipient dst dest destination target payee r'),
  amount: words('amount amt value'),
  transfer: words('transfer transferred transaction txn tx payment pay pays paid send sends sent sending'),
  outcome: words('result status outcome reply response'),
  /** Words that name a list of all balances. */
  table: words('db database databases datastore datastores store table tbl'),
  /** Words that may stand in a line of results without changing what it says. */
  filler:
    words(`a of for on at in by is are has have holds with the and all each across id no number data current final your my
    now currently got received responded replied report dump querying reading fetching checking getting shows reports
    returned returns says results state type event op cmd command msg message level info map dict hash ordered some ok
    success true enter select choose choice option please nodes servers replicas accounts items clients values entries
    modified changed local kv leader follower backup primary contact up live alive active online connected stale contents
    keys served via from request inquiry consistent inconsistent diverged agree differ mismatch equal res resp stored according i you only linearizable eventual intra cross inter`),
} as const;

const KNOWN_WORDS = new Set(Object.values(OUTPUT_WORDS).flatMap((known) => [...known]));

export function isKnownOutputWord(word: string): boolean {
  return KNOWN_WORDS.has(word);
}

/** The words that decide what a line means, and that no other word resembles. */
const KEYWORDS = [
  ...words(
    'balance balances balanced success successful successfully committed insufficient receiver transaction transactions modified',
  ),
];

/** Corrects a keyword with one typing error, such as "sucess". */
export function correctKeywords(text: string): string {
  return text.replace(/\b(?:ba|su|com|ins|rec|tran|mod)[a-z]{4,11}\b/gi, (written) => {
    const word = written.toLowerCase();
    if (KEYWORDS.includes(word) || /^(?:rec..ve[ds]?|committe[er]|modifie[rs])$/.test(word)) return written;
    return KEYWORDS.find((keyword) => keyword[0] === word[0] && editDistance(word, keyword) === 1) ?? written;
  });
}

/** Words of a line that describes what a program is doing. A balance on such a line may date from any moment. */
export const NARRATION_WORD =
  /^(?:before|after|old|new|was|had|prev.*|init.*|start.*|expect.*|(?:un)?lock.*|prepar.*|promis.*|propos.*|accept.*|commit.*|abort.*|appl[yi].*|execut.*|debit.*|credit.*|deduct.*|add(?:ed|ing)?|updat.*|wr[io]t.*|wal|undo.*|roll.*|restor.*|recover.*|sen[dt]s?|sending|forward.*|acks?|vot.*|heartbeat.*|elect.*|sync.*|insufficient|needs?|needed|requir.*|total|sum|delta|debug|could|cannot|unable|transfer.*)$/;

/** Marks a line about a connection, which is never the result of a transfer. */
export const CONNECTION_WORDS =
  /connect|socket|\blisten|\bdial|\bg?rpc|unreachable|unavailable|broken pipe|heartbeat|handshake|\bbind/i;

/** Marks a line about a step of a protocol, which does not decide a transfer. */
export const PROTOCOL_WORDS =
  /\b(?:prepared?|promise[ds]?|vote[ds]?|n?acks?|mutex|release[ds]?|acquired?|lock granted|elect\w*)\b/i;
