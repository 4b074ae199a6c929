import { operationsReadBy } from '../../../../checkers/analysis/operation-fields.js';
import type { SystemSpec } from '../../../history/header.js';
import { vocabularyEntryOf } from '../../../history/meaning.js';
import { suggestionField } from '../validate/unknown-name.js';
import type { OperationDefinition } from './definition.js';
import type { SystemFileSource } from './source.js';

const ELEMENT_FIELDS = ['legs.account', 'legs.change', 'balances.account', 'balances.balance'];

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
        expected: isReversed
          ? 'the name that the checker reads on the left and in "args", and the name in your messages on the right'
          : `one of ${known.join(', ')}, or a field that "reply" lists`,
        ...suggestion,
      });
    }
  }
}
