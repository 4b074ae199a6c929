import { keyedRandom, randomSequence } from '../node-api/random.js';
import type { FaultStartContext } from './fault.js';
import { FAULTS } from './registry.js';

const targets = {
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

const withMembers = { ...targets, hasMembers: true };

test('every fault accepts its own random samples', () => {
  const random = randomSequence(keyedRandom(1, 'test', ''));
  for (const fault of Object.values(FAULTS)) {
    for (let n = 0; fault.sample !== undefined && n < 100; n++) {
      const { [fault.name]: value, ...siblings } = fault.sample(targets, random);
      expect(() => fault.breaks(fault.resolve(value, siblings, withMembers))).not.toThrow();
    }
  }
});

test('faults name the hosts that do not support them', () => {
  const hosts = Object.values(FAULTS).flatMap((fault) => {
    if (fault.sample === undefined) return [];
    const { [fault.name]: value, ...siblings } = fault.sample(targets, () => 0.3);
    const where = Object.keys(fault.unsupported?.(fault.resolve(value, siblings, withMembers)) ?? {});
    return where.length === 0 ? [] : [`${fault.name}: ${where.join(', ')}`];
  });
  expect(hosts.sort()).toEqual([
    'bit-flip: nats',
    'broker: sim, server',
    'disk-full: nats',
    'failed-sync: nats',
    'reset-connections: nats',
    'skew: nats',
    'slow-sync: nats',
    'torn-write: nats',
  ]);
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
    expect(random.breaks(options)).toEqual({ crashes: true, loss: true });
    expect(random.unsupported!(options)).toEqual({});
    const skewed = random.resolve({ ...given, of: { skew: 1, broker: 1 } }, {}, targets);
    expect(Object.keys(random.unsupported!(skewed)).sort()).toEqual(['nats', 'server', 'sim']);
  });
});
