import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { ruleOfFinding } from '../../../../checkers/base/finding-id.js';
import { maskReportText } from '../../../history/output-masking.js';
import { REVISION } from '../../../history/revision.js';
import { relativizeCommandPaths } from '../../../run/command-paths.js';
import { openScenario } from '../../../run/open-scenario.js';
import { isSystemCommand, systemReference } from '../../../run/open-system.js';
import type { PlannedNode, Scenario } from '../../../scenario/scenario.js';
import { ScenarioError } from '../../../scenario/scenario-error.js';
import { isDrivenBySection } from '../../../scenario/section.js';
import { formatScenarioYaml, type ScenarioFields } from '../../../scenario/yaml/writer.js';
import { listVisiblePaths } from '../../../support/files/visible-files.js';
import { writeNewFile } from '../../../support/files/write-new-file.js';
import { addCommandSecrets } from '../../../support/secrets/redact.js';
import { nodesToDocument } from '../shrink/candidate.js';
import { slugOfFinding, wrapComment } from '../shrink/scenario-file.js';
import { type KeptPlan, keptOf } from './section.js';

/** Writes a failing scenario to `folder` as a regression test, and returns its path. It never replaces a file. */
export function writeKeptFailure(failing: Scenario, kept: KeptPlan, summary: string, folder: string): string {
  const document = {
    ...(failing.source as ScenarioFields),
    system: systemReference(failing.definition, folder),
    host: 'sim',
    revision: REVISION,
    nodes: nodesToDocument(portableNodesOf(failing, folder), failing.definition),
    expect: 'pass',
    kept: { ...kept, rule: maskReportText(kept.rule) },
    digest: undefined,
  };
  const text = formatScenarioYaml(document, [
    ...wrapComment(`${ruleOfFinding(kept.rule)}: ${summary}`),
    'Kept by touchstone explore. "touchstone run" fails on this file until the bug is fixed.',
  ]);
  // With a digest in the name, failures that were kept on two branches do not conflict.
  const name = `${slugOfFinding(kept.rule)}-${createHash('sha256').update(text).digest('hex').slice(0, 8)}`;
  return writeNewFile(folder, name, '.yaml', text);
}

/** Returns the kept failures in `folder` that have the system and the programs of `searched`, and why any other does not count. */
export function openKeptFailures(searched: Scenario, folder: string): (Scenario | { file: string; problem: string })[] {
  // A kept command has a placeholder for its password.
  for (const { run } of searched.nodes) if ('command' in run) addCommandSecrets(run.command);
  const programsOf = (scenario: Scenario) =>
    new Set(
      scenario.nodes.map(({ run }) =>
        JSON.stringify('command' in run ? relativizeCommandPaths(run.command, folder) : run),
      ),
    );
  return (existsSync(folder) ? listVisiblePaths(folder) : [])
    .filter((name) => /\.ya?ml$/.test(name))
    .flatMap((name): ReturnType<typeof openKeptFailures> => {
      const file = join(folder, name);
      try {
        const other = openScenario(file);
        if (isDrivenBySection(other)) return [{ file, problem: 'it has trials, which a search does not run' }];
        if (keptOf(other) === undefined) return [];
        const isAlike =
          other.definition === searched.definition && isDeepStrictEqual(programsOf(other), programsOf(searched));
        if (!isAlike) return [{ file, problem: 'it has another system or command' }];
        return [{ ...other, ...(searched.client && { client: searched.client }) }];
      } catch (error) {
        if (!(error instanceof ScenarioError)) throw error;
        const [{ file: culprit, message }] = error.problems;
        return [{ file, problem: `${culprit === file ? 'it' : culprit} is invalid: ${message}` }];
      }
    });
}

function portableNodesOf({ nodes, definition }: Scenario, folder: string): PlannedNode[] {
  // The file omits the system's own command if every node runs it.
  if (nodes.every(({ run }) => isSystemCommand(definition, run))) return nodes;
  return nodes.map(({ id, run }) => ({
    id,
    run: 'command' in run ? { ...run, command: relativizeCommandPaths(run.command, folder) } : run,
  }));
}
