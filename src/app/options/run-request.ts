import type { Checker } from '../../../checkers/base/checker.js';
import type { CheckOverrides } from '../../run/check-run.js';
import { redactUrls } from '../../support/secrets/redact.js';
import { loadCheckers } from '../checker-files.js';
import {
  flagOfOption,
  listOptionNames,
  type OptionName,
  type OptionsAffecting,
  type OptionTable,
  optionSpecOf,
  PROGRAM_OPTIONS,
  VERDICT_OPTIONS,
} from './option-table.js';
import type { OptionValue } from './option-values.js';

/** Options as the command line gives them: unparsed, and by the names of their flags in camel case. */
export type OptionFlags = { readonly [key: string]: unknown };

/** The parsed values of the options in the table. */
export type ParsedOptions = {
  [Name in OptionName]?: (OptionTable[Name]['value'] extends OptionValue<infer Value> ? Value : never) | undefined;
};

/** What a command or a library call asks for. */
export interface RunRequest extends Omit<ParsedOptions, 'checkers'> {
  out: string;
  checkers: readonly (string | Checker)[];
  /** The options as the user wrote them. Printed commands repeat them, and a worker process parses them again. */
  flags: OptionFlags;
  /** Set if even a run that passes gets a page, which shows its traffic. */
  hasPage?: boolean;
  /** Set by `conform --last-failed`. `only` then has the exact names or titles of scenarios, which may no longer exist. */
  lastFailed?: { searchSeed: number | undefined };
}

/** What a run must show in order to pass, regardless of its scenario. */
export type Requirements = Pick<ParsedOptions, OptionsAffecting<'verdict'>>;

/** Returns the key of an option in `OptionFlags`. */
export function flagKeyOf(name: OptionName): string {
  return flagOfOption(name)
    .slice(2)
    .replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
}

/** Returns the flags of these options, and no others. */
export function pickFlags(flags: object, names: readonly OptionName[]): OptionFlags {
  const keys = names.map(flagKeyOf);
  return Object.fromEntries(Object.entries(flags).filter(([key, value]) => keys.includes(key) && value !== undefined));
}

/** Parses those of the options that are given or have a default. Throws UsageError. */
export function parseOptions<Name extends OptionName>(
  flags: object,
  names: readonly Name[],
): Pick<ParsedOptions, Name> {
  const entries = names.flatMap((name) => {
    const spec = optionSpecOf(name);
    const given = (flags as OptionFlags)[flagKeyOf(name)] ?? spec.default;
    return given === undefined ? [] : [[name, spec.value.parse(flagOfOption(name), given as never)]];
  });
  return Object.fromEntries(entries);
}

/** Parses all options, and loads custom checkers from their files. Throws UsageError or CheckerError. */
export async function parseRunRequest(flags: object): Promise<RunRequest> {
  const { out, checkers = [], ...options } = parseOptions(flags, listOptionNames());
  return { ...options, out: out!, checkers: await loadCheckers(checkers), flags: pickFlags(flags, listOptionNames()) };
}

/** Returns the requirements among some options, as plain JSON. A switch that is off counts as absent. */
export function runRequirementsOf(options: Requirements): Requirements {
  const given = VERDICT_OPTIONS.filter((name) => options[name] !== undefined && options[name] !== false);
  return Object.fromEntries(given.map((name) => [name, options[name]]));
}

/** Returns the request as if `--checker` and `--min-ok` had not been given. */
export function withoutAddedChecks(request: RunRequest): RunRequest {
  const kept = listOptionNames().filter((name) => name !== 'checkers' && name !== 'minOk');
  return { ...request, checkers: [], minOk: undefined, flags: pickFlags(request.flags, kept) };
}

export function checkOverridesOf(request: RunRequest): CheckOverrides {
  return { ...runRequirementsOf(request), checkers: request.checkers };
}

/** Converts options back to command-line arguments, without the logins of any URLs. By default, those that affect every run. */
export function formatOptions(
  flags: object,
  names: readonly OptionName[] = [...PROGRAM_OPTIONS, ...VERDICT_OPTIONS],
): string[] {
  return names.flatMap((name) => {
    const flag = flagOfOption(name);
    const given = (flags as OptionFlags)[flagKeyOf(name)] ?? false;
    if (typeof given === 'boolean') return given ? [flag] : [];
    const texts = [given].flat() as string[];
    return texts.flatMap((text) => [flag, optionSpecOf(name).value.mayHoldLogin ? redactUrls(text) : text]);
  });
}
