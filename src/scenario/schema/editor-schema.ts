import { createHash } from 'node:crypto';
import { SYSTEMS } from '../../banks/registry.js';
import { FAULTS } from '../../system/faults/registry.js';
import type { System } from '../../system/system.js';
import { type CompleteRegistries, type ScenarioRegistries, withOwnSystem } from '../registries.js';
import { withShortForms } from '../short-forms/editor.js';
import { editorSchema } from './scenario.js';

/** Returns the text of specs/scenario.schema.json, which editors use for completion and validation. */
export function formatEditorSchema(registries: CompleteRegistries): string {
  const note =
    'Generated from src/scenario/schema and the registries by: UPDATE_GOLDEN=1 npx jest editor-schema && npm run lint';
  return formatSchema(editorSchema(registries), note);
}

/** Returns the same for the scenarios of one system file, with its operations, settings and checkers. */
export function formatSystemEditorSchema(system: System, registries: ScenarioRegistries, note: string): string {
  const complete = withOwnSystem({ systems: SYSTEMS, faults: FAULTS, ...registries }, system.name, system);
  return formatSchema(editorSchema(complete, system.name), note);
}

function formatSchema(schema: Schema, note: string): string {
  return `${JSON.stringify({ $comment: note, ...shareRepeatedSchemas(withShortForms(schema)) }, null, 2)}\n`;
}

type Schema = Record<string, unknown>;

/** A shorter schema is easier to read in place. */
const MIN_SHARED_LENGTH = 200;
/** The keywords whose subschemas describe the same value as their parent, and may rely on its `type`. */
const IN_PLACE_KEYWORDS = ['allOf', 'anyOf', 'oneOf', 'if', 'then', 'else', 'not'];

/** Moves each subschema that occurs more than once to `$defs`. Most of what one system accepts, the others do too. */
function shareRepeatedSchemas(root: Schema): Schema {
  const counts = new Map<string, number>();
  function count(schema: Schema): Schema {
    const text = JSON.stringify(schema);
    const before = counts.get(text) ?? 0;
    counts.set(text, before + 1);
    // The parts of a repeated schema are written only once.
    return before > 0 ? schema : mapSubschemas(schema, '', count);
  }
  count(root);

  const names = new Map<string, string>();
  const shared: Record<string, Schema> = {};
  function share(schema: Schema, property: string): Schema {
    const text = JSON.stringify(schema);
    if (text.length < MIN_SHARED_LENGTH || counts.get(text) === 1) return mapSubschemas(schema, property, share);
    if (!names.has(text)) {
      // A name that depends only on the content keeps the file's diffs small.
      const name = `${property}-${createHash('sha256').update(text).digest('hex').slice(0, 8)}`;
      names.set(text, name);
      shared[name] = mapSubschemas(schema, property, share);
    }
    return { $ref: `#/$defs/${names.get(text)}` };
  }
  const result = share(root, 'scenario');
  return { ...result, $defs: { ...(result.$defs as Schema), ...shared } };
}

/** Replaces the nearest subschemas that can stand alone. `property` is the name of the nearest enclosing property. */
function mapSubschemas(schema: Schema, property: string, map: (schema: Schema, property: string) => Schema): Schema {
  const visit = (value: unknown, name: string, isInPlace = false): unknown => {
    if (Array.isArray(value)) return value.map((item) => visit(item, name, isInPlace));
    if (typeof value !== 'object') return value;
    const part = value as Schema;
    return isInPlace && part.type === undefined ? mapSubschemas(part, name, map) : map(part, name);
  };
  const entries = Object.entries(schema).map(([keyword, value]) => {
    if (IN_PLACE_KEYWORDS.includes(keyword)) return [keyword, visit(value, property, true)];
    if (keyword === 'items' || keyword === 'additionalProperties') return [keyword, visit(value, property)];
    if (keyword !== 'properties' && keyword !== '$defs') return [keyword, value];
    const members = Object.entries(value as Schema).map(([name, member]) => [name, visit(member, name)]);
    return [keyword, Object.fromEntries(members)];
  });
  return Object.fromEntries(entries);
}
