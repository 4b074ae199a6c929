import type { Checker } from '../../checkers/base/checker.js';
import { uncheckedFindings } from '../../checkers/base/findings.js';
import type { Header } from '../history/header.js';
import type { ClientOperation } from '../system/clients/operation.js';
import { defineSystem } from '../system/define-system.js';
import type { System } from '../system/system.js';
import { isBuiltInSystem, ownCheckersOf } from './open-system.js';

/** Returns the fields of a history's header that describe the system. A built-in one's properties are found by its name. */
export function recordSystem(system: System): Pick<Header, 'spec' | 'custom'> {
  const { promises = [], ...spec } = system.spec;
  if (isBuiltInSystem(system)) return { spec };
  const checkers = [...ownCheckersOf(system).values()].map(({ name, says, rules }) => ({
    name,
    says,
    rules: Object.fromEntries(Object.entries(rules).map(([rule, { says, kind }]) => [rule, { says, kind }])),
  }));
  return { spec: { ...spec, promises }, custom: { operations: Object.keys(system.operations), checkers } };
}

/** Returns the own checkers of a history's system by name. Those that `system` does not supply return unknown. */
export function recordedCheckersOf({ custom, system: name }: Header, system?: System): Map<string, Checker> {
  const missing = (custom?.checkers ?? []).map(({ name: checkerName, says, rules }): [string, Checker] => {
    const described = { name: checkerName, says, rules, needs: {} };
    const why =
      system === undefined
        ? `it is defined by the system ${name}, whose file was not given with --system`
        : `the given system ${name} no longer defines it`;
    return [checkerName, { ...described, check: () => uncheckedFindings(described, 'missing-checker', why) }];
  });
  return new Map([...missing, ...(system === undefined ? [] : ownCheckersOf(system))]);
}

/**
 * Returns a stand-in for the user's system of a history. It suffices to read the expectations of the recorded scenario,
 * but it cannot run.
 */
export function standInSystemOf({ system: name, spec, custom, config, accounts, groups }: Header): System {
  const refuse = (): never => {
    throw new Error(`${name} cannot run without its file`);
  };
  const operation: ClientOperation = { says: '', arguments: { type: 'object' }, draw: refuse, program: refuse };
  return defineSystem({
    name,
    spec,
    operations: Object.fromEntries((custom?.operations ?? []).map((operationName) => [operationName, operation])),
    configure: () => config,
    accounts: () => accounts,
    ...(groups && { groups: () => groups }),
  });
}
