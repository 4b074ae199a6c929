import { isJsonContainer } from '../support/exact-numbers.js';
import type { Rename } from './meaning-spec.js';

/**
 * Applies a `rename` to a body, in either direction. A field that a body lacks under its source name is left alone, so a
 * result that a user's function has already written in the checks' names passes through.
 */

type Fields = Record<string, unknown>;
type Path = readonly string[];

interface CompiledRename {
  fields: { check: Path; own: Path }[];
  /** The renames within the elements of a list, by the checks' name of the list. */
  elements: [list: string, rename: Rename][];
}

const compiledRenames = new WeakMap<Rename, CompiledRename>();

function compileRename(rename: Rename): CompiledRename {
  let compiled = compiledRenames.get(rename);
  if (compiled !== undefined) return compiled;
  const fields: CompiledRename['fields'] = [];
  const elements = new Map<string, Rename>();
  for (const [check, own] of Object.entries(rename)) {
    const [list, ...inner] = check.split('.');
    if (inner.length === 0) fields.push({ check: [check], own: own.split('.') });
    else elements.set(list!, { ...elements.get(list!), [inner.join('.')]: own });
  }
  compiled = { fields, elements: [...elements] };
  compiledRenames.set(rename, compiled);
  return compiled;
}

export const isFieldMap = (value: unknown): value is Fields => isJsonContainer(value) && !Array.isArray(value);

/** Returns the value at a path such as `money.cents`, or undefined. */
export function readFieldPath(value: unknown, path: string | Path): unknown {
  let found = value;
  for (const key of typeof path === 'string' ? path.split('.') : path)
    found =
      typeof found === 'object' && found !== null && Object.hasOwn(found, key) ? (found as Fields)[key] : undefined;
  return found;
}

/** Returns the field that a section of a spec names. The name is a path, unless a field has it with its dots. */
export function readNamedField(body: unknown, name: string): unknown {
  return readFieldPath(body, [name]) ?? readFieldPath(body, name);
}

/** Returns a copy with the value at the path. */
export function withFieldPath(fields: unknown, [key, ...rest]: Path, value: unknown): Fields {
  const parent = isFieldMap(fields) ? fields : {};
  return { ...parent, [key!]: rest.length === 0 ? value : withFieldPath(readFieldPath(parent, [key!]), rest, value) };
}

/** Returns what is left of the value at the first `depth` keys of a path, once the field at the whole path is gone. */
function withoutInnerField(value: unknown, path: Path, depth: number): unknown {
  if (depth === path.length) return undefined;
  const key = path[depth]!;
  if (!isFieldMap(value) || !Object.hasOwn(value, key)) return value;
  const { [key]: inner, ...others } = value;
  const rest = withoutInnerField(inner, path, depth + 1);
  if (rest !== undefined) return { ...value, [key]: rest };
  return Object.keys(others).length === 0 ? undefined : others;
}

/** A store that has no record for a key has no value in it either, so `{card: null}` gives null for `value: card.note`. */
function endsAtNull(fields: Fields, path: Path): boolean {
  return path.length > 1 && path.some((_, depth) => readFieldPath(fields, path.slice(0, depth)) === null);
}

/** Reads only from the original, because two fields may swap their names. This runs for every body of a history. */
function moveFields(fields: Fields, { fields: moves }: CompiledRename, from: 'check' | 'own'): Fields {
  const into = from === 'own' ? 'check' : 'own';
  const moved: Fields = {};
  for (const key of Object.keys(fields)) {
    let rest = fields[key];
    for (const move of moves) if (move[from][0] === key) rest = withoutInnerField(rest, move[from], 1);
    // Assigning `__proto__` would change the prototype.
    if (rest !== undefined && key !== '__proto__') moved[key] = rest;
  }
  for (const move of moves) {
    let value = readFieldPath(fields, move[from]);
    if (value === undefined && from === 'own' && move.check[0] === 'value' && endsAtNull(fields, move.own))
      value = null;
    const path = move[into];
    if (value !== undefined) moved[path[0]!] = path.length === 1 ? value : withFieldPath(moved, path, value)[path[0]!];
  }
  return moved;
}

