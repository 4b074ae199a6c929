import type { History } from '../../../../history/history.js';
import { addImportWarning } from '../../../../history/import-notes.js';
import type { ImportOptions } from '../../../../history/logs/options.js';
import type { Alternative, Interpretation, StartValue } from '../../../../history/object-log.js';

/** What an importer recorded about registers, before any assumption. */
export interface RecordedRegisters<Log, Value> {
  /** The number of successful reads that returned nil. */
  nilReads: number;
  /** Whether any other result depends on the value of a register. */
  hasOtherResults: boolean;
  /** Converts a start value from EDN. */
  parseValue(text: string): Value;
  build(start: StartValue<Value>, keepsNilReads: boolean): Log;
}

/**
 * Builds a log under the strictest assumptions that the options allow: registers start absent, and a read of nil found
 * its register absent. Each assumption that the user did not state adds an alternative without it.
 */
export function interpretLog<Log extends Interpretation<Log>, Value>(
  history: History,
  options: ImportOptions,
  { nilReads, hasOtherResults, parseValue, build }: RecordedRegisters<Log, Value>,
): Log {
  const { initial, preloaded } = options;
  const free = { is: 'free' } as const;
  const isFree = initial === undefined && preloaded === true;
  const start: StartValue<Value> = isFree ? free : { is: 'known', value: parseValue(initial ?? 'nil') };
  const keepsNilReads = options.nilReads !== 'ignore';
  const reads = nilReads === 1 ? '1 read of nil' : `${nilReads} reads of nil`;
  if (!keepsNilReads && nilReads > 0) addImportWarning(history, `ignored ${reads}`);

  const isStartUnstated = initial === undefined && preloaded === undefined;
  const isNilUnstated = options.nilReads === undefined && nilReads > 0;
  const nilCondition = `${reads} ${nilReads === 1 ? 'is' : 'are'} ignored`;
  const alternatives: Alternative<Log>[] = [];
  if (isStartUnstated)
    alternatives.push({ condition: `${START_CONDITION}; ${START_FLAGS}`, log: () => build(free, keepsNilReads) });
  if (isNilUnstated)
    alternatives.push({
      condition: `${nilCondition}; ${NIL_FLAGS}`,
      ignoresNilReads: true,
      log: () => build(start, false),
    });
  if (isStartUnstated && isNilUnstated) {
    const condition = `${START_CONDITION} and ${nilCondition}; ${START_FLAGS}; also ${NIL_FLAGS}`;
    alternatives.push({ condition, ignoresNilReads: true, log: () => build(free, false) });
  }
  const hasOnlyNilReads = nilReads > 0 && !hasOtherResults && options.nilReads !== 'absent';
  return { ...build(start, keepsNilReads), alternatives, ...(hasOnlyNilReads && { inconclusive: ONLY_NIL_READS }) };
}

const START_CONDITION = 'a register had a value before the log began';
const START_FLAGS =
  'pass --initial VALUE or --preloaded if registers had values at the start, or --no-preloaded if they did not';
const NIL_FLAGS =
  'pass --nil-reads absent if nil means that the register had no value, or --nil-reads ignore if it means that the result is unknown, as in Knossos';
const ONLY_NIL_READS =
  'every read returned nil, so no value was checked; pass --nil-reads absent if nil means that the register had no value';
