import type { OutputToken } from './tokens.js';
import type { PrintedTransferStatus } from './transfer-status.js';
import type { TransferTuple } from './transfer-tuple.js';

/** A line of an output, without its logger prefix. */
export interface TokenizedLine {
  line: number;
  text: string;
  tokens: OutputToken[];
  indent: number;
  /** The line's distinct words, which identify the print statement that wrote it. */
  wording: string;
  role: LineRole;
}

/** `typed` text follows a prompt. It is a command, or with piped input the first line of the response. */
export type LineRole = 'printed' | 'typed' | 'prompt' | 'menu';

/** What an echoed command or a title announces: one account, all accounts, a log or chain, or something else. */
export type OutputSection = 'balance' | 'db' | 'log' | 'other';

/** What the reader finds in an output. The facts say what is printed, and not yet which command it answers. */
export type OutputFact = { line: number; wording: string } /** Without a name, it is a boundary between two sets. */ & (
  | { kind: 'set'; name?: string }
  /** `isCommand`: the line is an echoed command, and not a title or an entry of a menu. */
  | { kind: 'section'; section: OutputSection; account?: string; isCommand: boolean }
  | ({ kind: 'transfer' } & TransferTuple & PrintedOutcome)
  /** An outcome on a line that does not repeat its transfer. `isIncidental`: the line may be about something else. */
  | ({ kind: 'outcome'; namesTransfer: boolean; isIncidental: boolean } & PrintedOutcome)
  /** Entries of a log or a chain. Without entries, it is the heading of a node's log. */
  | { kind: 'entries'; node?: number; entries: TransferTuple[] }
  | ({ kind: 'balance' } & PrintedBalance)
  /** A balance on a line that is not a print, such as a debug line. `when` relates it to a transfer. Without `isLabeled`, it may be any number. */
  | {
      kind: 'mention';
      node?: number;
      account?: string;
      value: number;
      when: MentionTime;
      isLabeled: boolean;
      /** Whether the line has only accounts, each with one number. That number may be a balance even without a label. */
      isPair?: boolean;
      /** Whether the number may also be the amount by which the balance changed. */
      mayBeChange?: boolean;
    }
  /** Any other line. `risk` says whether it may hold balances, belongs to a print, or is a print with a gap. */
  | { kind: 'other'; risk?: 'numbers' | 'in-print' | 'broken' }
);

export type OutputFactOf<Kind extends OutputFact['kind']> = Extract<OutputFact, { kind: Kind }>;
export type MentionTime = 'now' | 'before' | 'after' | 'any';

export interface PrintedOutcome {
  result: PrintedTransferStatus;
  /** The number that the program gave to the transfer. */
  id?: number;
  /** Whether a later line may replace this outcome, as it does for "pending". */
  isProvisional?: boolean;
  /** Whether the line states an outcome, but in unknown or contradictory words. */
  isDoubtful?: boolean;
  /** Whether the line has unknown words, which may change its meaning. */
  isGuess?: boolean;
}

/** What a line and its headings state about a balance. Without a value, it is a node's heading. */
export interface PrintedBalance {
  node?: number;
  account?: string;
  value?: number | 'down' | 'empty' | 'none';
  /** Whether the output names the node before the account, as PrintDB usually does. */
  isNodeFirst: boolean;
  /** Whether the line has unknown words, which may change its meaning. */
  isGuess: boolean;
}