function mapElements(fields: Fields, { elements }: CompiledRename, convert: typeof toOwnFields): Fields {
  let mapped = fields;
  for (const [name, rename] of elements) {
    const list = fields[name];
    if (Array.isArray(list))
      mapped = { ...mapped, [name]: list.map((one) => (isFieldMap(one) ? convert(one, rename) : one)) };
  }
  return mapped;
}

/**
 * @example
 * toOwnFields({ amount: 5 }, { amount: 'money.cents' }); // { money: { cents: 5 } }
 */
export function toOwnFields(fields: Fields, rename: Rename | undefined): Fields {
  if (rename === undefined) return fields;
  const compiled = compileRename(rename);
  return moveFields(mapElements(fields, compiled, toOwnFields), compiled, 'check');
}

/** The inverse of `toOwnFields`. */
export function toCheckFields(fields: Fields, rename: Rename | undefined): Fields {
  if (rename === undefined) return fields;
  const compiled = compileRename(rename);
  return mapElements(moveFields(fields, compiled, 'own'), compiled, toCheckFields);
}

interface ObjectSchema {
  required?: string[];
  properties?: Record<string, ObjectSchema>;
  items?: ObjectSchema;
}

/** Renames the fields in the JSON Schema of a body, as `toOwnFields` or `toCheckFields` does in the body. */
export function renameSchemaFields(schema: ObjectSchema, rename: Rename | undefined, into: 'check' | 'own'): object {
  if (rename === undefined) return schema;
  const { fields, elements } = compileRename(rename);
  function renameElements(outer: ObjectSchema): ObjectSchema {
    const properties = { ...outer.properties };
    for (const [name, inner] of elements) {
      const list = properties[name];
      if (list?.items !== undefined) properties[name] = { ...list, items: renameSchemaFields(list.items, inner, into) };
    }
    return { ...outer, properties };
  }
  const from = into === 'own' ? 'check' : 'own';
  const source = into === 'own' ? renameElements(schema) : schema;
  let moved = fields.reduce((rest, move) => withoutSchemaField(rest, move[from]), source);
  for (const move of fields) {
    const field = findSchemaField(source, move[from]);
    if (field !== undefined) moved = withSchemaField(moved, move[into], field);
  }
  return into === 'own' ? moved : renameElements(moved);
}

interface SchemaField {
  schema: ObjectSchema;
  isRequired: boolean;
}

function findSchemaField({ required = [], properties }: ObjectSchema, [key, ...rest]: Path): SchemaField | undefined {
  const schema = readFieldPath(properties, [key!]) as ObjectSchema | undefined;
  if (rest.length > 0) return schema && findSchemaField(schema, rest);
  const isRequired = required.includes(key!);
  return schema === undefined && !isRequired ? undefined : { schema: schema ?? {}, isRequired };
}

/** For a path, this drops what the schema says about the whole outer field. */
function withoutSchemaField({ required = [], properties = {}, ...schema }: ObjectSchema, [key]: Path): ObjectSchema {
  const { [key!]: _dropped, ...others } = properties;
  return { ...schema, required: required.filter((name) => name !== key), properties: others };
}

function withSchemaField(schema: ObjectSchema, [key, ...rest]: Path, field: SchemaField): ObjectSchema {
  const { required = [], properties = {} } = schema;
  const outer = { type: 'object', ...(readFieldPath(properties, [key!]) as ObjectSchema) };
  return {
    ...schema,
    required: field.isRequired ? [...new Set([...required, key!])] : required,
    properties: { ...properties, [key!]: rest.length === 0 ? field.schema : withSchemaField(outer, rest, field) },
  };
}
