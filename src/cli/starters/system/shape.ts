/**
 * A shape is what a programming language's types can say about a JSON value. Schemas and sample values are both reduced to
 * shapes, so each language needs only one translation.
 */

import { isFieldMap } from '../../../history/rename.js';

export type Primitive = 'string' | 'integer' | 'number' | 'boolean' | 'null';

export type Shape =
  | { kind: 'unknown' | Primitive }
  | { kind: 'literal'; value: string | number | boolean }
  | { kind: 'list'; item: Shape }
  | { kind: 'tuple'; items: Shape[] }
  | { kind: 'map'; value: Shape }
  | RecordShape
  | { kind: 'union'; options: Shape[] };

export interface RecordShape {
  kind: 'record';
  fields: ShapeField[];
}

export interface ShapeField {
  name: string;
  shape: Shape;
  isRequired: boolean;
}

/** The keywords of JSON Schema that affect a type. */
export interface TypeSchema {
  type?: string | string[];
  const?: unknown;
  enum?: unknown[];
  properties?: Record<string, TypeSchema>;
  required?: string[];
  additionalProperties?: TypeSchema | boolean;
  items?: TypeSchema | TypeSchema[];
  minItems?: number;
  maxItems?: number;
  anyOf?: TypeSchema[];
  oneOf?: TypeSchema[];
  allOf?: TypeSchema[];
  if?: TypeSchema;
  then?: TypeSchema;
  else?: TypeSchema;
}

export const UNKNOWN_SHAPE: Shape = { kind: 'unknown' };

/** Among sample values, this stands for one that only a run can tell. */
export const UNKNOWN_SAMPLE = '\0unknown';

const MAX_TUPLE_LENGTH = 16;

/** The shape admits every value that the schema does, apart from undeclared fields. Other keywords are left out. */
export function shapeOfSchema(schema: TypeSchema | boolean = {}): Shape {
  if (typeof schema !== 'object') return UNKNOWN_SHAPE;
  const { anyOf, oneOf, allOf = [] } = schema;
  const choices = [anyOf, oneOf].flatMap((options) => (options ? uniteShapes(options.map(shapeOfSchema)) : []));
  const own = uniteShapes(splitByCondition(schema).map(shapeOfKeywords));
  return [...choices, ...allOf.map(shapeOfSchema)].reduce(intersectShapes, own);
}

/** A condition on the value of one field gives two cases. */
function splitByCondition(schema: TypeSchema): TypeSchema[] {
  const conditions = Object.entries(schema.if?.properties ?? {});
  const [field = '', { const: value } = {}] = conditions[0] ?? [];
  const values = schema.properties?.[field]?.enum;
  if (conditions.length !== 1 || !values?.includes(value)) return [schema];
  const narrow = (cases: unknown[], { required = [] }: TypeSchema = {}) => ({
    properties: { ...schema.properties, [field]: { enum: cases } },
    required: [...(schema.required ?? []), ...required],
  });
  const otherValues = values.filter((other) => other !== value);
  return [narrow([value], schema.then), narrow(otherValues, schema.else)];
}

function shapeOfKeywords(schema: TypeSchema): Shape {
  if ('const' in schema) return shapeOfConstant(schema.const);
  if (schema.enum !== undefined) return uniteShapes(schema.enum.map(shapeOfConstant));
  const { properties = {}, required = [], items } = schema;
  const names = [...new Set([...Object.keys(properties), ...required])];
  const { type = names.length > 0 ? 'object' : items === undefined ? 'unknown' : 'array' } = schema;
  if (Array.isArray(type)) return uniteShapes(type.map((one) => shapeOfKeywords({ ...schema, type: one })));
  if (type === 'array') return shapeOfArray(schema);
  if (type !== 'object') return { kind: type as Primitive };
  if (names.length === 0) return { kind: 'map', value: shapeOfSchema(schema.additionalProperties) };
  const fields = names.map((name) => ({
    name,
    shape: shapeOfSchema(Object.hasOwn(properties, name) ? properties[name] : {}),
    isRequired: required.includes(name),
  }));
  return { kind: 'record', fields };
}

function shapeOfArray({ items = {}, minItems, maxItems }: TypeSchema): Shape {
  if (Array.isArray(items)) return { kind: 'tuple', items: items.map(shapeOfSchema) };
  const item = shapeOfSchema(items);
  // A list of objects is usually built by `map`, whose result has no fixed length.
  const isFixed = minItems !== undefined && minItems === maxItems && items.type !== 'object';
  return isFixed && minItems > 0 && minItems <= MAX_TUPLE_LENGTH
    ? { kind: 'tuple', items: Array(minItems).fill(item) }
    : { kind: 'list', item };
}

