import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { type Checker, CheckerError } from '../../../checkers/base/checker.js';
import { BASIC_CHECKS, CHECKERS, isBuiltInChecker, OPERATION_CHECKS } from '../../../checkers/registry.js';
import { adaptCustomChecker, type CustomChecker, convertRules } from '../../../checkers/verdict/custom-checker.js';
import { SECTION_READERS } from '../../../checkers/verdict/mapping/mapping.js';
import { isModelCheck } from '../../../checkers/verdict/model-checkers.js';
import type { PromiseSpec, SystemSpec } from '../../history/header.js';
import { declaresMeaning, isSessionCheck } from '../../history/meaning.js';
import { findIntendedField, MEMBER_MESSAGE_KINDS } from '../../history/member-messages.js';
import { traitsOf } from '../../history/traits.js';
import type { System } from '../../system/system.js';
import { type CheckEntry, parseCheckEntry } from '../resolve/checks.js';
import type { FieldPath } from '../validate/field-error.js';
import { findUnmetRequirement } from './check-requirements.js';
import type { SystemDocument } from './definition.js';
import { describeSubjectEvidence } from './delivery.js';
import { isInlineChecker } from './functions.js';
import { ledgerDefaultsOf } from './ledger.js';
import { modelDefaultsOf } from './model.js';
import { CHECKER_PATH_PATTERN } from './schema.js';
import { requireKnownName } from './sections.js';
import type { SystemFileSource } from './source.js';
import { requireUserModule } from './user-code.js';

type Options = Record<string, unknown>;
type ListedChecker = Pick<Checker, 'name' | 'says' | 'rules' | 'needs' | 'evidence'>;

/** Compiles `checks` into the fields of a spec, and loads the system's own checkers. */
export function compileChecks(
  source: SystemFileSource,
  document: SystemDocument,
  { spec, operations }: Pick<System, 'spec' | 'operations'>,
  base: System | undefined,
): Pick<SystemSpec, 'checks' | 'checkOptions' | 'optionalChecks' | 'promises' | 'definedAt'> & {
  checkers: CustomChecker[];
  checkerFiles: string[];
  listed: string[];
} {
  const { checks = ['default'] } = document;
  const defaults = modelDefaultsOf(document, { spec, operations }) ?? ledgerDefaultsOf(document);
  const system = { spec: { ...spec, ...defaults }, operations };
  const listed = new Map<string, ListedChecker>();
  const checkOptions = { ...(base?.spec ?? defaults)?.checkOptions };
  const checkers: CustomChecker[] = [];
  const checkerFiles: string[] = [];
  const definedAt = { ...system.spec.definedAt };
  const optionalChecks: string[] = [];
  for (const [i, check] of checks.entries()) {
    const path = ['checks', i];
    if (check === 'default' && document.checks !== undefined) definedAt['checks.default'] = source.locate(path);
    if (check === 'default') continue;
    const entry =
      typeof check === 'object' && isInlineChecker(check) ? undefined : parseCheckEntry(check as CheckEntry);
    const isOwn = entry === undefined || new RegExp(CHECKER_PATH_PATTERN).test(entry.name);
    const checker = isOwn ? loadOwnChecker(source, entry?.name ?? check, path) : findBuiltIn(entry, path);
    if (checker === undefined) continue;
    if (listed.has(checker.name))
      source.report({ path, message: `the check "${checker.name}" is listed twice`, expected: 'each check once' });
    listed.set(checker.name, checker);
    definedAt[`checks.${checker.name}`] = source.locate(path);
    if (entry?.optional) optionalChecks.push(checker.name);
    if (!isOwn) continue;
    checkers.push(checker);
    checkerFiles.push(entry === undefined ? resolve(source.file) : resolve(dirname(source.file), entry.name));
  }

  function findBuiltIn({ name, options }: { name: string; options: Options }, path: FieldPath): Checker | undefined {
    if (!requireKnownName(source, 'checker', name, Object.keys(CHECKERS), path)) return undefined;
    if (name === 'compare')
      source.report({
        path,
        message: 'compare has scenarios of its own',
        expected: '"compare: true" at the top level',
      });
    if (Object.keys(options).length > 0) checkOptions[name] = { ...checkOptions[name], ...options };
    const unmet = findUnmetRequirement(name, checkOptions[name] ?? {}, system);
    if (unmet !== undefined) source.report({ path, message: `${name} cannot check this system`, expected: unmet });
    return CHECKERS[name];
  }

  const inherited = checks.includes('default') ? ((base?.spec ?? defaults)?.checks ?? []) : [];
  for (const [section, readers] of Object.entries(SECTION_READERS)) {
    if (!(section in document) || readers.some((name) => listed.has(name))) continue;
    const reader =
      readers.find((name) => inherited.includes(name)) ??
      readers.find((name) => findUnmetRequirement(name, {}, system) === undefined);
    if (reader === undefined) continue;
    definedAt[`checks.${reader}`] ??= source.locate([section]);
    if (!inherited.includes(reader)) listed.set(reader, CHECKERS[reader]!);
  }
  for (const name of inherited.filter((one) => system.spec.modelChecks?.includes(one)))
    definedAt[`checks.${name}`] ??= source.locate(['model']);
  const names = [...new Set([...inherited, ...listed.keys(), ...BASIC_CHECKS])];
  const { evidence = {} } = system.spec;
  const implied = listImpliedChecks(document, system.spec).filter(
    (name) => name in evidence && inherited.includes(name) && !listed.has(name),
  );
  // A run without a snapshot says nothing about snapshots, so only a listed check requires one.
  const begin = system.spec.snapshots?.begin;
  const operationsOf = ({ name }: ListedChecker) =>
    name === 'snapshot-consistency' && !listed.has(name) && begin !== undefined
      ? [begin]
      : Object.keys(system.operations);
  // A check of the model counts as listed, and only at the levels that have it.
  const ofDefaults =
    defaults === undefined
      ? []
      : inherited.filter(
          (name) =>
            !listed.has(name) &&
            !isModelCheck(system.spec, { name, options: {} }) &&
            (name !== 'replica-agreement' || document.model === undefined),
        );
  const promises = [...listed.values(), ...[...implied, ...ofDefaults].map((name) => CHECKERS[name]!)]
    .filter(({ name }) => !BASIC_CHECKS.includes(name) && (!base?.spec.checks.includes(name) || name in evidence))
    .map((checker) =>
      promiseOf(
        checker,
        operationsOf(checker),
        describeSubjectEvidence(checker.name, system.spec) ??
          evidence[checker.name] ??
          describeEvidence(checker, system.spec),
      ),
    );
  return {
    ...defaults,
    checks: document.servers === undefined ? names : withMoneyFirst(names),
    checkOptions,
    ...(optionalChecks.length > 0 && { optionalChecks }),
    definedAt,
    promises: [...(base?.spec.promises ?? []), ...promises],
    checkers,
    checkerFiles,
    listed: [...listed.keys()],
  };
}

