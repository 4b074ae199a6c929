import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ConformResult, conform } from '../../../../src/api/conform.js';
import type { Blueprint } from './blueprint.js';
import { formatSystemFiles } from './system-files.js';

export interface SystemTrial {
  outcome: ConformResult['outcome'];
  /** Set unless a correct system has passed, or a sabotaged one has failed. */
  wrongVerdict?: string;
}

/** The options of `conform` that shorten its suite. */
export interface TrialScope {
  only?: string[];
  seeds?: number;
}

/** Runs `conform --sim` on a generated system. After a wrong verdict, the system's files are kept. */
export async function trySystem(system: Blueprint, scope: TrialScope = {}): Promise<SystemTrial> {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-system-'));
  const file = writeSystem(system, folder);
  const options = { sim: true, jobs: 1, failFast: true, shrink: false, out: join(folder, 'runs') };
  const result = await conform(file, { ...options, ...scope });
  const { outcome } = result;
  if (outcome !== (system.sabotage === undefined ? 'as expected' : 'not as expected'))
    return { outcome, wrongVerdict: `${summarizeBlueprint(system)} (${file}):\n${result.explain()}` };
  rmSync(folder, { recursive: true });
  return { outcome };
}

/** Returns the path of the system file. */
export function writeSystem(system: Blueprint, folder: string): string {
  const files = formatSystemFiles(system);
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return join(folder, Object.keys(files)[0]!);
}

export function summarizeBlueprint(system: Blueprint): string {
  const { data, architecture, host, checks, timerMs, warmUpMs, initDelayMs, sabotage, model } = system;
  const checked = model ? `${system.consistency ?? 'linearizable'} by ${model.form}` : `checks [${checks.join(', ')}]`;
  const settings = `timers ${timerMs} ms, start ${warmUpMs + initDelayMs} ms, ${checked}`;
  const variant = [system.algorithm, system.permits && `${system.permits} permits`, system.sharedField && 'shared'];
  return `${[data, ...variant].filter(Boolean).join(', ')}, ${architecture}, ${host}, ${settings}${sabotage === undefined ? '' : `, which ${sabotage}`}`;
}
