import type { SystemTraits } from '../../history/traits.js';
import type { FaultTargets, MessagePattern, PlannedFault } from '../../system/faults/fault.js';
import type { ScenarioDocument } from '../document.js';
import type { FieldPath } from '../validate/field-error.js';

/** The names that a fault or a message pattern may use. */
export interface KnownNames extends FaultTargets {
  /** The system's message types and local event kinds. Both are empty if the system is unknown. */
  messages: readonly string[];
  events: readonly string[];
  services: readonly string[];
  /** True if nodes may also use types and kinds of their own. */
  allowsUndeclaredNames?: boolean | undefined;
  /** True if role names cannot be checked, because they depend on a configuration that has errors. */
  areRolesUnknown: boolean;
  host: unknown;
  traits?: SystemTraits | undefined;
  /** Present if a pattern may also name a request that is decoded from a connection, such as `COMMIT`. */
  requests?: RequestPatterns;
}

export interface RequestPatterns {
  /** Whether the pattern names such a request, and not one of the system's messages. */
  includes(names: KnownNames, raw: MessagePattern): boolean;
  resolve(document: ScenarioDocument, names: KnownNames, raw: MessagePattern, path: FieldPath): MessagePattern;
  /** Reports a fault that cannot act on the requests that it selects. */
  check(document: ScenarioDocument, fault: Omit<PlannedFault, 'number'>, isLasting: boolean, path: FieldPath): void;
}
