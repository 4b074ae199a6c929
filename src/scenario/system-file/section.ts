import type { SystemSpec } from '../../history/header.js';
import type { System } from '../../system/system.js';
import type { AddedKey } from '../schema/definitions.js';
import type { SystemDocument } from './definition.js';
import type { SystemFileSource } from './source.js';

/** The keys of a system file that a feature owns. Its methods are called in this order, and only for a file with such a key. */
export interface SystemSection<Document extends SystemDocument = SystemDocument> {
  /** The key of its plan in `System.plans`, if it has one. */
  name: string;
  /** With `isLocated`, the spec records the line of the key, so that reports can cite it. */
  keys: readonly (AddedKey & { isLocated?: boolean })[];
  /** The keys that it adds to each operation. */
  operationKeys?: readonly AddedKey[];
  /** Whether the section applies to a file that has none of its keys. */
  isImplied?(document: Document): boolean;
  /** Replaces references and fills in defaults. The document matches its schema. */
  expand?(source: SystemFileSource, document: Document): Document;
  /** Returns what the file extends in place of this built-in system. */
  adaptBase?(base: System, document: Document): System;
  /** Adds to the draft's operations and events, before other keys can refer to them. */
  declare?(draft: SystemDraft<Document>): void;
  /** Returns the fields that it sets in the system and in its spec. */
  compile(draft: SystemDraft<Document>, configSchema: object): CompiledFields;
  /** Called only if the file has errors. Adds those that would otherwise be reported later, so that the user can fix all at once. */
  addErrors?(source: SystemFileSource, system: System): void;
  /** Called whenever a system with its plan is opened. */
  open?(system: System): void;
}

/** A system while its file is compiled. A section may change `operations` and `spec`. */
export interface SystemDraft<Document extends SystemDocument = SystemDocument> {
  source: SystemFileSource;
  document: Document;
  base: System | undefined;
  /** The file's operations, with the keys that their meanings supply. */
  definitions: Record<string, NonNullable<NonNullable<Document['operations']>[string]>>;
  operations: System['operations'];
  spec: SystemSpec;
}

export type CompiledFields = Partial<Omit<System, 'spec'>> & { spec?: Partial<SystemSpec> };

/** The core has no sections of its own. */
export const SYSTEM_SECTIONS: Readonly<Record<string, SystemSection>> = {};

export function listSystemSections(document: SystemDocument): SystemSection[] {
  const hasAny = (map: object | null, keys: readonly AddedKey[] = []) =>
    keys.some(({ name }) => Object(map)[name] !== undefined);
  return Object.values(SYSTEM_SECTIONS).filter(
    (section) =>
      hasAny(document, section.keys) ||
      Object.values(document.operations ?? {}).some((operation) => hasAny(operation, section.operationKeys)) ||
      section.isImplied?.(document),
  );
}