/** A report leads with the earlier check, and a wrong total is plainer than a read that fits no order. */
function withMoneyFirst(names: readonly string[]): string[] {
  const order = names.indexOf('linearizability');
  const money = names.indexOf('money-conservation');
  return order < 0 || money < order ? [...names] : names.toSpliced(money, 1).toSpliced(order, 0, names[money]!);
}

/** The checks that read a field of every message. */
const CLOCK_READERS = { clock: 'lamport-clock', vclock: 'vector-clock' };

/** Returns the checks that a file asks for by writing their section, or a pattern for one of its events or for their clock. */
function listImpliedChecks(document: SystemDocument, spec: SystemSpec): string[] {
  const patterns = document.servers?.printed ?? [];
  const isPrinted = (section: unknown) => patterns.some(({ kind }) => Object.values(section ?? {}).includes(kind));
  const fields = patterns.filter(({ kind }) => MEMBER_MESSAGE_KINDS.includes(kind)).flatMap((one) => one.fields);
  const bySection = Object.entries(SECTION_READERS).flatMap(([section, [reader]]) =>
    section in document || isPrinted(spec[section as keyof SystemSpec]) ? reader! : [],
  );
  const byClock = Object.entries(CLOCK_READERS).flatMap(([clock, reader]) =>
    fields.some((field) => field === clock || findIntendedField(field, [clock])) ? reader : [],
  );
  return [...new Set([...bySection, ...byClock])];
}

/** A check that the file lists is a property of the system, so a run that cannot decide it does not pass. */
function promiseOf(checker: ListedChecker, operations: string[], evidence: string): PromiseSpec {
  const { name, says, rules } = checker;
  return {
    says,
    rules: Object.keys(rules).map((rule) => `${name}/${rule}`),
    by: operations,
    evidence,
  };
}

/** Completes the sentence "This could be checked if". */
function describeEvidence({ name, needs, evidence }: ListedChecker, spec: SystemSpec): string {
  if (isModelCheck(spec, { name, options: {} }))
    return 'the run has operations whose results depend on the state of the model';
  if (readsOnlyOperations(name, spec))
    return 'the run has the operations and fields that this check expects (see docs/own-system.md)';
  if (name === 'snapshot-consistency' && (declaresMeaning(spec, 'scan') || declaresMeaning(spec, 'begin')))
    return 'a scan, or a transaction with several reads, returns a written value';
  if (evidence !== undefined) return evidence;
  if (!Object.hasOwn(CHECKERS, name)) return `the checker finds ${Object.values(needs).join(' and ')} in the history`;
  return 'nodes report their local events and what they have received (see docs/own-system.md)';
}

/** Local events cannot help such a check. */
function readsOnlyOperations(name: string, spec: SystemSpec): boolean {
  return OPERATION_CHECKS.includes(name) || (isSessionCheck(spec, name) && !traitsOf(spec).prescribesProtocol);
}

function loadOwnChecker(source: SystemFileSource, check: unknown, path: FieldPath): CustomChecker | undefined {
  const file = typeof check === 'string' ? resolve(dirname(source.file), check) : undefined;
  if (file !== undefined && !existsSync(file)) {
    source.report({ path, message: `${check} does not exist`, expected: 'a path relative to the system file' });
    return undefined;
  }
  const exported = file === undefined ? check : requireUserModule(file);
  const label = file === undefined ? 'the checker' : String(check);
  try {
    const candidate = convertRules(exported, label, file);
    const { name } = adaptCustomChecker(candidate, label);
    if (!isBuiltInChecker(name)) return candidate as CustomChecker;
    source.report({ path, message: `"${name}" is the name of a built-in checker`, expected: 'another name' });
  } catch (error) {
    if (!(error instanceof CheckerError)) throw error;
    source.report({ path, message: error.problem, expected: error.fields.join('; ') });
  }
  return undefined;
}
