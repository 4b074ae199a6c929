import { listOptionRows } from '../../app/options/option-table.js';
import { hasDerivedSuite } from '../../app/scenario-files.js';
import type { CommandExtension } from '../../cli/command-extension.js';
import type { Suite } from '../../conform/suite.js';
import type { Feature } from '../../feature.js';
import { compare } from './compare/checker.js';
import { initCompose } from './compose/init-flag.js';
import type { DryRunFlags } from './conform/dry-run-report.js';
import { compareSystemSection } from './definition/compare.js';
import { trialsSection } from './definition/trials.js';
import { DERIVED_SUITE_OPTIONS } from './options.js';
import { trialsDriver } from './perform/rounds/trials-driver.js';
import { trialsPerformer } from './perform/sessions/performer.js';
import { trialsExplainer } from './report/explainer.js';

const derivedSuite: Suite = {
  name: 'derived',
  appliesTo: hasDerivedSuite,
  async open(test) {
    const { runDerivedSuite } = await import('./conform/derived-suite.js');
    return { run: (request) => runDerivedSuite(test, request) };
  },
};

const dryRunFlag: CommandExtension<DryRunFlags> = {
  name: 'conform --dry-run',
  command: 'conform',
  addFlags: (command) =>
    command.option(
      '--dry-run',
      "start a service once, show each operation's reply and writes and what is ignored, and give no verdict",
    ),
  applies: ({ dryRun }) => dryRun === true,
  run: async ([system], flags, console) =>
    (await import('./conform/dry-run-report.js')).printDryRun(system, flags, console),
};

export const servicesFeature: Feature = {
  name: 'services',
  options: listOptionRows(DERIVED_SUITE_OPTIONS),
  suites: [derivedSuite],
  explainers: [trialsExplainer],
  systemSections: [compareSystemSection],
  sections: [trialsSection],
  sectionDrivers: [trialsDriver],
  checkers: [compare],
  performers: [trialsPerformer],
  commandExtensions: [initCompose, dryRunFlag],
};
