import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { UsageError } from '../usage-error.js';
import { ensureFileWritable, isStream } from './output-paths.js';

/**
 * The files that Touchstone writes under a name that the user chooses. A forgotten name makes that the next argument, as
 * in `--junit tests/*.yaml`, so an existing file is replaced only if it begins as one of its kind does.
 */
const OUTPUT_KINDS = {
  html: {
    noun: 'an HTML report',
    start:
      /^<!doctype html>\s+<html .*\s+<meta .*\s+<meta [^>]*"default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-/,
  },
  junit: { noun: 'a JUnit report', start: /^<\?xml [^>]*>\s+<testsuites name="touchstone"/ },
  csv: { noun: 'a CSV report', start: /^name,verdict,rule,sentence,line\b/ },
  markdown: {
    noun: 'a Markdown report',
    start: /^(\| name \| verdict \| rule \| sentence \| line \||<!-- A dry run of)/,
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
} as const;

export type OutputKind = keyof typeof OUTPUT_KINDS;

/**
 * Checks that `flag` can write a file of this kind without destroying anything. Creates the parent directory, and leaves
 * the file unchanged. Throws UsageError.
 */
export function ensureOutputFile(flag: string, file: string, kind: OutputKind): void {
  ensureFileWritable(flag, file);
  if (!existsSync(file) || isStream(file)) return;
  const { noun, start } = OUTPUT_KINDS[kind];
  const head = readFileHead(file);
  if (head !== undefined && (head === '' || start.test(head))) return;
  throw new UsageError(
    (nameOf) =>
      `${nameOf(flag)} would overwrite ${file}, which is not ${noun} that Touchstone wrote. Give it the name of a new file, or remove this one.`,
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
