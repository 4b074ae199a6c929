import type { CheckRequest, SystemSpec } from '../../src/history/header.js';
import type { Checker } from '../base/checker.js';
import { uncheckedFindings } from '../base/findings.js';
import type { LoadedModel } from '../base/user-model.js';
import { CHECKERS } from '../registry.js';
import type { CheckerRequest } from './run-checkers.js';

/** Lists the built-in checkers that can use a user's model. */
export function listModelChecks(): string[] {
  return Object.keys(CHECKERS).filter((name) => CHECKERS[name].modelMethod !== undefined);
}

/** Returns the built-in checker with this name, as it checks a history against a model. It then reads the user's own words. */
export function bindModel(name: string, model: LoadedModel | undefined): Checker {
  const { modelMethod, methods: _, needsCompleteResults: _complete, ...checker } = CHECKERS[name];
  return {
    ...checker,
    evidence: 'the run had operations whose results depend on the state of the model',
    readsOwnFields: true,
    usesModel: true,
    check: (history, options, budget) =>
      model === undefined
        ? uncheckedFindings(
            checker,
            'missing-checker',
            `it needs the model of the system ${history.header.system}, whose file was not given with --system`,
          )
        : modelMethod!.check(history, model, options, budget),
  };
}

/** Whether a system's check needs its model. */
export function isModelCheck(
  { modelChecks = [] }: SystemSpec,
  { name, options }: Pick<CheckRequest, 'name' | 'options'>,
): boolean {
  return modelChecks.includes(name) && options.model === undefined && listModelChecks().includes(name);
}

/** Gives each request that needs the system's model its checker. A history has no code, so without a model that verdict is unknown. */
export function attachModel(
  requests: readonly CheckerRequest[],
  { spec, model }: { spec: SystemSpec; model?: LoadedModel },
): CheckerRequest[] {
  return requests.map((request) =>
    request.custom === undefined && isModelCheck(spec, request)
      ? { ...request, custom: bindModel(request.name, model) }
      : request,
  );
}
