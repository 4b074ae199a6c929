import { inlineCode, markdownTable } from './markdown.js';

/** The JSON Schema keywords that the reference manual shows. */
export interface DocumentedSchema {
  $ref?: string;
  $defs?: Record<string, DocumentedSchema>;
  title?: string;
  description?: string;
  type?: string | string[];
  enum?: unknown[];
  const?: unknown;
  default?: unknown;
  minimum?: number;
  maximum?: number;
  examples?: string[];
  required?: string[];
  properties?: Record<string, DocumentedSchema>;
  patternProperties?: Record<string, DocumentedSchema>;
  additionalProperties?: DocumentedSchema | boolean;
  items?: DocumentedSchema;
  anyOf?: DocumentedSchema[];
  oneOf?: DocumentedSchema[];
}

export interface SchemaTableOptions {
  /** The document in which `$ref` is resolved. */
  root: DocumentedSchema;
  /** Keys that are documented elsewhere, each with the text for its "Value" cell. Their children are not listed. */
  links?: Readonly<Record<string, string>>;
  /** Keys that get no row. Neither do their children. */
  omitted?: readonly string[];
  /** Most keys of a document that Touchstone writes are always present, so its table marks the optional ones instead. */
  isOutput?: boolean;
}

export const SCHEMA_HEADINGS = ['Key', 'Value', 'Description'];

/** Keys with less JSON than this are easier to read again than to look up. */
const MIN_SHARED_LENGTH = 180;
const MIN_SHARED_DESCRIPTION = 90;

export function schemaTable(schema: DocumentedSchema, options: SchemaTableOptions): string {
  return markdownTable(SCHEMA_HEADINGS, listSchemaRows(schema, options));
}

/**
 * Returns a row for every key below `schema`. `a[].b` is a key of a list element, and `a.NAME` an entry of a map. Keys that an
 * earlier map has too share one row, which refers to that map.
 */
export function listSchemaRows(
  schema: DocumentedSchema,
  { root, links = {}, omitted = [], isOutput = false }: SchemaTableOptions,
): string[][] {
  const rows = new Map<string, string[]>();
  const firstParents = new Map<string, string>();
  const firstKeys = new Map<string, string>();

  /** Adds the rows that refer to earlier maps, and returns the keys that they cover. */
  function addRepeatedKeys({ properties = {}, required = [] }: DocumentedSchema, path: string): string[] {
    const identify = (key: string) => JSON.stringify([key, required.includes(key), resolve(properties[key], root)]);
    const byParent = Map.groupBy(Object.keys(properties), (key) =>
      firstParents.getOrInsertComputed(identify(key), () => path),
    );
    return [...byParent].flatMap(([first, keys]) => {
      if (first === path || keys.map(identify).join().length < MIN_SHARED_LENGTH) return [];
      const names = keys.map((key) => inlineCode(`${path}.${key}`)).join(', ');
      rows.set(names, [names, '', first === '' ? 'As at the top level.' : `As under ${inlineCode(first)}.`]);
      return keys;
    });
  }

  function addChildren(parent: DocumentedSchema, path: string, isAlternative = false): void {
    const { properties = {}, patternProperties = {}, additionalProperties, items, required = [] } = parent;
    const prefix = path === '' ? '' : `${path}.`;
    const repeated = addRepeatedKeys(parent, path);
    for (const [key, child] of Object.entries(properties).filter(([name]) => !repeated.includes(name))) {
      // An alternative's description belongs to its first required key, which identifies the alternative.
      const inherited = isAlternative && key === required[0] ? { description: parent.description } : {};
      addKey({ ...inherited, ...child }, prefix + key, !isAlternative && required.includes(key));
    }
    for (const child of Object.values(patternProperties)) addKey(child, prefix + child.examples![0], false);
    if (typeof additionalProperties === 'object' && !isNamedType(resolve(additionalProperties, root), root))
      addChildren(resolve(additionalProperties, root), `${prefix}NAME`);
    if (items !== undefined) addChildren(resolve(items, root), `${path}[]`);
    for (const alternative of alternativesOf(parent)) addChildren(alternative, path, true);
  }

  function addKey(declared: DocumentedSchema, path: string, isRequired: boolean): void {
    if (rows.has(path) || omitted.includes(path)) return;
    const key = resolve(declared, root);
    const description = key.description?.replace(/(?<![.?])$/, '.') ?? '';
    const first =
      description.length < MIN_SHARED_DESCRIPTION ? path : firstKeys.getOrInsertComputed(description, () => path);
    const notes = [
      isRequired && !isOutput ? 'Required.' : '',
      first === path ? description : `As for ${inlineCode(first)}.`,
      key.default === undefined ? '' : `Default: ${inlineCode(formatValue(key.default))}.`,
    ];
    const label = inlineCode(isOutput && !isRequired ? `${path}?` : path);
    rows.set(path, [label, links[path] ?? describeValue(key, root), notes.join(' ').trim()]);
    if (links[path] === undefined && !isNamedType(key, root)) addChildren(key, path);
  }

  addChildren(schema, '');
  return [...rows.values()];
}

/** Describes the values that a schema accepts, such as "integer from 1 to 100" or "list of strings". */
export function describeValue(declared: DocumentedSchema, root: DocumentedSchema): string {
  const schema = resolve(declared, root);
  if (isNamedType(schema, root)) return schema.title!;
  const values = schema.enum ?? (schema.const === undefined ? undefined : [schema.const]);
  if (values !== undefined) return values.map((value) => inlineCode(formatValue(value))).join(', ');
  const alternatives = alternativesOf(schema).map((alternative) => describeValue(alternative, root));
  if (alternatives.length > 0) return [...new Set(alternatives)].join(' or ');
  if (schema.type === 'array')
    return schema.items ? `list of ${pluralizeType(describeValue(schema.items, root))}` : 'list';
  const types = [schema.type ?? 'any'].flat().map((type) => (type === 'object' ? 'map' : type));
  return types.join(' or ') + describeBounds(schema);
}

function pluralizeType(description: string): string {
  return description.replace(/^(string|integer|number|map|list|duration)\b/, '$1s');
}

function describeBounds({ minimum, maximum }: DocumentedSchema): string {
  if (minimum === undefined) return '';
  return maximum === undefined || maximum === Number.MAX_SAFE_INTEGER
    ? ` ≥ ${minimum}`
    : ` from ${minimum} to ${maximum}`;
}

/** True for a shared definition with examples, such as `duration`. The manual explains each of those once. */
function isNamedType({ title }: DocumentedSchema, { $defs = {} }: DocumentedSchema): boolean {
  return (
    title !== undefined && Object.values($defs).some((type) => type.title === title && type.examples !== undefined)
  );
}

function alternativesOf({ anyOf, oneOf }: DocumentedSchema): DocumentedSchema[] {
  return anyOf ?? oneOf ?? [];
}

/** Follows a reference within the document. Keywords next to `$ref` override those of its target. */
function resolve(schema: DocumentedSchema, root: DocumentedSchema): DocumentedSchema {
  const { $ref, ...own } = schema;
  if (!$ref?.startsWith('#/')) return own;
  const target = $ref
    .split('/')
    .slice(1)
    .reduce((parent: DocumentedSchema, key) => (parent as Record<string, DocumentedSchema>)[key]!, root);
  const resolved = { ...resolve(target, root), ...own };
  // A named type's general description says nothing about the key that uses it.
  return isNamedType(resolved, root) ? { ...resolved, description: own.description } : resolved;
}

function formatValue(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}
