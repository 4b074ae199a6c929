import type { Conditions } from '../../history/fault-classes.js';
import { conditionsOfFault, FAULT_KINDS } from '../../history/fault-kinds.js';
import { parseDuration } from '../../hosts/node-api/duration.js';
import { integerIn } from '../../hosts/node-api/random.js';
import { type Fault, FaultError, type FaultTargets, type UnsupportedHosts } from '../../system/faults/fault.js';
import { findGeneratorRefusals, resolveFaultEntry } from '../../system/faults/host-support.js';
import { lessThanAThird } from '../../system/faults/partition-shapes.js';

interface NemesisOptions {
  /** The name of the fault to inject. */
  of: string;
  /** The mean time between two changes, in ns. */
  interval: number;
  breaks: Partial<Conditions>;
  impossible: UnsupportedHosts;
}

type Random = (purpose: string) => number;

const DEFAULT_INTERVAL = '10s';
const MIN_INTERVAL_NS = 1e6;

/** Builds the `nemesis` fault, which begins and ends one kind of fault in turn, as the nemeses of Jepsen do. */
export function createNemesisFault(registry: Readonly<Record<string, Fault>>): Fault<NemesisOptions> {
  return {
    name: 'nemesis',
    says:
      'injects and heals one kind of fault in turn, as in {nemesis: partition, interval: 10s}. The first fault begins ' +
      'at once, and each later change follows after a random time of up to twice the interval. A partition drops ' +
      'messages, and separates one node, less than a third, two halves, or overlapping majorities. A crash, pause or power loss ' +
      'hits one node, a minority, a majority or all nodes',
    get schema() {
      return {
        title: 'kind of fault',
        enum: Object.values(registry).flatMap(({ name, sample }) => (sample === undefined ? [] : name)),
      };
    },
    siblings: {
      interval: {
        description: 'The mean time between two changes of a nemesis.',
        type: 'string',
        default: DEFAULT_INTERVAL,
      },
    },
    lasting: true,
    resolve(value, siblings, targets) {
      const interval = parseDuration(siblings.interval ?? DEFAULT_INTERVAL);
      if (interval === undefined || interval < MIN_INTERVAL_NS)
        throw new FaultError('expected a duration of at least 1ms, such as 10s', ['interval']);
      const fault = registry[value as string]!;
      if (fault.name === 'partition' && targets.nodes.length < 2)
        throw new FaultError('a partition needs at least 2 nodes', ['nemesis']);
      // All instances break the same guarantees, so any will do.
      const options = resolveFaultEntry(
        fault,
        sampleEntry(fault, targets, () => 0.5),
        targets,
      );
      return {
        of: fault.name,
        interval,
        breaks: conditionsOfFault(fault.name, options),
        impossible: findGeneratorRefusals(fault, options, targets),
      };
    },
    decide: () => undefined,
    generator: {
      interval: ({ interval }, random, previous) =>
        previous === undefined ? 0 : previous.lasts + sampleGap(interval, random('gap')),
      next({ of, interval }, targets, random) {
        const entry = sampleEntry(registry[of]!, targets, random);
        const options = resolveFaultEntry(registry[of]!, entry, targets);
        return { entry, fault: of, options, lasts: sampleGap(interval, random('for')) };
      },
    },
    unsupported: ({ impossible }) => impossible,
  };
}

function sampleGap(mean: number, sample: number): number {
  return integerIn(sample, 1, 2 * mean);
}

function sampleEntry(fault: Fault, targets: FaultTargets, random: Random): Record<string, unknown> {
  const nodes = targets.nodes
    .map((node) => ({ node, rank: random(`rank ${node}`) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ node }) => node);
  if (fault.name === 'partition') return { partition: samplePartition(nodes, random), drop: true };
  if (FAULT_KINDS[fault.name].stops === undefined) return fault.sample!(targets, random);
  const majority = Math.floor(nodes.length / 2) + 1;
  const counts = [1, Math.max(1, nodes.length - majority), majority, nodes.length];
  return { [fault.name]: nodes.slice(0, pick(counts, random('count'))) };
}

/** `nodes` is in random order. Groups are spelled out, so that the recorded entry reproduces the same cut. */
function samplePartition(nodes: readonly string[], random: Random): unknown {
  const sizes = [1, lessThanAThird(nodes.length), Math.floor(nodes.length / 2)];
  const splits = sizes.map((size) => [nodes.slice(0, size), nodes.slice(size)]);
  // With fewer than 4 nodes, a ring has every channel.
  return pick<unknown>([...splits, ...(nodes.length < 4 ? [] : [{ majorities: nodes }])], random('shape'));
}

function pick<T>(choices: readonly T[], sample: number): T {
  return choices[integerIn(sample, 0, choices.length - 1)]!;
}
