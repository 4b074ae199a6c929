import { stripLinePrefix } from '../../../support/text/line-prefix.js';
import type { LineRole } from './facts.js';
import type { OutputContext } from './tokens.js';
import { parseTransferStatus } from './transfer-status.js';

export interface LinePart {
  text: string;
  role: LineRole;
}

/** `>`, `bank>`, `$` and `(bank)`. */
const SHELL_PROMPT =
  /^[^\p{L}\d<>]{0,4}[\w[\]():@~ -]{0,24}(?<![-=])(?!(?<=\d)> ?\$?\d)(?:>{1,3}|[»❯〉›]) ?|^\$ (?!\d)|^\([\w-]{1,12}[a-z]\) (?=\S)/iu;
const QUESTION = new RegExp(
  String.raw`^[^\p{L}\d{"']{0,8}(?:${[
    String.raw`(?:please )?(?:enter|choose|select|press|hit|which|what|do you|type(?= \p{L}))\b(?:\([^()]{0,120}\)|[^:?>(]){0,120}?(?:[:?>]+|\.{3}|$)`,
    String.raw`(?:\p{L}+ )?(?:choice|option|selection|command|cmd|input|function)(?: ?[([][^()[\]]{0,120}[)\]])? ?[:?>]+`,
    String.raw`(?:\p{L}+ ){0,3}(?:id|client|account|item|key|number|continue|proceed|next|set) ?\?`,
    String.raw`[\p{L} ]{1,40}\(\S{1,8} to [\p{L} ]{1,20}\) ?[:?>]`,
    String.raw`set \d+ \p{L}+[.!] commands:\D{1,160}\|[\p{L} <>]{1,20}$`,
    // A menu of letters, such as `[b]alance [d]b [n]ext:`.
    String.raw`(?:[[(]?\p{L}[\])=] ?\p{L}[\p{L} ]{0,20}[,|/ ]{1,3}){2,8}[[(]?\p{L}{1,5}[\])=][\p{L} ]{1,20}[:>]`,
    String.raw`(?:(?:client|account|item) ?id|(?<=^ ?)id) ?:(?! ?\w\b| ?\d)`,
  ].join('|')})(?: ?[([](?:y(?:es)?/no?|\S{1,8} to [\p{L} ]{1,20})[)\]] ?:?)? ?`,
  'iu',
);
const MENU_ENTRY = /[[(]?(?<![\p{L}\d=]|\p{L}:)(\d) ?[-.):=\] ]+(\p{L}(?:[^\d:=>[|,(]|\((?!\d)){1,40})[|, ]*/gu;
const MENU_WORD = /bal|exit|quit|next|perf|print|transfer|store|chain|db|continue|set\b|log|view/i;
const HELP = /<\p{L}[\p{L}_ ]*>.*\p{L}{3} \p{L}{3}|^\W*(?:commands|usage|options|help)\b/iu;
const EXAMPLE = /\be\.g\.|\bexample:|<\w+>.{0,80}\bformat:|\btry ["'`]|^\s*--[a-z][\w=-]* {2,}[a-z]/i;
/** The last words of a line that repeats a command of a ledger's script. */
const SCRIPT_COMMAND = /\b(?:transfer \d+ \d+ [\d.]+|(print balance table|print blockchain|balance \d+))\W*$/;

const ACCOUNT_WORD = /(?:\b|_)(?:id|account|client|clientid|item|key|user|customer)\b(?!>)/i;
const MAX_PROMPTS = 20;

/** The names that programs give to the print commands. */
const COMMAND =
  /^(?:(?:print|show|check|view|get|display)[ _-]?)?(?:(?:p?b|bal|balance)(?:(?: --\w+)?[ (]+(\d+|[a-z])\)?)?|(db|database|(?:balance )?table|datastore|log|(?:block)?chain|view|status)|(perf|performance))$/i;

/**
 * Separates menus, prompts and typed commands from what a program prints. With piped input, a result follows its prompt on
 * the same line. A typed command or a choice from a menu is replaced by the command's usual name.
 */
export function splitAtPrompts(lines: readonly string[], context: OutputContext): LinePart[][] {
  const isLedger = context.nodes === 0;
  const echoes = new Set(isLedger ? lines.map((line) => findEcho(line, false)?.prefix) : []);
  const menu = new Map<string, string>();
  /** The prompt that has no answer yet. It is empty after a menu. */
  let question: string | undefined;

  /** Returns the length of the menu at the start of a text, or 0. */
  function readMenu(text: string): number {
    const found = [...text.matchAll(MENU_ENTRY)];
    const gap = found.findIndex(({ index }, i) => i > 0 && index > found[i - 1].index + found[i - 1][0].length + 2);
    const entries = gap < 0 ? found : found.slice(0, gap);
    if (entries.length === 0 || /\d/.test(text.slice(0, entries[0].index))) return 0;
    const length = entries.at(-1)!.index + entries.at(-1)![0].length;
    const continuesMenu = question === '' && menu.has(String(Number(entries[0][1]) - 1));
    const isOneEntry =
      /^\W*\d ?[-.):\]]/.test(text) &&
      length === text.length &&
      (continuesMenu || parseTransferStatus(text, text) === 'unclear');
    const commands = entries.filter(([, , label]) => MENU_WORD.test(label)).length;
    // The keys of a menu count up, except for the last.
    if (entries.slice(1, -1).some(([, key], i) => Number(key) !== Number(entries[i][1]) + 1)) return 0;
    if (commands < (isOneEntry ? Number(!continuesMenu) : 2) || (!isOneEntry && entries.length < 3)) return 0;
    if (/\d/.test(text[length] ?? '')) return 0;
    for (const [, key, label] of entries) menu.set(key, label.trim());
    return length + Number(text[length] === ':');
  }

  function readAnswer(answer: string, asked: string): string {
    if (/sender|receiver|recipient|amount|sequence/i.test(asked)) return '';
    if (asked === '' || /choice|choose|option|select|command|cmd/i.test(asked))
      return menu.get(answer) ?? (isLedger && menu.size === 0 ? answer : '');
    if (/\b(?:node|server)/i.test(asked)) return `node ${answer}:`;
    if (ACCOUNT_WORD.test(asked)) return isLedger || Number(answer) <= 0 ? '' : `balance ${answer}`;
    return /\bset\b/i.test(asked) ? `set ${answer}` : '';
  }

  return lines.map((line) => {
    const echo = isLedger ? findEcho(line, true) : undefined;
    if (echo !== undefined && echoes.has(echo.prefix)) return [{ text: toUsualName(echo.command), role: 'typed' }];
    const parts: LinePart[] = [];
    let text = line;
    let role: LineRole = 'printed';
    for (let before = ''; text !== before && parts.length < MAX_PROMPTS;) {
      before = text;
      const [shell = ''] = SHELL_PROMPT.exec(text) ?? [];
      if (shell !== '' && !QUESTION.test(text) && parseTransferStatus(shell, shell) === 'unclear')
        [text, role] = [text.slice(shell.length), 'typed'];
      if (!QUESTION.test(text)) text = stripLinePrefix(text);
      const menuLength = readMenu(text) || (isHelp(text) ? text.length : 0);
      const length = menuLength || (QUESTION.exec(text)?.[0].length ?? 0);
      if (length === 0) continue;
      question = menuLength > 0 ? '' : text.slice(0, length);
      parts.push({ text: text.slice(0, length), role: menuLength > 0 ? 'menu' : 'prompt' });
      [text, role] = [text.slice(length), 'typed'];
    }
    if (text.trim() === '') return parts;

    const isAnswer = /^-?\d+$/.test(text.trim()) || (context.usesLetters && /^[A-Z]$/.test(text.trim()));
    if (question !== undefined && isAnswer) [text, role] = [readAnswer(text.trim(), question), 'typed'];
    else if (question !== undefined && /^[\d, ]+$/.test(text) && /ids|accounts|clients|items/i.test(question))
      text = '';
    // A program need not print a prompt, and "bal 4005" is no balance if the input has that account.
    const [command, account = ''] = isLedger ? [] : (COMMAND.exec(text.trimEnd()) ?? []);
    if (
      command !== undefined &&
      !/^print/i.test(command) &&
      context.accounts.has(account) &&
      (question !== undefined || Number(account) > 10 * context.initialBalance)
    )
      role = 'typed';
    question = undefined;
    return [...parts, { text: role === 'typed' ? toUsualName(text) : text, role }];
  });
}

/** Whether a prompt asks for the account of a PrintBalance, and offers no other answer. */
export function asksForAccount(prompt: string): boolean {
  return (
    ACCOUNT_WORD.test(prompt) &&
    !/sender|receiver|node|server|command|\bor\b|any key|blank|quit|stop|skip|exit|finish|continue|done|end\b/i.test(
      prompt,
    )
  );
}

/** `balance 2` may also be a result, so a query counts only behind a prefix that a transfer has too. */
function findEcho(line: string, mayBeQuery: boolean): { prefix: string; command: string } | undefined {
  const match = SCRIPT_COMMAND.exec(line);
  if (match === null || (match[1] !== undefined && !mayBeQuery)) return undefined;
  const prefix = line.slice(0, match.index).replace(/[\d\s]+/g, '');
  // "OK: transfer 1 2 3" is a result.
  if (EXAMPLE.test(line) || parseTransferStatus(line, line) !== 'unclear') return undefined;
  return { prefix, command: match[0].replace(/\W+$/, '') };
}

function isHelp(text: string): boolean {
  return EXAMPLE.test(text) ? !QUESTION.test(text) : HELP.test(text) && !/\d/.test(text);
}

function toUsualName(typed: string): string {
  const [command, account = '', list, figures] = COMMAND.exec(typed.trim()) ?? [];
  if (command === undefined) return /^(?:print ?)?balances? \d+(?:, ?\d+)+$/i.test(typed) ? '' : typed;
  return figures === undefined ? `print ${list ?? `balance ${account}`}` : 'performance';
}
