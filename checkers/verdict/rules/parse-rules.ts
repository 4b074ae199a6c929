import { createHash } from 'node:crypto';
import { didYouMean } from '../../../src/support/text/did-you-mean.js';
import { mainExportOf } from '../../../src/support/typescript/user-modules.js';
import { parseFunction } from '../../../src/support/user-code/function-source.js';
import { CheckerError } from '../../base/checker.js';
import type { UserRule } from './call-rule.js';
import { findRealm } from './operations.js';

/**
 * A user's rules are named functions in two sections, `always` and `eventually`. A module can export them in three ways:
 *
 *     export default { always: {...} }              the main export
 *     export const always = {...}                   a section
 *     export const payments = { always: {...} }     a rule group
 *
 * A rule that is silently left out would let a run pass. So every export that looks like rules is either merged or refused
 * with an error. There are two stages. `mergeExportedRules` collects the exports in one object, and `parseRules` validates that:
 *
 *     export default { always: { a } }              merged: { always: { a, b }, eventualy: { c } }
 *     export const payments = { always: { b } }
 *     export const eventualy = { c }                error:  eventualy: unknown key; did you mean "eventually"?
 *
 * The first stage therefore keeps what is misspelled or malformed. `Object(value)` reads the fields of any value, even of null.
 */

const SECTIONS = ['always', 'eventually'] as const;
const PARAMETERS = { always: '(operation, earlier)', eventually: '(finalReads, operations)' };

/** Whether a value is meant to be rules rather than a checker, even if its keys are misspelled. */
export function looksLikeRules(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || 'check' in value) return false;
  return Object.keys(value).some((key) => didYouMean(key, SECTIONS) !== undefined || isSection(key));
}

const isSection = (key: string): key is UserRule['section'] => SECTIONS.some((section) => section === key);

/**
 * Returns the checker that a module exports, or all of its rules as one object, so that none is left out: those of the default
 * export, of `always` and `eventually`, and of other exports with these keys. Throws a CheckerError.
 */
export function mergeExportedRules(module: unknown, label: string, isFile: boolean): unknown {
  // 1. Find the main export. Without a default export, it is the module itself.
  let main = mainExportOf(module);
  if (Object(main).check && SECTIONS.some((section) => hasRule(Object(main)[section])))
    throw new CheckerError(`${label} has both "check" and rules, which would not run`, ['one file for each']);
  const hasDefaultExport = main !== module;
  if (!hasDefaultExport) {
    // The named exports may be the fields of a checker.
    if (!looksLikeRules(main)) return main;
    main = withoutGroupsAndHelpers(module, isFile);
  }

  // 2. Find the sections in the named exports.
  const named = listNamedExports(module, main);
  rejectUnusedChecker(main, named, label);
  const sections = named.flatMap(([key, value]) => listSectionsOfExport(key, value));
  if (sections.length === 0) return main;

  // 3. Add them to the main export.
  if (!looksLikeRules(main))
    throw new CheckerError(`${label} exports rules beside a default export that has none`, ['one file for each']);
  const merged: Record<string, unknown> = { ...(main as object) };
  for (const [section, rules] of sections) {
    const isAlreadyInMain = merged[section] === rules;
    if (!isAlreadyInMain) merged[section] = mergeSection(Object(merged[section]), rules, label);
  }
  return merged;
}

type NamedValue = [name: string, value: unknown];

/** A CommonJS module that was compiled from TypeScript has its named exports under `default`. The fields of `main` are no exports. */
function listNamedExports(module: unknown, main: unknown): NamedValue[] {
  const containers = [module, Object(module).default].filter((container) => container !== main);
  return containers.flatMap((container) => Object.entries(Object(container)));
}

/** Keeps the sections, and any unknown export that `parseRules` must report. */
function withoutGroupsAndHelpers(module: unknown, isFile: boolean): object {
  const isOmitted = (key: string, value: unknown) => isRuleGroup(value) || (isFile && isHelper(key, value));
  return Object.fromEntries(
    Object.entries(Object(module)).filter(([key, value]) => isSection(key) || !isOmitted(key, value)),
  );
}

/** Throws if a named export is a checker that is neither the main export nor one of its fields. */
function rejectUnusedChecker(main: unknown, named: readonly NamedValue[], label: string): void {
  const usedChecks = [main, ...Object.values(Object(main))].map((value) => Object(value).check);
  for (const [key, value] of named)
    if (key !== 'default' && isChecker(value) && !usedChecks.includes(Object(value).check))
      throw new CheckerError(`${label} also exports the checker "${key}", which would not run`, ['one file for each']);
}

/** Returns the export itself if it is a section, or else the sections in it. Misspelled ones count, so that they are reported. */
function listSectionsOfExport(key: string, value: unknown): NamedValue[] {
  if (key === 'default') return [];
  // A section that is no object, such as a single function, is kept for `parseRules` to refuse.
  if (typeof value !== 'object' || value === null) return isSection(key) ? [[key, value]] : [];
  const candidates: NamedValue[] = resemblesSection(key) ? [[key, value]] : Object.entries(value);
  return candidates.filter(isMeantAsSection);
}

