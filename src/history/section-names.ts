export type SectionNoun = 'event' | 'message' | 'operation';

type SectionPath = (string | number)[];

/** What the names in each section refer to. `*` stands for every key of a map. */
const REFERENCES: Readonly<Record<SectionNoun, readonly string[]>> = {
  event: [
    ...['request', 'enter', 'leave', 'guards.events'].map((key) => `mutualExclusion.${key}`),
    ...['record', 'channel', 'join'].map((key) => `snapshots.${key}`),
    'lamportClock.ticks',
    'lamportClock.receives',
    'delivery.deliver',
    'transit.debit',
    'transit.credit',
    'postings.*',
    'hashChain.append',
    'roles.*.*',
  ],
  message: [
    ...['messages.*', 'guards.messages'].map((key) => `mutualExclusion.${key}`),
    'delivery.messages',
    'transit.message',
    'snapshots.begin',
    'snapshots.marker',
  ],
  operation: ['snapshots.collect', 'snapshots.script.*', 'recency.*', 'totals.*'],
};

/** Returns every string that `pattern` selects, with its path. A list stands for its elements. */
function namesAt(
  value: unknown,
  pattern: readonly string[],
  path: SectionPath = [],
): { name: string; path: SectionPath }[] {
  if (typeof value === 'string') return [{ name: value, path }];
  if (Array.isArray(value)) return value.flatMap((part, i) => namesAt(part, pattern, [...path, i]));
  return Object.entries(value ?? {})
    .filter(([key]) => pattern[0] === '*' || pattern[0] === key)
    .flatMap(([key, part]) => namesAt(part, pattern.slice(1), [...path, key]));
}

/** Returns the names of one kind that the sections of a system file or of a spec mention, with the path of each. */
export function listSectionNames(sections: object, noun: SectionNoun): { name: string; path: SectionPath }[] {
  return REFERENCES[noun].flatMap((pattern) => namesAt(sections, pattern.split('.')));
}
