import { operationStepsOf } from '../../../../checkers/evidence/calls/operation-steps.js';
import { clientOperationsOf } from '../../../../checkers/evidence/calls/operations.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import type { FaultEntry } from '../../search/generate/ingredient.js';
import { findRecoverySteps, shapeOf } from '../model/recovery-steps.js';
import type { TracedRun } from '../model/traced-run.js';
import { createGroupLookup, type WireStep } from '../model/wire-steps.js';
import { readScriptTrace } from './read-trace.js';
import type { ScriptInputs } from './script-inputs.js';
import type { ServiceModel } from './service-model.js';

/** Runs scripts with faults on fresh simulated members, and reads their steps. See model/recovery-steps.ts for which are the recovery's. */

export interface FaultedScript {
  title: string;
  entries: object[];
  faults: FaultEntry[];
}

export interface FaultedTrace {
  script: FaultedScript;
  /** The steps of all its requests. */
  steps: WireStep[];
  exchanges: readonly TrafficExchange[];
  /** For each request, its index in the script's entries, and when it was sent. */
  requests: { index: number; time: number }[];
}

export type RecoveryTracer = ReturnType<typeof createRecoveryTracer>;

export function createRecoveryTracer(
  { pilot }: Pick<ScriptInputs, 'pilot'>,
  { found, idle }: ServiceModel,
  record: (script: FaultedScript) => Promise<TracedRun | undefined>,
) {
  const subjects = Object.keys(pilot.definition.operations);
  const groupOf = createGroupLookup(pilot);
  const usual = [...found.map(({ exchange }) => exchange), ...idle.exchanges, ...(idle.startup ?? [])];
  const knownShapes = new Set(usual.map(shapeOf));
  /** The entries that have run without faults. */
  const controlled = new Set<object[]>();

  /** Returns undefined if the run is unusable. */
  async function trace(script: FaultedScript): Promise<FaultedTrace | undefined> {
    const run = await record(script);
    if (run === undefined || run.traffic?.omitted) return undefined;
    const {
      steps,
      trace: { exchanges },
    } = readScriptTrace(run, { ...script, subjects }, { idle, groupOf });
    const { invoke } = clientOperationsOf(run.log);
    const requests = Array.from(operationStepsOf(run.log), ([i, { index }]) => ({
      index,
      time: run.log.time[invoke[i]],
    }));
    return { script, steps, exchanges, requests };
  }

  /** The script's further requests may show new exchanges by themselves, so it also runs without faults before any is believed. */
  async function findRecovery({ script, steps }: FaultedTrace, crashTime: number): Promise<WireStep[]> {
    const afterCrash = steps.filter(({ time }) => time > crashTime);
    if (!controlled.has(script.entries) && findRecoverySteps(afterCrash, knownShapes).length > 0) {
      controlled.add(script.entries);
      const control = await trace({ ...script, title: 'the same requests without a crash', faults: [] });
      for (const { exchange } of control?.steps ?? []) knownShapes.add(shapeOf(exchange));
    }
    return findRecoverySteps(afterCrash, knownShapes);
  }

  return { trace, findRecovery };
}
