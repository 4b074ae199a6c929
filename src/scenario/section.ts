import type { System } from '../banks/system/system.js';
import type { ScenarioDocument } from './document.js';
import type { Scenario } from './scenario.js';
import type { GrammarSchema } from './schema/definitions.js';

/**
 * A key of a scenario that a feature owns. The parser turns its value into a plan, which only that feature reads.
 *
 * What a plan does to a run is in the tables of src/run, whose rows have the name of the section. It cannot be here, because
 * the runner depends on the parser.
 */
export interface Section<Plan = unknown> {
  /** The key in the file, and in `Scenario.plans`. */
  name: string;
  schema: GrammarSchema;
  /** Called only if the key is present. The plan must be plain data, so that it can go to a worker. */
  resolve(document: ScenarioDocument, known: SectionContext): Plan | undefined;
  /** The name of the testbed that runs a scenario with this plan. */
  testbed?: string;
}

export interface SectionContext {
  /** Undefined if the scenario names no valid system. */
  system: System | undefined;
  nodes: readonly string[];
}

/** The core has no sections of its own. */
export const SECTIONS: Readonly<Record<string, Section>> = {};

/** Returns the scenario's plan for a section. Only the section's own feature and later ones may call this. */
export function planOf<Plan>({ plans }: Pick<Scenario, 'plans'>, section: Section<Plan>): Plan | undefined {
  return plans?.[section.name] as Plan | undefined;
}

/** Returns a copy of the scenario with another plan for the section, or with none. */
export function withPlan<Plan, Planned extends Pick<Scenario, 'plans'>>(
  scenario: Planned,
  section: Section<Plan>,
  plan: Plan | undefined,
): Planned {
  const { [section.name]: _former, ...others } = scenario.plans ?? {};
  return { ...scenario, plans: plan === undefined ? others : { ...others, [section.name]: plan } };
}

/** Returns the rows of a table that are named for the scenario's plans, in the table's order. */
export function listPlannedRows<Row extends { name: string }>(
  { plans = {} }: Pick<Scenario, 'plans'>,
  table: Readonly<Record<string, Row>>,
): Row[] {
  return Object.values(table).filter(({ name }) => plans[name] !== undefined);
}
