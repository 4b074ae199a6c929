/**
 * The edges of a system with a model, in which one client sends one request at a time. A difference there needs no race and no
 * fault, so it is the plainest one to read, and the likeliest to be a mistake in the model.
 */

import type { Edge, EdgeBasis } from './basis.js';
import { describeLoad } from './unusual-loads.js';

/** The waits between two rounds of requests, in ms. A simulated wait is cheap. */
const WAITS_MS = { real: [300, 1500, 6000], simulated: [300, 1500, 6000, 35_000, 130_000] };
/** A round has about eight requests. */
const ROUND_MS = 160;

export function useOneClient(basis: EdgeBasis): Edge[] {
  const { model } = basis.system;
  if (model === undefined) return [];
  const inTurn = {
    name: 'one-client',
    title: 'one request at a time',
    comment: 'Without races and faults, the nodes must reply exactly as the model does.',
    requirements: [],
    keys: describeLoad(basis, { clients: 1, operations: 40 }),
  };
  return model.model.anytime === undefined ? [inTurn] : [inTurn, waitBetweenRounds(basis)];
}

function waitBetweenRounds(basis: EdgeBasis): Edge {
  let elapsed = 0;
  const periods = WAITS_MS[basis.isSimulated ? 'simulated' : 'real'].map((wait) => {
    elapsed += ROUND_MS + wait;
    return { at: `${elapsed - wait}ms`, for: `${wait}ms`, think: `${2 * wait}ms` };
  });
  return {
    name: 'one-client-waits',
    title: 'one request at a time, with long waits',
    comment: 'The nodes get time to act by themselves, as when a hold expires.',
    requirements: [],
    keys: describeLoad(basis, { clients: 1, think: '20ms', periods, duration: `${elapsed + ROUND_MS}ms` }),
  };
}
