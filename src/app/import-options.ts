import { type ImportOptions, NIL_READS, type NilReads } from '../history/logs/options.js';
import { LOG_FORMATS } from '../history/logs/read-log.js';
import { findNamedModel } from './model-names.js';
import { UsageError, unknownValueError } from './usage-error.js';

/** What the user said about a log, through flags or library options. */
export interface LogSettings {
  total?: number | string | undefined;
  negativeBalances?: boolean | undefined;
  preloaded?: boolean | undefined;
  initial?: string | undefined;
  nilReads?: string | undefined;
  /** A built-in name, or a user's own model in any form. */
  model?: unknown;
}

/** Converts the user's settings to the options of the importers. Throws UsageError. */
export function importOptionsOf(settings: LogSettings): ImportOptions {
  validateLogSettings(settings);
  const { total, negativeBalances, preloaded, initial, nilReads, model } = settings;
  const workload = model === undefined ? undefined : (findNamedModel(model) ?? { workload: 'custom' }).workload;
  return {
    ...(total !== undefined && { totalAmount: Number(total) }),
    ...(negativeBalances !== undefined && { negativeBalances }),
    ...(preloaded !== undefined && { preloaded }),
    ...(initial !== undefined && { initial }),
    ...(nilReads !== undefined && { nilReads: nilReads as NilReads }),
    ...(workload !== undefined && { workload }),
  };
}

/** Throws UsageError if the start value or the meaning of nil is invalid. */
export function validateLogSettings({ preloaded, initial, nilReads }: LogSettings): void {
  if (nilReads !== undefined && !NIL_READS.includes(nilReads as NilReads))
    throw unknownValueError('meaning of nil reads', nilReads, NIL_READS);
  if (initial === undefined) return;
  if (preloaded !== undefined)
    throw new UsageError(
      '--initial states the start value, so it cannot be combined with --preloaded or --no-preloaded.',
    );
  for (const format of Object.values(LOG_FORMATS)) format.validateOptions?.({ initial });
}

/** Converts the settings that concern start values and nil back to command-line arguments. */
export function formatStartFlags({ preloaded, initial, nilReads }: LogSettings): string[] {
  return [
    ...(preloaded === undefined ? [] : [preloaded ? '--preloaded' : '--no-preloaded']),
    ...(initial === undefined ? [] : ['--initial', initial]),
    ...(nilReads === undefined ? [] : ['--nil-reads', nilReads]),
  ];
}
