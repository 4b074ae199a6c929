import { splitStamp } from '../../../hosts/sim/stamped-log.js';

/** Finds what members print only during a failover. A line is known by a phrase, which has neither numbers nor names. */

export interface TimedLog {
  /** Stamped with virtual time. */
  text: string;
  /** When the workload began and when the leader was cut off, in ns. */
  start: number;
  cut?: number | undefined;
}

/** It has only letters and single spaces, so as a regular expression it matches just itself. */
const PHRASE = /\b[A-Za-z]{1,30}(?: [A-Za-z]{1,30}){1,7}\b/g;
const MIN_PHRASE_LENGTH = 10;
const MAX_LINE_LENGTH = 1000;
const MAX_PHRASES = 30;

/** Returns how often each phrase follows a cut, for the rarest of those that are not printed under load without a fault. */
export function countFailoverLines(logs: readonly TimedLog[]): Record<string, number> {
  const counts = new Map<string, number>();
  const routine = new Set<string>();
  for (const { text: log, start, cut = Infinity } of logs)
    for (const { time = -1, text } of log.split('\n').map(splitStamp)) {
      const phrase = time < start ? undefined : findLongestPhrase(text);
      if (phrase === undefined) continue;
      if (time < cut) routine.add(phrase);
      else counts.set(phrase, (counts.get(phrase) ?? 0) + 1);
    }
  const rare = [...counts].filter(([phrase]) => !routine.has(phrase)).sort(([, a], [, b]) => a - b);
  return Object.fromEntries(rare.slice(0, MAX_PHRASES));
}

function findLongestPhrase(line: string): string | undefined {
  const phrases = line.slice(0, MAX_LINE_LENGTH).match(PHRASE) ?? [];
  return phrases.filter(({ length }) => length >= MIN_PHRASE_LENGTH).sort((a, b) => b.length - a.length)[0];
}
