/**
 * Workloads under the faults that a system tolerates. They run on both hosts, so a suite in real time has faults too. The search
 * tries many more combinations and fits them to the nodes' timers, but only in the simulator.
 */

import type { Edge, EdgeBasis, Fields } from './basis.js';
import { describeLoad } from './unusual-loads.js';

/** How long one fault lasts, in ms. It outlasts the usual timeouts of nodes, but in real time not the 5 s of a client. */
const TURN_MS = { real: 3000, simulated: 6000 };
/** The time before, between and after the faults, as a share of a turn. */
const GAP_SHARE = 0.2;
/** More would make some checks too hard, such as those of a ledger that returns only balances. */
const OPERATIONS_PER_TURN = 30;
const MAX_IN_DOUBT = 8;

interface FaultPlan {
  name: string;
  title: string;
  comment: string;
  /** The faults of each turn. Without any, the plan does not suit the system. */
  turns: Fields[][];
}

function listFaultPlans({ system, nodes }: EdgeBasis, turnMs: number): FaultPlan[] {
  const { loss, duplication, reordering, crashes } = system.spec.tolerates;
  const [first, second] = nodes;
  /** The first node often leads, and the last one seldom does. */
  const ends = [...new Set([first, nodes.at(-1)!])];
  const hasPeers = nodes.length > 1;
  const links = nodes.flatMap((from) => nodes.flatMap((to) => (from === to ? [] : { from, to })));
  const onEachLink = (fault: Fields) => links.map((only) => ({ ...fault, only }));
  const unreliable = [
    ...(loss ? onEachLink({ loss: 0.2 }) : []),
    ...(duplication ? onEachLink({ duplicate: 0.3 }) : []),
    // A message is overtaken only if it waits for longer than the clients do between their requests.
    ...(reordering ? onEachLink({ reorder: 0.5, by: { uniform: ['0ms', `${turnMs / 6}ms`] } }) : []),
  ];
  const slowLink = (from: string, to: string) => [{ delay: `${turnMs / 3}ms`, only: { from, to } }];
  return [
    {
      name: 'partitions',
      title: 'a node is cut off',
      comment: 'Clients reach both sides of each partition.',
      turns: hasPeers ? ends.map((isolate) => [{ partition: { isolate }, drop: loss === true }]) : [],
    },
    {
      name: 'pauses',
      title: 'a node pauses',
      comment: 'It resumes without knowing that time has passed.',
      turns: [[{ pause: first }]],
    },
    {
      name: 'slow-links',
      title: 'one link is slow',
      comment: 'Messages that take other links overtake those on it.',
      turns: hasPeers ? [slowLink(first, nodes.at(-1)!), slowLink(second, first)] : [],
    },
    {
      name: 'unreliable-links',
      title: 'unreliable links',
      comment: 'Messages between nodes are lost, repeated or reordered, as far as the system tolerates that.',
      turns: unreliable.length > 0 ? [unreliable] : [],
    },
    {
      name: 'crashes',
      title: 'nodes crash and restart',
      comment: 'One node is down while the others go on, and then all are.',
      turns: crashes ? [[{ crash: first }], ...(hasPeers ? [[{ crash: nodes, for: '100ms' }]] : [])] : [],
    },
  ];
}

/** A bank has written scenarios with faults. */
export function injectToleratedFaults(basis: EdgeBasis): Edge[] {
  const { system, nodes, isSimulated } = basis;
  if (system.specifications !== undefined || system.inheritsScenariosOf !== undefined) return [];
  const turnMs = TURN_MS[isSimulated ? 'simulated' : 'real'];
  const gapMs = GAP_SHARE * turnMs;
  // A client that waits for a reply sends nothing else, so each node has two.
  const clients = Math.max(3, 2 * nodes.length);
  const meanThinkMs = Math.round((clients * (turnMs + gapMs)) / OPERATIONS_PER_TURN);
  return listFaultPlans(basis, turnMs).flatMap(({ turns, ...edge }) => {
    if (turns.length === 0) return [];
    const faults = turns.flatMap((turn, i) =>
      turn.map((fault) => ({ at: `${gapMs + i * (turnMs + gapMs)}ms`, for: `${turnMs}ms`, ...fault })),
    );
    const workload = {
      clients,
      duration: `${gapMs + turns.length * (turnMs + gapMs)}ms`,
      think: { uniform: ['0ms', `${2 * meanThinkMs}ms`] },
      calm: 'all',
      ...(system.spec.totals !== undefined && { maxInDoubt: MAX_IN_DOUBT }),
    };
    const losesRequests = faults.some((fault) => 'crash' in fault || 'loss' in fault || Object(fault).drop);
    const load = describeLoad(basis, workload, { balance: 30, losesRequests });
    return { ...edge, requirements: [], keys: { ...load, network: { delay: '1ms' }, faults } };
  });
}
