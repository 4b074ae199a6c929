import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openScenario } from '../../engine/run/open-scenario.js';
import type { Scenario } from '../../engine/scenario/scenario.js';
import { maskReportText } from '../../history/output-masking.js';
import type { SuiteFinding } from '../../report/conformance/comparison.js';
import { slugify } from '../../support/slug.js';
import { createOutputDirectory, writeOutputFile } from '../reports/output-paths.js';
import { formatScenarioFor } from '../scenario-files.js';

const MAX_NAME_LENGTH = 100;

/** Copies the scenario of a finding into the folder of `--save-failures`. A different file of that name may guard an earlier bug, so it stays. */
export function keepFinding(finding: SuiteFinding, folder: string): SuiteFinding {
  const text = formatScenarioFor(openScenario(finding.file), folder, [
    `${finding.name} (${maskReportText(finding.trial)})`,
    '"touchstone run" fails on this file until the bug is fixed or waived. It computes the serial runs anew.',
  ]);
  return { ...finding, file: writeKeptFile(finding.name, text, folder) };
}

/** Copies a scenario that failed in real time, where nothing is shrunk. Returns its path. */
export function keepFailedScenario(scenario: Scenario, folder: string): string {
  const text = formatScenarioFor(scenario, folder, ['This failed in real time, so a run does not repeat exactly.']);
  return writeKeptFile(scenario.name, text, folder);
}

function writeKeptFile(name: string, text: string, folder: string): string {
  const stem = join(folder, slugify(name, MAX_NAME_LENGTH));
  let file = `${stem}.yaml`;
  for (let count = 2; existsSync(file) && readFileSync(file, 'utf8') !== text; count++) file = `${stem}_${count}.yaml`;
  createOutputDirectory(folder);
  writeOutputFile('--save-failures', file, text);
  return file;
}
