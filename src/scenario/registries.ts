import type { Fault } from '../system/faults/fault.js';
import type { System } from '../system/system.js';

/** The checkers, systems and faults that a scenario may name. */
export interface ScenarioRegistries {
  /** For each checker, its description, its rules by name and, if it takes options, their JSON Schema. */
  checkers: Readonly<Record<string, { says?: string; options?: object; rules: object }>>;
  /** Defaults to the built-in systems. */
  // biome-ignore lint/suspicious/noExplicitAny: the configuration type differs per system.
  systems?: Readonly<Record<string, System<any>>>;
  /** Defaults to the built-in faults. */
  faults?: Readonly<Record<string, Fault>>;
  /**
   * Lets operations name nonexistent nodes and accounts. Off by default, because in a handwritten file it is a typo.
   */
  allowUnknownNames?: boolean;
  /** True if this command has just written the text, so that its placeholders may stand for any secret. */
  isOwnText?: boolean;
  /** True if no flag supplies the nodes, so that the system or the scenario must have a program for them. */
  lacksNodeCommand?: boolean;
}

/** Registries with the defaults filled in. */
export type CompleteRegistries = ScenarioRegistries & Required<Pick<ScenarioRegistries, 'systems' | 'faults'>>;

/** Returns registries whose only system is the user's, under this name, and which have its checkers too. */
export function withOwnSystem(registries: CompleteRegistries, name: string, system: System): CompleteRegistries {
  const own = (system.checkers ?? []).map((checker) => [checker.name, { rules: checker.rules }]);
  return {
    ...registries,
    systems: { [name]: system },
    checkers: { ...registries.checkers, ...Object.fromEntries(own) },
  };
}