const resemblesSection = (name: string) => looksLikeRules({ [name]: undefined });

/** Data may have such a name by chance, so there must be a function in it. Under the exact name, an inherited one is enough. */
function isMeantAsSection([name, rules]: NamedValue): boolean {
  if (isSection(name)) return hasRule(rules);
  return resemblesSection(name) && hasFunction(rules);
}

/** Adds rules to a section. A function that is exported twice counts once, but two functions must not share a name. */
function mergeSection(known: object, rules: unknown, label: string): unknown {
  const added = Object.entries(Object(rules)).filter(([, run]) => !Object.values(known).includes(run));
  for (const [name] of added)
    if (Object.hasOwn(known, name)) throw new CheckerError(`${label} exports two rules "${name}"`, ['different names']);
  // Copying would hide that a section is a function or inherits one. It is returned as it is, for `parseRules` to refuse.
  const invalid = [known, rules].find((one) => typeof one === 'function' || findInheritedRule(one));
  return invalid ?? { ...known, ...Object.fromEntries(added) };
}

const hasFunction = (value: unknown) => Object.values(Object(value)).some((field) => typeof field === 'function');
const hasRule = (section: unknown) => hasFunction(section) || findInheritedRule(section) !== undefined;
const isChecker = (value: unknown) => typeof Object(value).check === 'function' && 'rules' in Object(value);
/**
 * A file may export functions and constants beside its sections. A name with a space is more likely a misplaced rule, and an
 * object of functions a misnamed section.
 */
const isHelper = (key: string, value: unknown) =>
  !key.includes(' ') && (typeof value === 'function' || !hasFunction(value));
const isRuleGroup = (value: unknown) =>
  looksLikeRules(value) && Object.entries(Object(value)).every(([key, rules]) => isSection(key) && hasFunction(rules));

/** Returns the name of a method that a section inherits, unless it is a helper that the section uses through `this`. */
function findInheritedRule(section: unknown): string | undefined {
  const methods = listMethods(section);
  const ownNames = ['constructor', ...Object.keys(Object(section))];
  const isUsedByMethod = (name: string) => methods.some(([, run]) => parseFunction(run)?.fields.has(name));
  const inherited = methods.find(([name]) => !ownNames.includes(name) && !isUsedByMethod(name));
  return inherited?.[0];
}

/** Lists the functions of an object and of its prototypes, except for built-in ones such as `toString`. */
function listMethods(object: unknown): [name: string, run: object][] {
  const methods: [name: string, run: object][] = [];
  for (let level = Object(object); level !== null; level = Object.getPrototypeOf(level))
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(level)))
      if (typeof value === 'function' && !String(value).endsWith('{ [native code] }')) methods.push([name, value]);
  return methods;
}

/** Validates a user's rules. Throws a CheckerError that lists all problems. */
export function parseRules(module: object, label: string): UserRule[] {
  const rules = new Map<string, UserRule>();
  const problems: string[] = [];
  for (const [section, functions] of Object.entries(module)) {
    const inherited = findInheritedRule(functions);
    if (!isSection(section)) {
      const nearest = didYouMean(section, SECTIONS);
      const hint =
        nearest === undefined ? 'put each rule under "always" or "eventually"' : `did you mean "${nearest}"?`;
      problems.push(`${section}: unknown key; ${hint}`);
    } else if (typeof (functions ?? {}) !== 'object' || Array.isArray(functions))
      problems.push(
        `${section}: an object of named functions, such as {'a sentence': ${PARAMETERS[section]} => {...}}`,
      );
    else if (inherited !== undefined)
      problems.push(
        `${section}, "${inherited}": a function in a plain object, because an inherited method would not run`,
      );
    else
      for (const [name, run] of Object.entries<UserRule['run']>(functions ?? {})) {
        const id = toRuleId(name);
        if (typeof run !== 'function')
          problems.push(`${section}, "${name}": a function ${PARAMETERS[section]} => {...}`);
        else if (name.trim() === '') problems.push(`${section}: a name for each rule`);
        else if (rules.has(id))
          problems.push(`${section}, "${name}": a name that differs from "${rules.get(id)!.name}"`);
        else rules.set(id, { id, name, section, run, realm: findRealm(run) });
      }
  }
  if (problems.length + rules.size === 0) problems.push('always, eventually: at least one rule');
  if (problems.length > 0) throw new CheckerError(`${label} has invalid rules`, problems);
  return [...rules.values()];
}

/** Turns a sentence into a name that flags, scenarios and file names can have. A hash stands for letters outside ASCII. */
export function toRuleId(name: string): string {
  const words: string[] =
    name
      .toLowerCase()
      .replace(/['’]/g, '')
      .match(/[a-z0-9]+/g) ?? [];
  if (words.length === 0 || /(?![a-z])\p{L}/iu.test(name))
    words.push(createHash('sha256').update(name).digest('hex').slice(0, 6));
  return [...(/^[a-z]/.test(words[0]!) ? [] : ['rule']), ...words].join('-');
}
