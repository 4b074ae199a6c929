import { BANKS } from '../../banks/registry.js';
import type { SystemSpec } from '../../history/header.js';
import type { MutualExclusionSpec } from '../../history/lock-spec.js';
import { MEMBER_FIELDS } from '../../history/member-fields.js';
import { listSectionNames, type SectionNoun } from '../../history/section-names.js';
import { parseDuration } from '../../support/parse-duration.js';
import { readSystemSpec } from '../../system/spec-file.js';
import type { FieldPath } from '../validate/field-error.js';
import { unknownNameFields } from '../validate/unknown-name.js';
import type { SystemDocument } from './definition.js';
import { linkDelivery } from './delivery.js';
import { mergeFieldSchemas } from './field-schemas.js';
import { validateClientLock, validateLockCapacity } from './lock-capacity.js';
import type { SystemFileSource } from './source.js';

/** Reports a name that is not among `known`. Returns true if it is. */
export function requireKnownName(
  source: SystemFileSource,
  noun: string,
  name: string,
  known: readonly string[],
  path: FieldPath,
): boolean {
  if (known.includes(name)) return true;
  const error = unknownNameFields(noun, name, known);
  source.report({ path, ...error, ...(known.length === 0 && { expected: `a name that is listed under "${noun}s"` }) });
  return false;
}

/**
 * Checks the names in the sections that map a system to the checkers, and adds the fields that those checkers read to the
 * schemas in `spec`. An event that lacks one is then reported as malformed, instead of being misread.
 */
export function linkSections(
  source: SystemFileSource,
  document: SystemDocument,
  spec: SystemSpec,
  operations: readonly string[],
): void {
  const known = { event: Object.keys(spec.events), message: Object.keys(spec.messages), operation: operations };
  for (const noun of ['event', 'message', 'operation'] as const) {
    for (const { name, path } of listSectionNames(document, noun)) {
      const isOpenMessage = noun === 'message' && spec.open && !spec.listsAllMessages && path[1] !== 'begin';
      if (isOpenMessage || requireKnownName(source, noun, name, known[noun], path))
        requireFields(spec, noun, name, path, document.servers !== undefined);
    }
  }
  for (const name of Object.keys(document.changes ?? {}))
    requireKnownName(source, 'operation', name, operations, ['changes', name]);
  if (document.transit !== undefined && document.extends === undefined && document.accounts?.perNode === undefined)
    source.report({
      path: ['transit'],
      key: true,
      message: 'money in transit needs one account per node',
      expected: 'accounts: {perNode: BALANCE}',
    });
  const { record, channel, marker } = document.snapshots ?? {};
  // An algorithm without markers may wait until the channels are empty.
  if (record === undefined ? channel !== undefined : channel === undefined && marker !== undefined)
    source.report({
      path: ['snapshots'],
      message: `"${record === undefined ? 'record' : 'channel'}" is missing`,
      expected: 'both events, or neither if the reply to "begin" has the snapshot as {balances, channels}',
    });
  else if (spec.snapshots !== undefined && (spec.snapshots.begin ?? spec.snapshots.record) === undefined)
    source.report({
      path: ['snapshots'],
      message: 'nothing shows the snapshots',
      expected: 'the events "record" and "channel", or a request "begin" whose reply has the snapshot',
    });
  linkDelivery(source, document, spec);
  if (document.mutualExclusion === undefined) return;
  validateLockCapacity(source, document);
  if (document.mutualExclusion.enter === undefined) validateClientLock(source, spec, operations);
  else linkMutualExclusion(source, document.mutualExclusion, spec);
}

function linkMutualExclusion(source: SystemFileSource, section: MutualExclusionSpec, spec: SystemSpec): void {
  const { events } = spec;
  const { order, messages, request, enter = '', leave, key, guards, lease, token } = section;
  const replyTypes = Object.keys(spec.messages).filter((type) => spec.messages[type]!.answers !== undefined);
  for (const [i, type] of (guards?.answers ?? []).entries())
    requireKnownName(source, 'reply type', type, replyTypes, ['mutualExclusion', 'guards', 'answers', i]);
  const needed = { properties: { request: { type: 'integer' } } };
  const kinds = [request, enter, leave].filter((kind) => kind !== undefined);
  for (const kind of kinds.filter((one) => Object.hasOwn(events, one)))
    events[kind] = { ...events[kind]!, fields: withRequiredPath(mergeFieldSchemas(needed, events[kind]!.fields), key) };
  if (token !== undefined && Object.hasOwn(events, enter))
    events[enter] = { ...events[enter]!, fields: withRequiredPath(events[enter]!.fields, token) };
  if (leave === undefined && typeof lease !== 'string')
    source.report({
      path: ['mutualExclusion'],
      message: '"leave" is missing',
      expected: 'the event that ends a critical section, or a duration in "lease"',
    });
  if (typeof lease === 'string' && !parseDuration(lease))
    source.report({
      path: ['mutualExclusion', 'lease'],
      message: 'a lease must last',
      expected: 'a positive duration',
    });
  if (lease !== undefined && order !== undefined)
    source.report({ path: ['mutualExclusion', 'order'], message: 'the order of requests is not checked for a lease' });
  if (new Set(kinds).size < kinds.length)
    source.report({ path: ['mutualExclusion'], message: 'request, enter and leave must be different events' });
  if (order !== undefined && (messages === undefined || request === undefined || key !== undefined))
    source.report({
      path: ['mutualExclusion', 'order'],
      message: 'the order of requests can be checked only with "request" and "messages", and without "key"',
    });
}

/** Returns the schema with a required field, such as `place.aisle`. What it says about that field stays. */
function withRequiredPath(schema: { properties?: Record<string, object> }, path: string | undefined): object {
  if (path === undefined) return schema;
  const [name = '', ...rest] = path.split('.');
  const merged = mergeFieldSchemas({ required: [name] }, schema);
  if (rest.length === 0) return merged;
  const inner = withRequiredPath(schema.properties?.[name] ?? {}, rest.join('.'));
  return { ...merged, properties: { ...schema.properties, [name]: inner } };
}

function requireFields(
  spec: SystemSpec,
  noun: SectionNoun,
  name: string,
  [section, key]: FieldPath,
  isOfMembers: boolean,
): void {
  const system = BANKS.find(({ definesSections }) => definesSections?.includes(String(section)))?.name;
  if (system === undefined || noun === 'operation' || key === 'begin') return;
  const template = readSystemSpec(system);
  const original = (template as unknown as Record<string, Record<string, string>>)[section!]![key!]!;
  const needsFew = isOfMembers || section === 'transit' || section === 'snapshots';
  const fewest = needsFew ? ((MEMBER_FIELDS as Record<string, object>)[`${section}.${key}`] ?? {}) : undefined;
  if (noun === 'event') {
    const { says, fields } = spec.events[name]!;
    spec.events[name] = { says, fields: mergeFieldSchemas(fewest ?? template.events[original]!.fields, fields) };
  } else {
    const message = template.messages[original]!;
    const own = Object.hasOwn(spec.messages, name) ? spec.messages[name] : undefined;
    spec.messages[name] = { ...message, ...own, body: mergeFieldSchemas(fewest ?? message.body, own?.body) };
  }
}
