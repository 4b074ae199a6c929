import { conditionsOfFault, FAULT_KINDS } from '../../history/fault-kinds.js';
import { traitsOf } from '../../history/traits.js';
import { keyedRandom, randomSequence } from '../../hosts/node-api/random.js';
import type { FaultStartContext, FaultTargets } from './fault.js';
import { findUnsupportedHosts, resolveFaultEntry } from './host-support.js';
import { FAULTS } from './registry.js';

const targets: FaultTargets = {
  nodes: ['n1', 'n2', 'n3', 'n4'],
  clients: ['c1'],
  roles: ['holder'],
  outside: { faults: ['db-crash'], proxies: ['db'] },
};
const context: FaultStartContext = {
  candidatesOf: () => ['n1', 'n2', 'n3'],
  resolveNode: (name) => (name === 'holder' ? 'n3' : name),
  random: () => 0,
};
const actionsOf = (name: string, value: unknown, siblings = {}) => {
  const fault = FAULTS[name]!;
  return fault.actions!(fault.bind?.(fault.resolve(value, siblings, targets), context) ?? {});
};

test.each<[string, unknown, object, object[], object[]]>([
  [
    'crash',
    ['n1', 'holder', 'n3'],
    {},
    [
      { do: 'kill', node: 'n1' },
      { do: 'kill', node: 'n3' },
    ],
    [
      { do: 'start', node: 'n1' },
      { do: 'start', node: 'n3' },
    ],
  ],
  ['pause', 'holder', {}, [{ do: 'pause', node: 'n3' }], [{ do: 'resume', node: 'n3' }]],
  ['broker', 'restart', {}, [{ do: 'cut' }], []],
  [
    'skew',
    { node: 'n2', by: '-1.5ms', drift: 0.1 },
    {},
    [{ do: 'clock', node: 'n2', skew: { by: -1.5e6, drift: 0.1 } }],
    [{ do: 'clock', node: 'n2' }],
  ],
  [
    'slow-sync',
    'n2',
    { by: '5ms' },
    [{ do: 'disk', node: 'n2', faults: { slow: { constant: 5e6 } } }],
    [{ do: 'disk', node: 'n2', faults: {} }],
  ],
  [
    'failed-sync',
    'n2',
    {},
    [{ do: 'disk', node: 'n2', faults: { fail: 1 } }],
    [{ do: 'disk', node: 'n2', faults: { fail: 0 } }],
  ],
  [
    'torn-write',
    'n2',
    {},
    [{ do: 'disk', node: 'n2', faults: { tear: 1 } }],
    [{ do: 'disk', node: 'n2', faults: { tear: 0.5 } }],
  ],
  [
    'bit-flip',
    'n2',
    { bits: 3 },
    [{ do: 'disk', node: 'n2', faults: { flip: 3 } }],
    [{ do: 'disk', node: 'n2', faults: { flip: 0 } }],
  ],
])('%s has the expected actions when it begins and ends', (name, value, siblings, begin, end) => {
  expect(actionsOf(name, value, siblings)).toEqual({ begin, end });
});

const withMembers = { ...targets, traits: traitsOf({ members: { count: 3, others: [] } }) };

test('every fault accepts its own random samples', () => {
  const random = randomSequence(keyedRandom(1, 'test', ''));
  // An action and a failover need a name, so they can only be listed.
  for (const fault of Object.values(FAULTS).filter(({ name }) => name !== 'action' && name !== 'failover')) {
    for (let n = 0; fault.sample !== undefined && n < 100; n++) {
      const { [fault.name]: value, ...siblings } = fault.sample(targets, random);
      expect(() => conditionsOfFault(fault.name, fault.resolve(value, siblings, withMembers))).not.toThrow();
    }
  }
});

test.each([
  ['crash', targets, []],
  ['broker', targets, ['sim', 'server']],
  ['skew', withMembers, ['nats']],
  ['torn-write', targets, ['nats']],
  ['power-loss', targets, ['nats']],
  ['power-loss', withMembers, []],
  ['reset-connections', withMembers, ['nats']],
])('%s names the hosts that do not support it', (name, system, hosts) => {
  const fault = FAULTS[name]!;
  const options = resolveFaultEntry(
    fault,
    fault.sample!(system, () => 0.3),
    system,
  );
  expect(Object.keys(findUnsupportedHosts(fault, options, system))).toEqual(hosts);
});

test('a fault that no host has for nodes is rejected, also inside a generator', () => {
  const message = 'reset-connections is not supported on nodes: only members have connections';
  expect(() => resolveFaultEntry(FAULTS['reset-connections']!, { 'reset-connections': 'n1' }, targets)).toThrow(
    message,
  );
  expect(() => resolveFaultEntry(FAULTS.nemesis!, { nemesis: 'reset-connections' }, targets)).toThrow(message);
});

test('every fault is registered under its name, and its row has what its target needs', () => {
  for (const [kind, { target, diskEvent, memberMiss, hosts, search }] of Object.entries(FAULT_KINDS)) {
    expect(FAULTS[kind]!.name).toBe(kind);
    expect([kind, diskEvent !== undefined]).toEqual([kind, target === 'disk']);
    if (target === 'machine') expect([kind, memberMiss]).toEqual([kind, expect.any(String)]);
    for (const host of search?.hosts ?? []) expect([kind, host, hosts[host]]).toEqual([kind, host, 'yes']);
  }
});

describe('random faults', () => {
  const random = FAULTS.random!;
  const given = { rate: '4/s', of: { crash: 1, loss: 3, skew: 0 }, for: { uniform: ['10ms', '20ms'] } };
  const options = random.resolve(given, {}, targets);
  const randomFor = (n: number) => (purpose: string) => keyedRandom(7, purpose, '')(n);
  const generated = Array.from({ length: 2000 }, (_, n) => random.generator!.next(options, targets, randomFor(n)));

  test('follow the configured rate and duration', () => {
    const intervals = generated.map((_, n) => random.generator!.interval(options, randomFor(n)));
    const mean = intervals.reduce((sum, wait) => sum + wait, 0) / intervals.length;
    expect(Math.abs(mean - 250e6)).toBeLessThan(15e6);
    expect(generated.every(({ lasts }) => lasts >= 10e6 && lasts < 20e6)).toBe(true);
  });

  test('are chosen by weight', () => {
    const crashes = generated.filter(({ fault }) => fault === 'crash').length;
    expect(Math.abs(crashes - 500)).toBeLessThan(60);
    expect(generated.filter(({ fault }) => fault === 'loss').length).toBe(2000 - crashes);
    expect(generated.find(({ fault }) => fault === 'loss')!.entry).toEqual({ loss: 0.3 });
  });

  test('combine the broken guarantees and unsupported hosts of all faults with a positive weight', () => {
    expect(conditionsOfFault(random.name, options)).toEqual({ crashes: true, loss: true });
    expect(random.unsupported!(options)).toEqual({});
    const skewed = random.resolve({ ...given, of: { skew: 1, broker: 1 } }, {}, targets);
    expect(Object.keys(random.unsupported!(skewed)).sort()).toEqual(['nats', 'server', 'sim']);
  });
});
