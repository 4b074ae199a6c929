import { operationsReadBy } from '../../../checkers/evidence/calls/operation-fields.js';
import type { SystemSpec } from '../../history/header.js';
import { vocabularyEntryOf } from '../../history/meaning.js';
import { suggestionField } from '../validate/unknown-name.js';
import type { OperationDefinition, SystemDocument } from './definition.js';
import { listDefinitions } from './meanings.js';
import type { SystemFileSource } from './source.js';

const DIRECTION =
  'the name that the checker reads on the left and in "args", and the name in your messages on the right';
const ENVELOPE_FIELDS = ['type', 'msg_id', 'in_reply_to'];
/** The fields of messages and events that a check reads if they are there, so that no section requires them. */
const OPTIONAL_FIELDS = [
  ...['tx', 'clock', 'vclock', 'request', 'snapshot', 'account', 'from', 'to', 'amount', 'change', 'balance'],
  ...['version', 'previous', 'transfers', 'id'],
];
const ELEMENT_FIELDS = [
  'legs.account',
  'legs.change',
  'balances.account',
  'balances.balance',
  'values.key',
  'values.value',
];

/**
 * Reports the keys of `rename` that are neither an argument nor a result. The names of results are free unless only
 * built-in checkers read them, so elsewhere a key is reported only if it looks like a mistake for an argument.
 */
export function validateRenames(
  source: SystemFileSource,
  definitions: Readonly<Record<string, OperationDefinition>>,
  { checks, checkOptions, hasOwnCheckers }: Pick<SystemSpec, 'checks' | 'checkOptions'> & { hasOwnCheckers: boolean },
): void {
  const readers = checks.map((name) => operationsReadBy({ name, options: checkOptions?.[name] ?? {} }));
  for (const [name, definition] of Object.entries(definitions)) {
    const { args = {}, rename = {}, reply = {}, errors = {}, means = name } = definition;
    const entry = vocabularyEntryOf(means);
    if (typeof args === 'function') continue;
    validateSentNames(source, name, definition);
    const read = readers.flatMap((operations) => operations.get(means) ?? []);
    const results = [
      'ok',
      ...(entry?.returns ?? []),
      ...(definition.results ? ['result'] : []),
      ...read.flatMap(({ returns = [] }) => returns),
      ...Object.values(errors).flatMap(Object.keys),
    ];
    const known = [...new Set([...Object.keys(args), ...results])];
    const { required = [], properties = {} } = reply as { required?: string[]; properties?: object };
    for (const [own, wire] of Object.entries(rename)) {
      if (own === 'clock' || own === 'vclock' || known.includes(own)) continue;
      if (ELEMENT_FIELDS.includes(own) || (own.includes('.') && !entry && known.includes(own.split('.')[0]!))) continue;
      const isReversed = known.includes(wire) && !Object.hasOwn(rename, wire);
      const isDeclaredResult = required.includes(wire) || Object.hasOwn(properties, wire);
      const suggestion = suggestionField(own, own.includes('.') ? ELEMENT_FIELDS : known);
      const isMistake =
        definition.means !== undefined ||
        (read.length > 0 && !hasOwnCheckers) ||
        Object.hasOwn(args, suggestion.nearest ?? wire);
      if (!isMistake || (isDeclaredResult && suggestion.nearest === undefined)) continue;
      source.report({
        path: ['operations', name, 'rename', own],
        key: true,
        message: `"${own}" is no argument or result of ${name}`,
        expected: isReversed ? DIRECTION : `one of ${known.join(', ')}, or a field that "reply" lists`,
        ...suggestion,
      });
    }
  }
}

/** Reports an argument that would overwrite another field of the request. */
function validateSentNames(source: SystemFileSource, name: string, definition: OperationDefinition): void {
  const { args = {}, rename = {} } = definition;
  const sentNameOf = (argument: string) => (Object.hasOwn(rename, argument) ? rename[argument]! : argument);
  for (const argument of Object.keys(args).filter((one) => Object.hasOwn(rename, one))) {
    const sent = sentNameOf(argument);
    const report = (message: string) =>
      source.report({ path: ['operations', name, 'rename', argument], message, expected: 'another name' });
    const other = Object.keys(args).find((one) => one !== argument && `${sent}.`.startsWith(`${sentNameOf(one)}.`));
    if (other !== undefined) return report(`"${argument}" and "${other}" would both be sent as "${sentNameOf(other)}"`);
    if (ENVELOPE_FIELDS.includes(sent) && !(sent === 'type' && definition.template))
      report(`Touchstone sets the field "${sent}"`);
  }
}

/** Reports the keys of `rename` under `messages` and `events` that no check reads. `spec` has the fields that the sections need. */
export function validateFieldRenames(source: SystemFileSource, document: SystemDocument, spec: SystemSpec): void {
  for (const section of ['messages', 'events'] as const)
    for (const [name, { rename = {} }] of listDefinitions(document[section])) {
      const schema = section === 'messages' ? spec.messages[name]!.body : spec.events[name]!.fields;
      const { required = [], properties = {} } = schema as { required?: string[]; properties?: object };
      const known = [
        ...new Set([...required, ...Object.keys(properties), ...(spec.delivery?.id ?? []), ...OPTIONAL_FIELDS]),
      ];
      for (const [field, own] of Object.entries(rename).filter(([field]) => !known.includes(field.split('.')[0]!)))
        source.report({
          path: [section, name, 'rename', field],
          key: true,
          message: `no check reads a field "${field}" of ${name}`,
          expected: known.includes(own) ? DIRECTION : `one of ${known.join(', ')}`,
          ...suggestionField(field, known),
        });
    }
}
