import { closeSync, existsSync, openSync, readFileSync, readSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { isStream } from '../../support/files/replace-file.js';
import { UsageError } from '../usage-error.js';
import { ensureFileWritable, writeOutputFile } from './output-paths.js';

/**
 * The files that Touchstone writes under a name that the user chooses. A forgotten name makes that the next argument, as
 * in `--junit tests/*.yaml`, so an existing file is replaced only if it begins and ends as one of its kind does.
 */
const OUTPUT_KINDS = {
  html: {
    noun: 'an HTML report',
    start:
      /^<!doctype html>\s+<html .*\s+<meta .*\s+<meta [^>]*"default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-/,
    isWhole: (text) => /<\/html>\s*$/.test(text.slice(-100)),
  },
  junit: {
    noun: 'a JUnit report',
    start: /^<\?xml [^>]*>\s+<testsuites name="touchstone"/,
    isWhole: (text) => /(<\/testsuites>|\/>)\s*$/.test(text.slice(-100)),
  },
  csv: { noun: 'a CSV report', start: /^name,verdict,rule,sentence,line\b/, isWhole: isWholeCsv },
  markdown: {
    noun: 'a Markdown report',
    start: /^(\| name \| verdict \| rule \| sentence \| line \||<!-- A dry run of)/,
    isWhole: isUneditedMarkdown,
  },
  json: { noun: 'a JSON report', start: /^\{\s+"version": "[^"]*",\s+"runs": \[\s+\{\s+"history":/ },
  badge: { noun: 'a badge', start: /^<svg [^>]* aria-label="[^"]*: \d+ of \d+[^>]*>\s+<rect [^>]* fill="#444"/ },
  certificate: { noun: 'a certificate', start: /^\{"touchstone":"certificate"/ },
  shard: { noun: 'the result of a shard', start: /^\{"touchstone":"shard"/ },
  history: { noun: 'a history', start: /^\{"touchstone":"history"/ },
  // Ours are big-endian, unlike those that Wireshark writes on a PC.
  pcap: { noun: 'a packet capture', start: /^\n\r\r\n.{5}\+<M/s },
  scenario: { noun: 'a derived scenario', start: /^(scenario|system): /m },
  session: { noun: 'a saved session', start: /^# Saved by touchstone shell\./ },
  benchmark: { noun: 'a saved benchmark', start: /^# Saved by touchstone bench\./ },
} satisfies Record<string, OutputFormat>;

interface OutputFormat {
  noun: string;
  start: RegExp;
  /** For the reports to which people add notes. Git may have changed the line endings, so `text` has only line feeds. */
  isWhole?(text: string): boolean;
}

/** Each record has the heading's number of cells. */
function isWholeCsv(text: string): boolean {
  const records = text.replace(/"[^"]*"/g, '').split('\n');
  return records.pop() === '' && new Set(records.map((record) => record.split(',').length)).size === 1;
}

const MARKDOWN_SEAL = /\n<!-- touchstone ([\da-f]{8}) -->\n/;
const sealOf = (text: string) => `\n<!-- touchstone ${crc32(text).toString(16).padStart(8, '0')} -->\n`;

/** Any text is valid Markdown, so only a checksum shows an edit. A stream is never replaced, and gets none. */
export function writeMarkdownFile(flag: string, file: string, text: string): void {
  writeOutputFile(flag, file, isStream(file) ? text : text + sealOf(text));
}

function isUneditedMarkdown(text: string): boolean {
  const [report] = text.split(MARKDOWN_SEAL);
  // Earlier releases wrote no seal. Most of their reports have only a table and indented text.
  if (report === text) return text.split('\n').every((line) => /^(?:$|\| | {4}|<!-- A dry run)/.test(line));
  return text === report + sealOf(report);
}

export type OutputKind = keyof typeof OUTPUT_KINDS;

/**
 * Checks that `flag` can write a file of this kind without destroying anything. Creates the parent directory, and leaves
 * the file unchanged. Throws UsageError.
 */
export function ensureOutputFile(flag: string, file: string, kind: OutputKind): void {
  ensureFileWritable(flag, file);
  if (!existsSync(file) || isStream(file)) return;
  const { noun, start, isWhole }: OutputFormat = OUTPUT_KINDS[kind];
  const head = readFileHead(file);
  const isOurs = head !== undefined && start.test(head);
  if (head === '' || (isOurs && (isWhole?.(readFileSync(file, 'utf8').replaceAll('\r\n', '\n')) ?? true))) return;
  throw new UsageError(
    (nameOf) =>
      `${nameOf(flag)} would overwrite ${file}, which is not ${noun} ${isOurs ? 'as' : 'that'} Touchstone wrote${isOurs ? ' it' : ''}. Give it the name of a new file, or remove this one.`,
  );
}

const HEAD_BYTES = 1024;

/** Returns the first bytes of a file as Latin-1, or undefined if it cannot be read. */
export function readFileHead(file: string): string | undefined {
  const head = Buffer.alloc(HEAD_BYTES);
  let fd: number | undefined;
  try {
    fd = openSync(file, 'r');
    return head.toString('latin1', 0, readSync(fd, head));
  } catch {
    return undefined;
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}
