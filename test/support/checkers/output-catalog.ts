import { createHash, type Hash } from 'node:crypto';

/** Lines are of one kind if they begin alike, apart from their numbers. */
const KIND_LENGTH = 48;
const MAX_EXAMPLE_LENGTH = 240;

/**
 * Summarizes the output for thousands of histories in a golden file that a person can review. It has one entry for each kind of
 * line: how often it occurs, a checksum of all those lines with their histories, and the first example.
 */
export function createOutputCatalog() {
  const entries = new Map<string, { count: number; checksum: Hash; example: string }>();
  return {
    add(history: string, output: string): void {
      for (const line of output.trim().split(/\n\s*/)) {
        const kind = line.replace(/-?\d[\d, -]*/g, '#').slice(0, KIND_LENGTH);
        const entry = entries.getOrInsertComputed(kind, () => ({
          count: 0,
          checksum: createHash('sha256'),
          example: `${line.slice(0, MAX_EXAMPLE_LENGTH)}  (${history})`,
        }));
        entry.count++;
        entry.checksum.update(`${history} ${line}\n`);
      }
    },
    format: (): string =>
      [...entries.keys()]
        .sort()
        .map((kind) => entries.get(kind)!)
        .map(
          ({ count, checksum, example }) =>
            `${`${count}`.padStart(5)} ${checksum.digest('hex').slice(0, 4)} ${example}\n`,
        )
        .join(''),
  };
}
