import type { Obligation } from '../../checkers/base/obligation.js';
import type { Header } from '../history/header.js';
import type { History } from '../history/history.js';
import type { System } from '../system/system.js';
import type { ScenarioDocument } from './document.js';
import type { KnownNames } from './resolve/known-names.js';
import type { OperationStep, PlannedNode, Scenario } from './scenario.js';
import type { GrammarSchema } from './schema/definitions.js';
import type { FieldPath } from './validate/field-error.js';

/**
 * A key of a scenario that a feature owns. The parser turns its value into a plan, which only that feature reads.
 *
 * What a plan does to a run is in the tables of src/run, whose rows have the name of the section. It cannot be here, because
 * the runner depends on the parser.
 */
export interface Section<Plan = unknown> {
  /** The key in the file, and in `Scenario.plans`. */
  name: string;
  /** Absent if only a system can have the key. */
  schema?: GrammarSchema;
  /** Returns a stricter schema, if the system's operations or settings allow one. */
  schemaFor?(system: System): GrammarSchema | undefined;
  /** The key after which the schema, and thus the manual, lists this one. */
  after?: string;
  /** Whether the section applies to a scenario that lacks its key, for example because the system has it. */
  isImplied?(document: ScenarioDocument, system: System | undefined): boolean;
  /** Whether a scenario with this key needs neither a workload nor steps. */
  replacesWorkload?: boolean;
  /** Whether the value has shell commands, which get the secrets that they name. */
  hasCommands?: boolean;
  /** Whether the key marks the schedule of an earlier failure, which the user must not be advised to change. */
  pinsSchedule?: boolean;
  /** What the section decides in place of the scenario's own keys. */
  fixed?: Partial<Pick<Scenario, 'config' | 'checks' | 'simulator'>>;
  /** Returns the names that the section adds for faults and steps. It is called before those are resolved. */
  declare?(document: ScenarioDocument, system: System | undefined, config: Scenario['config'] | undefined): AddedNames;
  /** The plan must be plain data, so that it can go to a worker. The value may have errors: see `document.isValid`. */
  resolve(document: ScenarioDocument, known: SectionContext): Plan | undefined;
  /** Present if the section drives the run after the steps. It then sends these requests, and injects faults of its own. */
  listRequests?(plan: Plan): OperationStep[];
  /** Completes a scenario that was read from a file in `folder`. */
  fromFile?(scenario: Scenario, folder: string): Scenario;
  /** Returns the plan with which the run that has this header is repeated. */
  fromHistory?(plan: Plan, header: Header): Plan | undefined;
  /** Returns an error message if a run in real time cannot follow the plan. */
  whyOnlySimulated?(plan: Plan): string | undefined;
  /** Returns what a run must show of the plan. `isWhole` means that a user wrote the scenario, and that its workload has ended. */
  listObligations?(scenario: Scenario, history: History, isWhole: boolean): Obligation[];
  /** The name of the testbed that runs a scenario with this plan. */
  testbed?: string;
  /** Set if such a scenario means the same in real time, so that it runs there if the machine lacks its simulator. It is a sentence that says why. */
  inRealTime?: string;
}

export type AddedNames = Partial<Pick<KnownNames, 'groups' | 'outside' | 'undeclared' | 'requests'>>;

export interface SectionContext {
  /** Undefined if the scenario names no valid system. */
  system: System | undefined;
  nodes: readonly PlannedNode[];
  /** Resolves a request that comes after all steps. It may refer to their results, and to that of `previous`. */
  resolveRequest(step: Record<string, unknown>, path: FieldPath, previous?: OperationStep): OperationStep;
}

/** The core has no sections of its own. */
export const SECTIONS: Readonly<Record<string, Section>> = {};

/** Returns the sections that apply to a document. No other section takes part in its parsing. */
export function listSections(document: ScenarioDocument, system: System | undefined): Section[] {
  return Object.values(SECTIONS).filter((one) => one.name in document.value || one.isImplied?.(document, system));
}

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

/** Returns the rows of a table that are named for the plans of a scenario or a system, in the table's order. */
export function listPlannedRows<Row extends { name: string }>(
  { plans = {} }: Pick<Scenario, 'plans'>,
  table: Readonly<Record<string, Row>>,
): Row[] {
  return Object.values(table).filter(({ name }) => plans[name] !== undefined);
}

/** Whether a section sends requests and injects faults that the scenario's steps and faults do not show. */
export function isDrivenBySection(scenario: Pick<Scenario, 'plans'>): boolean {
  return listPlannedRows(scenario, SECTIONS).some(({ listRequests }) => listRequests !== undefined);
}

/** Whether a run may get steps and faults that are not known when it starts. */
export function hasUnplannedSteps(scenario: Pick<Scenario, 'plans' | 'callerDriven'>): boolean {
  return scenario.callerDriven !== undefined || isDrivenBySection(scenario);
}

export function hasPinnedSchedule(scenario: Pick<Scenario, 'plans'>): boolean {
  return listPlannedRows(scenario, SECTIONS).some(({ pinsSchedule }) => pinsSchedule);
}

export function listSectionRequests(scenario: Pick<Scenario, 'plans'>): OperationStep[] {
  return listPlannedRows(scenario, SECTIONS).flatMap((one) => one.listRequests?.(planOf(scenario, one)) ?? []);
}
