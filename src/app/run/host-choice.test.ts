import { SYSTEMS } from '../../banks/registry.js';
import type { Scenario } from '../../scenario/scenario.js';
import { FAULTS } from '../../system/faults/registry.js';
import { chooseHost, describeHostChoice, hostChoiceFlags } from './host-choice.js';

type Given = Pick<Scenario, 'definition' | 'file' | 'host' | 'nodes' | 'faults'>;
const any: Given = {
  file: 'x.yaml',
  definition: SYSTEMS.bank!,
  host: 'any',
  nodes: [{ id: 'n1', run: { reference: true } }],
  faults: [],
};
const scenario = (change: object): Given => ({ ...any, ...change });
const withFault = (fault: string, value: unknown) => {
  const cluster = { nodes: ['n1'], clients: [] };
  return scenario({
    faults: [{ number: 1, fault, options: FAULTS[fault]!.resolve(value, {}, cluster), trigger: { at: 0 } }],
  });
};
const external = scenario({ nodes: [{ id: 'n1', run: { command: ['./node'] } }] });

test.each([
  ['uses the embedded broker by default', any, {}, {}, { kind: 'nats', broker: 'embedded' }],
  ['uses TOUCHSTONE_NATS_URL', any, {}, { TOUCHSTONE_NATS_URL: 'nats://h:1' }, { kind: 'nats', broker: 'nats://h:1' }],
  ['ignores an empty TOUCHSTONE_NATS_URL', any, {}, { TOUCHSTONE_NATS_URL: '' }, { kind: 'nats', broker: 'embedded' }],
  [
    'prefers --nats to the environment',
    any,
    { nats: 'server' },
    { TOUCHSTONE_NATS_URL: 'nats://h:1' },
    { kind: 'nats', broker: 'server' },
  ],
  ['prefers --sim to the environment', any, { sim: true }, { TOUCHSTONE_NATS_URL: 'nonsense' }, { kind: 'sim' }],
  ['simulates a scenario with host: sim', scenario({ host: 'sim' }), {}, {}, { kind: 'sim' }],
  ['runs an external node on a broker', external, { nats: 'embedded' }, {}, { kind: 'nats', broker: 'embedded' }],
] as const)('%s', (_, given, options, env, host) => expect(chooseHost(given, options, env)).toEqual(host));

test.each([
  ['--sim with --nats', any, { sim: true, nats: 'server' }, {}, '--sim cannot be combined with --nats'],
  ['a misspelled broker', any, { nats: 'embeded' }, {}, 'invalid broker "embeded" in --nats. Did you mean embedded?'],
  ['a URL with another scheme', any, { nats: 'http://h' }, {}, 'a URL such as nats://127.0.0.1:4222'],
  [
    'an invalid TOUCHSTONE_NATS_URL',
    any,
    {},
    { TOUCHSTONE_NATS_URL: 'h:1' },
    'invalid broker "h:1" in TOUCHSTONE_NATS_URL',
  ],
  ['--nats for host: sim', scenario({ host: 'sim' }), { nats: 'server' }, {}, 'x.yaml sets host: sim'],
  ['--sim for host: nats', scenario({ host: 'nats' }), { sim: true }, {}, 'x.yaml sets host: nats'],
  [
    'a simulation-only fault on a broker',
    withFault('skew', { node: 'n1', by: '5ms' }),
    {},
    {},
    "x.yaml: fault 1 (skew) is not supported in real time: all processes on a machine share one clock, so a single node's clock cannot be changed. Run the scenario with --sim.",
  ],
  [
    'a broker restart in simulation',
    withFault('broker', 'restart'),
    { sim: true },
    {},
    'x.yaml: fault 1 (broker) is not supported in simulation: the simulator has no broker. Run the scenario on a broker.',
  ],
  [
    'a restart of an external broker',
    withFault('broker', 'restart'),
    {},
    { TOUCHSTONE_NATS_URL: 'nats://h:1' },
    'x.yaml: fault 1 (broker) is not supported on this broker: Touchstone can only restart its embedded broker',
  ],
  [
    'a random fault that includes a simulation-only one',
    withFault('random', { every: '5ms', of: { delay: 1, skew: 1 }, for: '5ms' }),
    { nats: 'server' },
    {},
    'x.yaml: fault 1 (random) is not supported in real time',
  ],
] as const)('rejects %s', (_, given, options, env, message) =>
  expect(() => chooseHost(given, options, env)).toThrow(message),
);

test('describes a host and formats its flags without the password', () => {
  const hosts = [
    { kind: 'sim' },
    ...['embedded', 'server', 'nats://u:secret@h:1'].map((broker) => ({ kind: 'nats', broker })),
  ];
  expect(hosts.map((host) => describeHostChoice(host as { kind: 'sim' }))).toEqual([
    'in simulation',
    'on the embedded broker',
    'on nats-server',
    'on nats://h:1',
  ]);
  expect(hosts.map((host) => hostChoiceFlags(host as { kind: 'sim' }))).toEqual([
    ['--sim'],
    [],
    ['--nats', 'server'],
    ['--nats', 'nats://h:1'],
  ]);
});
