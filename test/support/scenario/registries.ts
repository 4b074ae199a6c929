import type { CompleteRegistries } from '../../../src/scenario/registries.js';
import type { ClientOperation } from '../../../src/system/clients/operation.js';
import { crash } from '../../../src/system/faults/crash.js';
import { delay } from '../../../src/system/faults/delay.js';
import { loss } from '../../../src/system/faults/loss.js';
import { partition } from '../../../src/system/faults/partition.js';
import { createRandomFault } from '../../../src/system/faults/random.js';
import { reorder } from '../../../src/system/faults/reorder.js';
import { skew } from '../../../src/system/faults/skew.js';
import { ConfigError, type System } from '../../../src/system/system.js';

/** Small, fixed registries, so that tests do not change when a system, fault or checker is added. */
export const TEST_REGISTRIES: CompleteRegistries = {
  checkers: {
    order: { rules: { fifo: {}, causal: {} } },
    conservation: {
      rules: { total: {} },
      options: { type: 'object', additionalProperties: false, properties: { slack: { type: 'integer' } } },
    },
  },
  systems: { 'tiny-bank': tinyBank(), 'other-bank': tinyBank() },
  faults: { delay, loss, partition, crash, reorder, skew, random: createRandomFault({ crash, delay, partition }) },
};

function tinyBank(): System<{ balance: number; mode: string }> {
  const operation = (schema: object): ClientOperation => ({
    says: 'does something',
    arguments: { type: 'object', additionalProperties: false, ...schema },
    draw: () => ({}),
    request: () => ({ type: 'x' }),
    outcome: () => undefined,
  });
  const message = { says: 'a message', from: 'any', to: 'any', body: {} } as const;
  return {
    name: 'tiny-bank',
    says: 'a bank for tests',
    spec: {
      name: 'tiny-bank',
      observation: 'chain',
      messages: { transfer: message, ASK: message, GRANT: message },
      events: { entered: { says: 'the node entered', fields: {} }, left: { says: 'the node left', fields: {} } },
      background: [],
      tolerates: { loss: false, duplication: false, reordering: false, crashes: false },
      checks: ['order', 'conservation'],
      roles: { holder: { gained: 'entered', lost: 'left' } },
    },
    configSchema: {
      type: 'object',
      additionalProperties: false,
      properties: { balance: { type: 'integer', minimum: 0 }, mode: { enum: ['quick', 'careful'] } },
    },
    configure({ balance = 10, mode = 'careful' }) {
      if (balance === 13) throw new ConfigError('13 brings bad luck', ['balance']);
      return { balance: balance as number, mode: mode as string };
    },
    accounts: ({ balance }, nodes) => Object.fromEntries(nodes.map((node) => [node, balance])),
    program: () => ({}),
    mutants: { forgetful: { program: () => ({}), bug: 'forgets', kills: ['order/fifo'] } },
    operations: {
      transfer: operation({
        required: ['to', 'amount'],
        properties: { to: { type: 'string', format: 'node' }, amount: { type: 'integer' } },
      }),
      balance: operation({ properties: {} }),
    },
  };
}
