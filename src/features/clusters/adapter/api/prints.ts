/** `members.prints`: the regular expressions that turn printed lines into events, by kind. */
export type PrintsSection = Record<string, PrintEntry | PrintEntry[]>;

type PrintEntry = string | { pattern: string; fields?: Record<string, unknown> };

export interface PrintPattern {
  kind: string;
  pattern: string;
  /** The fields that every event of this pattern has. */
  fields: Record<string, unknown>;
  /** Where the pattern stands in its section. */
  path: (string | number)[];
}

export function listPrintPatterns(prints: PrintsSection = {}): PrintPattern[] {
  return Object.entries(prints).flatMap(([kind, entries]) =>
    [entries].flat().map((entry, index) => {
      const path = Array.isArray(entries) ? [kind, index] : [kind];
      if (typeof entry === 'string') return { kind, pattern: entry, fields: {}, path };
      return { kind, pattern: entry.pattern, fields: entry.fields ?? {}, path: [...path, 'pattern'] };
    }),
  );
}

/** Returns the names of the groups and constants of a pattern, which need not be valid. */
export function listPatternFields({ pattern, fields }: Pick<PrintPattern, 'pattern' | 'fields'>): string[] {
  const groups = Array.from(pattern.matchAll(/\\.|\(\?P?<(\w+)>/g)).flatMap(([, name]) => name ?? []);
  return [...groups, ...Object.keys(fields)];
}
