import { maskDocument, maskReportText } from '../history/output-masking.js';
import { quoteUnlessPlain } from '../support/processes/quote-for-sh.js';
import { maskSecrets, WORD_OR_NUMBER } from '../support/secrets/redact.js';

/**
 * One escape function per output format. Text from nodes, scenarios and files is untrusted: an account name could
 * contain a terminal control sequence, a CI command or XML markup. Everything a report prints goes through one of these
 * functions. They mask secrets, and lose no other information, because unprintable characters become escape sequences.
 */

/** Escapes text for a terminal or CI log. The result cannot move the cursor, start a line or run a CI command. */
export function escapeTerminal(text: string): string {
  // Two values that differ only in a no-break space must not look equal.
  return escapeTerminalData(maskReportText(text)).replace(/[\u00a0\u2000-\u200a\u202f]/g, escapeCharacter);
}

/** Like `escapeTerminal`, but masks nothing. It is for text that a program reads. */
export function escapeTerminalData(text: string): string {
  return text
    .replace(UNPRINTABLE, escapeCharacter)
    .replace(BUILD_COMMAND, '##$1\\x5b')
    .replace(/^(\s*):(?=:)/, '$1\\x3a');
}

/** Escapes XML 1.0 text or an attribute value. Characters that XML cannot represent become backslash escapes. */
export function escapeXml(text: string): string {
  return escapeXmlData(maskReportText(text));
}

/** Like `escapeXml`, but masks nothing. It is for names, numbers and links. */
export function escapeXmlData(text: string): string {
  return text
    .replace(NOT_XML, escapeCharacter)
    .replace(/&/g, '&amp;')
    .replace(/</g, '&lt;')
    .replace(/>/g, '&gt;')
    .replace(/"/g, '&quot;')
    .replace(/'/g, '&#39;')
    .replace(/[\t\n\r]/g, (c) => `&#${c.charCodeAt(0)};`);
}

/** A value or a flag that needs no quotes. */
const PLAIN_ARGUMENT = /^(?![-=])[A-Za-z0-9_./:=@%+,-]+$|^--?[a-z][a-z0-9-]*$/;

/** Quotes one argument for a POSIX shell. Unprintable characters use the `$'...'` syntax of bash and zsh. */
export function quoteShellWord(argument: string): string {
  // A seed or the name of a system may equal a weak password, and the command must still work.
  const word = WORD_OR_NUMBER.test(argument) ? argument : maskSecrets(argument);
  if (escapeTerminalData(word) === word) return quoteUnlessPlain(word, PLAIN_ARGUMENT);
  const quoted = word
    .replace(/[\\']/g, '\\$&')
    .replace(UNPRINTABLE, (c) => escapeCharacter(c, /* forBash */ true))
    .replace(BUILD_COMMAND, '##$1\\x5b')
    .replace(/^(\s*):(?=:)/, '$1\\x3a');
  return `$'${quoted}'`;
}

/**
 * Like `JSON.stringify`, but writes characters that are unsafe on a terminal as `\u` escapes. Free text is masked.
 */
export function stringifySafely(value: unknown, indent = 0): string {
  return JSON.stringify(maskDocument(value), null, indent)
    .replace(UNPRINTABLE, (c) => (c === '\n' ? c : unicodeEscapes(c)))
    .replace(BUILD_COMMAND, '#\\u0023$1[');
}

/** Control, format and bidirectional characters, line separators, lone surrogates and invisible characters. */
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}\p{NChar}\p{DI}]/gu;

/** The unprintable characters except tab, line feed and carriage return, which XML can represent. */
const NOT_XML = new RegExp(`(?![\\t\\n\\r])${UNPRINTABLE.source}`, 'gu');

/** CI servers execute `##[...]`, `##vso[...]` and `##teamcity[...]` anywhere in a line. */
const BUILD_COMMAND = /##(\w*)\[/g;

const NAMED_ESCAPES: Record<string, string> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

function escapeCharacter(character: string, forBash: unknown = false): string {
  const code = character.codePointAt(0)!;
  if (NAMED_ESCAPES[character] !== undefined) return NAMED_ESCAPES[character];
  if (code < 0x80) return `\\x${hex(code, 2)}`;
  if (forBash === true) return code > 0xffff ? `\\U${hex(code, 8)}` : `\\u${hex(code, 4)}`;
  return code > 0xffff ? `\\u{${hex(code, 1)}}` : `\\u${hex(code, 4)}`;
}

function unicodeEscapes(character: string): string {
  return [...Array(character.length).keys()].map((i) => `\\u${hex(character.charCodeAt(i), 4)}`).join('');
}

function hex(code: number, digits: number): string {
  return code.toString(16).padStart(digits, '0');
}
