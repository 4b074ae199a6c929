import type { Scenario } from '../../scenario/scenario.js';
import { listPlannedRows } from '../../scenario/section.js';
import type { ClientDriver } from './driver.js';

/**
 * Drives the runs of a scenario that has the section of this name. Such a driver decides on its operations and faults while the run goes
 * on, and it may undo requests that were acknowledged.
 */
export interface SectionDriver {
  name: string;
  /** Returns the clients that it needs for requests that are not known yet. */
  listSpareClients(scenario: Pick<Scenario, 'plans'>): readonly string[];
  /** Returns the driver that replaces the run's usual one. It may run that one first. */
  drive(usual: ClientDriver): ClientDriver;
}

/** The core has none of its own. */
export const SECTION_DRIVERS: Readonly<Record<string, SectionDriver>> = {};

export function sectionDriverOf(scenario: Pick<Scenario, 'plans'>): SectionDriver | undefined {
  return listPlannedRows(scenario, SECTION_DRIVERS)[0];
}
