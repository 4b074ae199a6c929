import type { ScriptToTrace } from '../observe/operation-scripts.js';
import type { ServiceModel } from '../observe/service-model.js';
import { canSendRace } from './reachable-states.js';

const PAY = { do: { pay: { order: { from: 'checkout.body.code' } } } };

/** `checkout` returns no code after `empty`. */
async function sendAfter(...names: string[]) {
  const traced: ScriptToTrace[] = [];
  async function trace(script: ScriptToTrace) {
    traced.push(script);
    return names.includes('empty') ? { requests: [], unsent: 'no code' } : { requests: [{}] };
  }
  const script = { preparing: names.map((name) => ({ do: name })), together: [{ do: 'add' }, PAY], reads: [] };
  return [await canSendRace({ trace } as unknown as ServiceModel, script), traced.length];
}

test('a state is left out if a request gets no argument in it', async () => {
  expect(await sendAfter('empty', 'checkout')).toEqual([false, 1]);
  expect(await sendAfter('add', 'checkout')).toEqual([true, 1]);
});

test('an argument from the first request of a state needs no trace', async () => {
  expect(await sendAfter('checkout', 'add')).toEqual([true, 0]);
});
