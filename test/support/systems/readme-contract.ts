import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import type { System } from '../../../src/system/system.js';

/** Reads specs/<system>/README.md. */
export function readSystemReadme(system: string): string {
  return readFileSync(join(PACKAGE_ROOT, 'specs', system, 'README.md'), 'utf8');
}

/** Defines the tests for a system's README: its examples must match spec.json, and it must cover all of spec.json. */
export function testSystemReadme({ name, spec }: Pick<System, 'name' | 'spec'>): void {
  const readme = readSystemReadme(name);
  const ajv = new Ajv({ strict: false });
  const examples: Example[] = [...readme.matchAll(/^```json\n(.*?)^```/gms)]
    .flatMap(([, block]) => block!.split(/\n(?=\{)/))
    .map((text) => JSON.parse(text) as Example);

  test.each(examples.map((example) => [example.type ?? example.kind, example]))(
    'the example of %s matches its schema',
    (_name, example) => {
      const { type, kind } = example as Example;
      const schema = type === undefined ? spec.events[kind!]!.fields : spec.messages[type]!.body;
      const validate = ajv.compile(schema);
      validate(example);
      expect(validate.errors).toBeNull();
    },
  );

  test('every message and event has an example, except those that all systems share', () => {
    const named = new Set(examples.flatMap(({ type, kind }) => type ?? kind));
    const missing = [...Object.keys(spec.messages), ...Object.keys(spec.events)].filter((name) => !named.has(name));
    expect(missing).toEqual(spec.open ? [] : ['dump', 'dump_ok', 'outcome', 'outcome_ok']);
  });

  test('every checker in spec.json is explained', () => {
    const explained = [...readme.matchAll(/^\| `([a-z-]+)` \| (?:<span|[a-z])/gm)].map((row) => row[1]!);
    expect(spec.checks.filter((name) => !explained.includes(name))).toEqual([]);
  });
}

interface Example {
  type?: string;
  kind?: string;
}
