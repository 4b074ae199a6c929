import type { SystemSpec } from '../../../history/header.js';
import { type GrammarSchema, recordSchema } from '../../../scenario/schema/definitions.js';
import type { SystemSection } from '../../../scenario/system-file/section.js';
import type { SystemFileSource } from '../../../scenario/system-file/source.js';
import { withServiceFaults } from '../../clusters/definition/sections.js';
import { FAULT_PARTNER, listWaiverParts } from '../model/trials.js';
import type { ServiceDocument } from './document.js';

const names = (description: string): GrammarSchema => ({ description, type: 'array', items: { type: 'string' } });

const COMPARE_SCHEMA: GrammarSchema = {
  description:
    'Whether conform compares the service with its own serial runs. By default it does if the file has no other safety check.',
  anyOf: [
    { type: 'boolean' },
    recordSchema(
      {
        ignore: names('The tables, columns, keys and streams that are not compared. `*` stands for any text.'),
        allow: names('The findings that are accepted, each as OPERATION + OPERATION or OPERATION + fault.'),
        repeatable: names(
          'The calls to a group without `state` that a fault may repeat, each as GROUP METHOD PATH. `*` stands for any text.',
        ),
        strict: {
          description:
            '`true` also fails a harmless second success, and the times and counts that a failed attempt leaves.',
          type: 'boolean',
          default: false,
        },
      },
      [],
    ),
  ],
};

export const compareSystemSection: SystemSection<ServiceDocument> = {
  name: 'compare',
  keys: [{ name: 'compare', schema: COMPARE_SCHEMA, after: 'requests' }],
  expand: (_source, document) => (document.compare ? withServiceFaults(document) : document),
  compile: ({ source, document, operations }) => ({ spec: compileCompare(source, document, Object.keys(operations)) }),
};

/** A wildcard may stand for several parts. */
const CALL_PATTERN = /^\S+ [A-Z]+ \/\S*$|\*/;

/** A waiver for an operation that no longer exists is left to the report, like any other that matches nothing. */
function compileCompare(
  source: SystemFileSource,
  { compare, members }: ServiceDocument,
  [example]: readonly string[],
): Pick<SystemSpec, 'compare'> {
  if (compare === undefined) return {};
  if (compare === false) return { compare };
  if (members === undefined)
    source.report({
      path: ['compare'],
      key: true,
      message: 'compare needs a service',
      expected: 'a section "members"',
    });
  const settings = compare === true ? {} : compare;
  for (const [i, waiver] of (settings.allow ?? []).entries())
    if (listWaiverParts(waiver).filter(Boolean).length !== 2)
      source.report({
        path: ['compare', 'allow', i],
        message: `"${waiver}" is not the name of a finding`,
        expected: `${example} + ${example}, or ${example} + ${FAULT_PARTNER}`,
      });
  for (const [i, call] of (settings.repeatable ?? []).entries())
    if (!CALL_PATTERN.test(call))
      source.report({
        path: ['compare', 'repeatable', i],
        message: `"${call}" is not the name of a call`,
        expected: 'a group, a method and a path, as in "mail POST /send"',
      });
  return { compare: settings };
}