function shapeOfConstant(value: unknown): Shape {
  const isLiteral = typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value);
  return isLiteral ? { kind: 'literal', value: value as string } : shapeOfSamples([value]);
}

export function primitiveOf(value: unknown): Primitive {
  if (value === null) return 'null';
  return Number.isSafeInteger(value) ? 'integer' : (typeof value as Primitive);
}

/** Returns the shape that all the values have. A field is required if no object lacks it. */
export function shapeOfSamples(values: readonly unknown[]): Shape {
  if (values.includes(UNKNOWN_SAMPLE)) return UNKNOWN_SHAPE;
  const primitives = new Set(values.filter((value) => typeof value !== 'object' || value === null).map(primitiveOf));
  if (primitives.has('number')) primitives.delete('integer');
  const options: Shape[] = [...primitives].sort().map((kind) => ({ kind }));
  const lists = values.filter(Array.isArray);
  if (lists.length > 0) options.push({ kind: 'list', item: shapeOfSamples(lists.flat()) });
  const objects = values.filter(isFieldMap);
  const fields = [...new Set(objects.flatMap(Object.keys))].map((name) => {
    const present = objects.filter((one) => Object.hasOwn(one, name)).map((one) => one[name]);
    return { name, shape: shapeOfSamples(present), isRequired: present.length === objects.length };
  });
  if (objects.length > 0)
    options.push(fields.length > 0 ? { kind: 'record', fields } : { kind: 'map', value: UNKNOWN_SHAPE });
  return uniteShapes(options);
}

export const listShapeOptions = (shape: Shape): Shape[] => (shape.kind === 'union' ? shape.options : [shape]);

export function uniteShapes(shapes: readonly Shape[]): Shape {
  const options = [...new Map(shapes.flatMap(listShapeOptions).map((one) => [JSON.stringify(one), one])).values()];
  if (options.length === 0 || options.some(({ kind }) => kind === 'unknown')) return UNKNOWN_SHAPE;
  return options.length === 1 ? options[0] : { kind: 'union', options };
}

/** Returns a shape with the fields of both. Where they differ in any other way, the first decides. */
export function intersectShapes(first: Shape, second: Shape): Shape {
  if (first.kind === 'unknown') return second;
  if (first.kind === 'union') return uniteShapes(first.options.map((one) => intersectShapes(one, second)));
  const others = listShapeOptions(second);
  if (first.kind === 'list' && first.item.kind === 'unknown')
    return others.find(({ kind }) => kind === 'list') ?? first;
  const objects = others.filter(({ kind }) => kind === 'record' || kind === 'map');
  if (first.kind === 'map' && first.value.kind === 'unknown' && objects.length > 0) return uniteShapes(objects);
  const records = others.filter((one) => one.kind === 'record');
  if (first.kind !== 'record' || records.length === 0) return first;
  return uniteShapes(records.map((other) => intersectRecords(first, other)));
}

function intersectRecords(first: RecordShape, second: RecordShape): RecordShape {
  const fields = new Map(first.fields.map((field) => [field.name, field]));
  for (const field of second.fields) {
    const { name, shape, isRequired } = fields.get(field.name) ?? field;
    fields.set(name, { name, shape: intersectShapes(shape, field.shape), isRequired: isRequired || field.isRequired });
  }
  return { kind: 'record', fields: [...fields.values()] };
}

/** Returns one record for all the objects that a shape admits, for languages in which a union of records is awkward. */
export function mergeRecordOptions(shape: Shape): RecordShape {
  const objects = listShapeOptions(shape).filter(({ kind }) => kind === 'record' || kind === 'map');
  const all = objects.flatMap((one) => (one.kind === 'record' ? one.fields : []));
  const fields = [...Map.groupBy(all, ({ name }) => name)].map(([name, same]) => ({
    name,
    shape: uniteShapes(same.map((one) => one.shape)),
    isRequired: same.filter((one) => one.isRequired).length === objects.length,
  }));
  return { kind: 'record', fields };
}

/** Returns the shape without the top-level fields of these names. */
export function withoutShapeFields(shape: Shape, names: readonly string[]): Shape {
  if (shape.kind === 'union') return uniteShapes(shape.options.map((one) => withoutShapeFields(one, names)));
  const fields = shape.kind === 'record' ? shape.fields.filter(({ name }) => !names.includes(name)) : [];
  return fields.length > 0 ? { kind: 'record', fields } : { kind: 'map', value: UNKNOWN_SHAPE };
}
