import type { Command } from 'commander';
import { OBLIGATION_KINDS } from '../../../checkers/base/obligation.js';
import { CHECKERS } from '../../../checkers/registry.js';
import { SYSTEMS } from '../../../src/banks/registry.js';
import { createFullProgram } from '../../../src/cli/program.js';
import { editorSchema } from '../../../src/scenario/schema/scenario.js';
import { systemEditorSchema } from '../../../src/scenario/system-file/schema.js';
import { FAULTS } from '../../../src/system/faults/registry.js';
import { DECLARATIONS, under } from './declarations.js';

/** The keys under these belong to one built-in system. */
const SYSTEM_SPECIFIC = under('scenario', 'config workload.mix steps.do steps.together.do').split(' ');
/** The keywords whose subschemas add nothing to a key's path. */
const SAME_PATH_KEYWORDS = ['items', 'prefixItems', 'additionalItems', 'anyOf', 'oneOf', 'allOf', 'then', 'else'];

function listKeys(file: string, root: object): string[] {
  function visit(node: unknown, path: string, refs: readonly string[]): string[] {
    if (typeof node !== 'object' || SYSTEM_SPECIFIC.includes(path)) return [];
    if (Array.isArray(node)) return node.flatMap((one) => visit(one, path, refs));
    const { $ref, properties = {}, patternProperties = {}, additionalProperties, ...keywords } = Object(node);
    const target = $ref && !refs.includes($ref) && Object(root).$defs[$ref.replace('#/$defs/', '')];
    return [
      ...Object.keys(properties).flatMap((key) => [
        `${path}.${key}`,
        ...visit(properties[key], `${path}.${key}`, refs),
      ]),
      ...visit([additionalProperties, Object.values(patternProperties)], `${path}.NAME`, refs),
      ...SAME_PATH_KEYWORDS.flatMap((keyword) => visit(keywords[keyword], path, refs)),
      ...visit(target, path, [...refs, $ref]),
    ];
  }
  return visit(root, file, []);
}

function listFlags(command: Command): string[] {
  const own = command.options.map(({ long, short }) => `${command.name()}.${long ?? short}`);
  return [...own, ...command.commands.flatMap(listFlags)];
}

const TABLE = 'test/contracts/verdicts/declarations.ts';

test('every key and flag declares its obligations, or that it is a plain setting', async () => {
  const registries = { systems: SYSTEMS, faults: FAULTS, checkers: CHECKERS };
  const existing = new Set([
    ...listKeys('scenario', editorSchema(registries)),
    ...listKeys('system', systemEditorSchema(registries)),
    ...listFlags(await createFullProgram()),
  ]);
  const declared = DECLARATIONS.flatMap(([parents, , keys]) => under(parents, keys).split(' '));
  const problems = [
    ...[...existing]
      .filter((key) => !declared.includes(key))
      .map(
        (key) =>
          `Add ${key} to ${TABLE}. If it asks for something, create an obligation that stays open without it, and name its kind. Otherwise declare it a setting.`,
      ),
    ...declared.filter((key) => !existing.has(key)).map((key) => `Remove ${key} from ${TABLE}: it does not exist.`),
    ...declared.filter((key, i) => declared.indexOf(key) < i).map((key) => `Declare ${key} only once in ${TABLE}.`),
  ];
  expect(problems).toEqual([]);
});

test('some key or flag asks for each kind of obligation', () => {
  const declared = DECLARATIONS.flatMap(([, meaning]) => meaning);
  expect(OBLIGATION_KINDS.filter((kind) => !declared.includes(kind))).toEqual([]);
});
