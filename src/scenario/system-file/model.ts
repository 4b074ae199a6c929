/** The key `model` of a system file: which checks use the model, which run by default, and whether it fits the operations. */

import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import {
  type CustomModel,
  findModelProblem,
  type LoadedModel,
  MODEL_EXAMPLE,
} from '../../../checkers/base/user-model.js';
import { listModelChecks } from '../../../checkers/verdict/model-checkers.js';
import { BANK_LEVELS, bankLevelOf, isCheckOfLevel } from '../../history/bank-consistency.js';
import type { SystemSpec } from '../../history/header.js';
import { declaresMeaning } from '../../history/meaning.js';
import { foldsTransactions } from '../../history/meaning-view.js';
import { isUpdateIn } from '../../history/updates.js';
import { joinWithOr } from '../../support/text/format-text.js';
import { mainExportOf } from '../../support/typescript/user-modules.js';
import type { System } from '../../system/system.js';
import { unknownNameFields } from '../validate/unknown-name.js';
import { findUnmetRequirement } from './check-requirements.js';
import type { OperationDefinition, SystemDocument } from './definition.js';
import { hasMeaningForEveryUpdate, ledgerDefaultsOf, listsCheck } from './ledger.js';
import type { SystemFileSource } from './source.js';
import { isUnfoldableUpdate } from './transactions.js';
import { requireUserModule } from './user-code.js';

const CHECKS_OF_READS = ['snapshot-consistency', 'read-your-writes'];

/** Returns the part of the spec that follows from having a model, on top of what a ledger has. */
export function modelDefaultsOf(
  document: SystemDocument,
  { spec, operations }: Pick<System, 'spec' | 'operations'>,
): (Pick<SystemSpec, 'modelChecks'> & ReturnType<typeof ledgerDefaultsOf>) | undefined {
  if (document.model === undefined) return undefined;
  const ledger = ledgerDefaultsOf(document);
  const hasReads = Object.entries(operations).some(([name, { readOnly }]) => readOnly ?? !isUpdateIn({}, { do: name }));
  const hasUnfoldableUpdate = Object.values(document.operations ?? {}).some((one) => isUnfoldableUpdate(one ?? {}));
  const foldsUpdates = (name: string) =>
    foldsTransactions(spec) || (name === 'snapshot-consistency' && declaresMeaning(spec, 'scan'));
  // The other methods decide far larger histories, but they would be misled by an update that they do not know.
  const hasOtherMethod = (name: string) =>
    name !== 'linearizability' &&
    !(hasUnfoldableUpdate && foldsUpdates(name)) &&
    (hasMeaningForEveryUpdate(document) || (name === 'snapshot-consistency' && document.snapshots !== undefined)) &&
    findUnmetRequirement(name, {}, { spec: { ...spec, ...ledger }, operations }) === undefined;
  const ofLevels = ['linearizability', 'serializability', ...(hasReads ? CHECKS_OF_READS : [])];
  return {
    ...ledger,
    modelChecks: listModelChecks().filter((name) => !hasOtherMethod(name)),
    hasNoDefaultLevel:
      document.checks !== undefined && !['default', 'linearizability'].some((name) => listsCheck(document, name)),
    // A scenario may choose another level, so `isDefaultCheck` selects among the checks of all.
    checks: ledger?.checks ?? [...ofLevels, ...(document.finalRead === undefined ? [] : ['replica-agreement'])],
    checkOptions: {},
  };
}

/** Unlike a ledger, a system with a model is linearizable unless it declares another level. */
export function selectModelChecksByLevel(document: SystemDocument): NonNullable<System['isDefaultCheck']> {
  return (name, config) => {
    const consistency = bankLevelOf(config);
    if (listsCheck(document, name)) return true;
    if (name !== 'snapshot-consistency' || document.snapshots !== undefined)
      return isCheckOfLevel(name, { consistency });
    return BANK_LEVELS[consistency].hasOneOrder && consistency !== 'linearizable';
  };
}

/** Loads the model, which runs the user's code. Returns undefined if the file has none, or after it has reported why. */
export function loadModel(
  source: SystemFileSource,
  document: SystemDocument,
  definitions: Record<string, OperationDefinition>,
  spec: SystemSpec,
): (LoadedModel & { file: string }) | undefined {
  const { model: given } = document;
  if (given === undefined) return undefined;
  const refuse = (message: string, expected: string) => void source.report({ path: ['model'], message, expected });
  if (document.extends !== undefined)
    return refuse(
      `${document.extends} has checks of its own, so it cannot have a model`,
      'the operations in place of "extends"',
    );
  const label = typeof given === 'string' ? given : 'the model';
  const file = typeof given === 'string' ? resolve(dirname(source.file), given) : resolve(source.file);
  if (!existsSync(file)) return refuse(`${label} does not exist`, 'a path relative to the system file');
  const candidate = typeof given === 'string' ? mainExportOf(requireUserModule(file)) : given;
  const problem = findModelProblem(candidate);
  if (problem !== undefined)
    return refuse(`${label} is not a model: ${problem}`, `a default export such as ${MODEL_EXAMPLE}`);
  const model = candidate as CustomModel;
  if (model.operations !== undefined) matchOperations(source, Object.keys(model.operations), label, definitions, spec);
  if (!isModelUsed(document, spec))
    refuse(`no check uses ${label}`, `${joinWithOr(spec.modelChecks!)} under "checks", without the option "model"`);
  const plainOperations = Object.keys(definitions).filter(
    (name) => !definitions[name].result && !definitions[name].program,
  );
  return { model, label, file, plainOperations };
}

function isModelUsed(document: SystemDocument, { checks, checkOptions, modelChecks }: SystemSpec): boolean {
  const isDefault = selectModelChecksByLevel(document);
  const runs = (name: string) => checks.includes(name) && isDefault(name, document.config ?? {});
  return modelChecks!.some((name) => runs(name) && checkOptions?.[name]?.model === undefined);
}

/** A model may leave out a read. Without an update, it would not know the state. */
function matchOperations(
  source: SystemFileSource,
  modelled: readonly string[],
  label: string,
  definitions: Record<string, OperationDefinition>,
  spec: SystemSpec,
): void {
  const names = Object.keys(definitions);
  const unknown = modelled.filter((name) => !names.includes(name));
  for (const name of unknown) {
    const problem = unknownNameFields('operation', name, names);
    source.report({
      path: ['model'],
      ...problem,
      message: `${label} has the operation "${name}", but this file has none of that name`,
    });
  }
  for (const name of unknown.length > 0 ? [] : names)
    if (!modelled.includes(name) && isUpdateIn(spec, { do: name }))
      source.report({
        path: ['operations', name],
        key: true,
        message: `${label} has no operation "${name}"`,
        expected: `a function there, which may be "${name}() {}", or "readOnly: true" here if it changes nothing`,
      });
}
