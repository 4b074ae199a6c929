import { DURATION_UNITS, parseDuration } from '../../hosts/node-api/duration.js';
import type { ClockSkew } from '../../hosts/node-api/machine-faults.js';
import { type Fault, FaultError } from './fault.js';
import { bindNodes, checkNodeName, randomNode } from './node-list.js';

/** Clock skew. It affects both the time that a node reads and when its timers fire. */
export const skew: Fault<{ nodes: string[]; skew: ClockSkew }> = {
  name: 'skew',
  says: 'gives a node\'s clock an offset ("by"), a rate error ("drift") or both; {node: n2, by: 200ms, drift: 0.01} sets it 200 ms ahead and makes it run 1% fast',
  schema: {
    title: 'skew',
    examples: ['{node: n2, by: 200ms}'],
    type: 'object',
    required: ['node'],
    additionalProperties: false,
    properties: {
      node: { title: 'node', description: 'The node whose clock is changed.', type: 'string' },
      by: {
        title: 'duration',
        description: 'Clock offset. A positive value sets the clock ahead, and a negative one sets it back.',
        type: 'string',
        pattern: '^-?\\d{1,9}(\\.\\d{1,9})?(ns|us|ms|s|m|h|d)$',
        examples: ['200ms', '-1s', '-365d'],
      },
      drift: {
        description: 'Clock rate error: 0.01 makes the clock run 1% fast, and -0.01 makes it run 1% slow.',
        type: 'number',
        minimum: -0.9,
        maximum: 9,
      },
    },
  },
  lasting: true,
  resolve(value, _siblings, targets) {
    const { node, by = '0ms', drift = 0 } = value as { node: string; by?: string; drift?: number };
    checkNodeName(node, ['skew', 'node'], targets);
    const ns = parseOffset(by);
    if (ns === 0 && drift === 0)
      throw new FaultError('this skew has no effect; set "by", "drift" or both to a nonzero value', ['skew']);
    return { nodes: [node], skew: { by: by.startsWith('-') ? -ns : ns, drift } };
  },
  bind: bindNodes,
  sample(targets, random) {
    const ms = Math.floor((random('by') - 0.5) * 1000);
    const drift = Math.floor((random('drift') - 0.5) * 200) / 1000;
    return { skew: { node: randomNode(targets, random), by: `${ms === 0 ? 1 : ms}ms`, drift } };
  },
  decide: () => undefined,
  actions: ({ nodes, skew }) => ({
    begin: nodes.map((node) => ({ do: 'clock', node, skew })),
    end: nodes.map((node) => ({ do: 'clock', node, skew: undefined })),
  }),
};

/** A simulated run begins in 2024, and Unix time must stay positive. */
const MAX_OFFSET_DAYS = 19_700;

/** Returns the size of an offset, in ns. It may be years, which no other duration can. */
function parseOffset(by: string): number {
  const [size, number, unit] = /([\d.]+)([a-z]+)/.exec(by)!;
  const rounded = Math.round(Number(number) * DURATION_UNITS[unit!]!);
  if (rounded > MAX_OFFSET_DAYS * DURATION_UNITS.d!)
    throw new FaultError(`${by} is too large; a clock can be off by at most ${MAX_OFFSET_DAYS}d`, ['skew', 'by']);
  const ns = Number.isSafeInteger(rounded) ? parseDuration(size) : rounded;
  if (ns === undefined) throw new FaultError(`${by} is not a whole number of nanoseconds`, ['skew', 'by']);
  return ns;
}
