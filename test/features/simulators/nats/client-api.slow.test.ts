/**
 * Lists the public API of each real client. A stand-in must have each member, or refuse it by name. It must support each option,
 * or refuse it by name. testdata/refused-*.txt record what is refused, so that a change of a client or of a stand-in is reviewed.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LinkLimitError } from '../../../../src/hosts/sim/not-simulable-error.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { PYTHON, testWithLanguages } from '../../../support/examples/languages.js';
import { useNodePrograms } from '../../../support/examples/node-programs.js';
import { usePythonPrograms } from '../../../support/examples/python-programs.js';
import { expectGolden } from '../../../support/golden.js';

const TESTDATA = join(PACKAGE_ROOT, 'test/features/simulators/nats/testdata');

/** `print` simulates a node that prints "has" if the stand-in has `name`. Returns whether it was refused instead. */
function isRefused(name: string, print: () => string[]): boolean {
  try {
    expect([name, ...print()]).toEqual([name, 'has']);
    return false;
  } catch (error) {
    if (!(error instanceof LinkLimitError)) throw error;
    expect(error.reason).toContain(name);
    return true;
  }
}

const REFUSED_BY_NATS_3 = new Set(readFileSync(join(TESTDATA, 'refused-nats-3.txt'), 'utf8').split(/\s+/));

const formatRefused = (owner: string, names: string[]) => `${owner}: ${names.sort().join(' ')}`.trimEnd();

describe.each([
  ['nats', 'nats/lib/nats-base-client/core.d.ts', 'Sub', 'nats-2'],
  ['@nats-io/transport-node', '@nats-io/nats-core/lib/core.d.ts', 'Subscription', 'nats-3'],
])('%s', (client, declarations, subscriptionType, golden) => {
  const { printed } = useNodePrograms();
  const source = readFileSync(join(PACKAGE_ROOT, 'node_modules', declarations), 'utf8');

  /** Returns the name and the type of each member of an interface, and of those in this file that it extends. */
  function listMembers(type: string): [string, string][] {
    const [, base, body = ''] =
      new RegExp(`^export interface ${type}\\b(?:<T>)?(?: extends (\\w+))?.*\\n([^]*?)^}`, 'm').exec(source) ?? [];
    const own = Array.from(body.matchAll(/^ {4}(\w+)\??:? ?(.*)/gm), ([, name, rest]): [string, string] => [
      name!,
      rest!,
    ]);
    return base === undefined ? own : [...own, ...listMembers(base)];
  }

  /** Returns the source of a value of this type that is not the default. */
  function sampleOf(type: string): string {
    if (/^boolean/.test(type)) return 'true';
    if (/^number/.test(type)) return '60000';
    if (/^string/.test(type)) return "'name'";
    return /^MsgHdrs/.test(type) ? 'headers()' : /^Tls/.test(type) ? '{}' : '() => ({})';
  }

  const checkMember = (object: string) => (name: string) =>
    `${object}.${name}; if (!('${name}' in ${object})) log('lacks ${name}');`;
  const checkOption = (call: string) => (name: string, type: string) =>
    `${call.replace('OPTION', `${name}: LOGIN.${name} ?? (${sampleOf(type)})`)};`;

  test('has or refuses every member and option', () => {
    const probes = {
      NatsConnection: checkMember('nc'),
      [subscriptionType]: checkMember('subscription'),
      Msg: checkMember('message'),
      ConnectionOptions: checkOption('await connect({ ...LOGIN, OPTION })'),
      SubOpts: checkOption('nc.subscribe(IN, { OPTION })'),
      PublishOptions: checkOption("nc.publish(process.env.TOUCHSTONE_EVENTS, '{}', { OPTION })"),
    };
    const run = (probe: string) =>
      printed(`
        import { connect, headers } from '${client}';
        const nc = await connect(LOGIN);
        const subscription = nc.subscribe(IN);
        const { value: message } = await subscription[Symbol.asyncIterator]().next();
        ${probe} log('has');
        process.exit();`);
    const record = readFileSync(join(TESTDATA, `refused-${golden}.txt`), 'utf8');
    for (const [type, probe] of Object.entries(probes)) {
      const statements = new Map(listMembers(type).map(([name, memberType]) => [name, probe(name, memberType)]));
      expect(statements.size).toBeGreaterThan(1);
      const refused: string[] = new RegExp(`^${type}:(.*)`, 'm').exec(record)![1]!.match(/\w+/g) ?? [];
      expect([...statements.keys()]).toEqual(expect.arrayContaining(refused));
      // A refusal ends the process, so each needs a run of its own. The clients share their stand-in, and so most refusals.
      for (const name of refused.filter((one) => golden === 'nats-3' || !REFUSED_BY_NATS_3.has(one)))
        expect(isRefused(name, () => run(statements.get(name)!))).toBe(true);
      const supported = [...statements].filter(([name]) => !refused.includes(name));
      expect(run(supported.map(([, statement]) => statement).join('\n'))).toEqual(['has']);
    }
  });
});

describe('nats-py', () => {
  const { printed } = usePythonPrograms();
  const script = readFileSync(join(TESTDATA, 'list-api.py'), 'utf8');
  type Api = Record<'members' | 'parameters', Record<string, string[]>>;

  testWithLanguages('python')('has or refuses every member and option', async () => {
    const real: Api = JSON.parse(execFileSync(PYTHON, ['-c', `${script}\nprint_api()`], { encoding: 'utf8' }));
    const standIn: Api = JSON.parse(printed(`${script}\nprint_api()\nserve()`)[0]!);
    const run = (statement: string) => () => printed(`${script}\n${statement}\nprint('has')\nserve()`);
    const lines = Object.entries(real.members).map(([owner, names]) => {
      // A member that only the stand-in has would let a node pass that fails on a broker.
      if (!owner.startsWith('nats')) expect(names).toEqual(expect.arrayContaining(standIn.members[owner]!));
      const missing = names.filter((name) => !standIn.members[owner]!.includes(name));
      // A refusal ends the process, so one name stands for the rest.
      for (const name of missing.slice(0, 1)) expect(isRefused(name, run(`OWNERS['${owner}'].${name}`))).toBe(true);
      return formatRefused(owner, missing);
    });

    const { 'Client.connect': connect, ...methods } = standIn.parameters;
    for (const [method, names] of Object.entries(methods))
      expect([method, ...names]).toEqual([method, ...real.parameters[method]!]);
    const options = real.parameters['Client.connect']!;
    expect(options.slice(0, connect!.length)).toEqual(connect);
    const refused = options
      .slice(connect!.length)
      .filter((name) => isRefused(name, run(`asyncio.run(nats.connect(**{'${name}': sample('${name}'), **LOGIN}))`)));
    expectGolden(
      join(TESTDATA, 'refused-nats-py.txt'),
      `${[...lines, formatRefused('connect', refused)].join('\n')}\n`,
    );
  });
});
