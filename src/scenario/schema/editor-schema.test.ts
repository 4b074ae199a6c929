import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import { CHECKERS } from '../../../checkers/registry.js';
import { UPDATE_GOLDEN } from '../../../test/support/golden.js';
import { TEST_REGISTRIES } from '../../../test/support/scenario/registries.js';
import { SYSTEMS } from '../../banks/registry.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { FAULTS } from '../../system/faults/registry.js';
import { parseScenario } from '../parse.js';
import type { CompleteRegistries } from '../registries.js';
import { formatEditorSchema } from './editor-schema.js';

const FILE = join(PACKAGE_ROOT, 'specs/scenario.schema.json');
const rules = Object.values(CHECKERS).map((c) => [c.name, { options: c.options, rules: Object.keys(c.rules) }]);
const REAL: CompleteRegistries = { systems: SYSTEMS, faults: FAULTS, checkers: Object.fromEntries(rules) };

test('specs/scenario.schema.json is up to date (UPDATE_GOLDEN=1 rewrites it)', () => {
  const text = formatEditorSchema(REAL);
  if (UPDATE_GOLDEN) writeFileSync(FILE, text);
  expect(JSON.parse(readFileSync(FILE, 'utf8'))).toEqual(JSON.parse(text));
});

const validate = new Ajv({
  strict: true,
  strictRequired: false,
  allowUnionTypes: true,
  formats: { node: true, cluster: true },
}).compile(JSON.parse(formatEditorSchema(TEST_REGISTRIES)));

test('the editor schema accepts valid scenarios and rejects invalid ones', () => {
  const good = parseScenario(
    'scenario: x\nsystem: tiny-bank\nworkload: {clients: 2}\n',
    'a.yaml',
    TEST_REGISTRIES,
  ).source;
  const with_ = (more: object): boolean => validate({ ...(good as object), ...more });
  expect([
    validate(good),
    with_({ faults: [{ at: '5ms', partition: [['n1'], ['n2']], drop: true }] }),
    with_({ checks: ['order', { conservation: { slack: 1 } }], expect: { fail: ['order/fifo'] } }),
    with_({ nodes: { count: 2, n2: { run: { mutant: 'forgetful' } } }, config: { mode: 'quick' } }),
    with_({ steps: [{ client: 'c1', at: 'n1', do: { transfer: { to: 'n2', amount: 1 } } }, { wait: '2s' }] }),
    with_({ system: 'tiny-bnak' }),
    with_({ sede: 1 }),
    with_({ faults: [{ at: '5ms', partiton: [['n1'], ['n2']] }] }),
    with_({ faults: [{ at: '5ms', loss: 1, drop: true }] }),
    with_({ checks: ['ordre'] }),
    with_({ nodes: { run: { script: ['./node'] } } }),
    with_({ config: { mode: 'fast' } }),
    with_({ workload: { mix: { transfr: 1 } } }),
    with_({ steps: [{ client: 'c1', at: 'n1', do: { transfer: { to: 'n2' } } }] }),
  ]).toEqual([...Array(5).fill(true), ...Array(9).fill(false)]);
});

test('no map in the language allows unknown keys, except the bodies of a raw step', () => {
  const open: string[] = [];
  const walk = (part: unknown, path: string): void => {
    if (typeof part !== 'object' || part === null) return;
    const { type, additionalProperties, properties } = part as Record<string, unknown>;
    if (type === 'object' && properties !== undefined && additionalProperties !== false) open.push(path);
    for (const [key, below] of Object.entries(part)) walk(below, `${path}/${key}`);
  };
  walk(JSON.parse(formatEditorSchema(REAL)), '');
  expect(open).toEqual([
    expect.stringMatching(/^\/\$defs\/raw-\w+$/),
    expect.stringMatching(/^\/\$defs\/control-\w+$/),
  ]);
});

test('every checker and rule that a system names exists', () => {
  const known = (name: string): boolean => {
    const [checker, rule] = name.split('/') as [string, string | undefined];
    return CHECKERS[checker] !== undefined && (rule === undefined || CHECKERS[checker].rules[rule] !== undefined);
  };
  const named = Object.values(SYSTEMS).flatMap(({ spec, mutants }) => [
    ...spec.checks,
    ...Object.values(mutants).flatMap(({ kills }) => kills),
  ]);
  expect(named.filter((name) => !known(name))).toEqual([]);
});
