import type { Checker } from '../checkers/base/checker.js';
import { CHECKERS } from '../checkers/registry.js';
import { type OptionRow, RUN_OPTIONS } from './app/options/option-table.js';
import { PERFORMERS, type Performer } from './app/run/performer.js';
import type { RunExplainer } from './app/run/run-report.js';
import { SCENARIO_BUILDERS, type ScenarioBuilder } from './app/run/scenario-builder.js';
import { SYSTEMS } from './banks/registry.js';
import { COMMAND_EXTENSIONS, type CommandExtension } from './cli/command-extension.js';
import { COMMANDS, type CommandRow } from './cli/command-table.js';
import { NODE_EXAMPLES, type NodeExamples } from './cli/starters/node-examples.js';
import { SUITES, type Suite } from './conform/suite.js';
import { LOG_FORMATS, type LogFormat } from './history/logs/read-log.js';
import { EXPLAINERS } from './report/explainer.js';
import { SECTION_DRIVERS, type SectionDriver } from './run/drivers/section-driver.js';
import { LAUNCHERS, type Launcher } from './run/launcher.js';
import { TESTBEDS, type Testbed } from './run/testbed.js';
import { SECTIONS, type Section } from './scenario/section.js';
import { SYSTEM_SECTIONS, type SystemSection } from './scenario/system-file/section.js';
import type { Fault } from './system/faults/fault.js';
import { FAULTS } from './system/faults/registry.js';

/**
 * The core imports no feature. It reads tables instead, each of which is defined beside the interface of its rows and starts
 * with the core's own. A feature is a set of further rows, so it takes part in a run only through a name that it owns.
 *
 * The tables are complete only after `install`. Read them in a function, and not while a module loads.
 */
export interface Feature {
  name: string;
  commands?: readonly CommandRow[];
  commandExtensions?: readonly CommandExtension[];
  options?: readonly OptionRow[];
  systems?: readonly (typeof SYSTEMS)[string][];
  formats?: readonly LogFormat[];
  nodeExamples?: readonly NodeExamples[];
  scenarioBuilders?: readonly ScenarioBuilder[];
  checkers?: readonly Checker[];
  faults?: readonly Fault[];
  suites?: readonly Suite[];
  explainers?: readonly RunExplainer[];
  testbeds?: readonly Testbed[];
  launchers?: readonly Launcher[];
  performers?: readonly Performer[];
  sectionDrivers?: readonly SectionDriver[];
  sections?: readonly Section[];
  systemSections?: readonly SystemSection[];
}

type TableName = Exclude<keyof Feature, 'name'>;

const CATALOG: { [Table in TableName]: Readonly<Record<string, NonNullable<Feature[Table]>[number]>> } = {
  commands: COMMANDS,
  commandExtensions: COMMAND_EXTENSIONS,
  options: RUN_OPTIONS,
  systems: SYSTEMS,
  formats: LOG_FORMATS,
  nodeExamples: NODE_EXAMPLES,
  scenarioBuilders: SCENARIO_BUILDERS,
  checkers: CHECKERS,
  faults: FAULTS,
  suites: SUITES,
  explainers: EXPLAINERS,
  testbeds: TESTBEDS,
  launchers: LAUNCHERS,
  performers: PERFORMERS,
  sectionDrivers: SECTION_DRIVERS,
  sections: SECTIONS,
  systemSections: SYSTEM_SECTIONS,
};

/** Appends the features' rows to the tables. Nothing else changes a table. Throws if two rows have one name. */
export function install(features: readonly Feature[]): void {
  for (const feature of features)
    for (const [tableName, table] of Object.entries(CATALOG))
      for (const row of feature[tableName as TableName] ?? []) {
        if (Object.hasOwn(table, row.name))
          throw new Error(`the feature ${feature.name} adds ${row.name} to the ${tableName}, which already have it`);
        Object.assign(table, { [row.name]: row });
      }
}
