/** Ballots are ordered by number and then by node, so two nodes never use the same ballot. */
export type PaxosBallot = readonly [number: number, node: string];

export const NO_BALLOT: PaxosBallot = [0, ''];

export function isBallotBelow(a: PaxosBallot, b: PaxosBallot): boolean {
  return a[0] < b[0] || (a[0] === b[0] && a[1] < b[1]);
}

export function isSameBallot(a: PaxosBallot, b: PaxosBallot): boolean {
  return a[0] === b[0] && a[1] === b[1];
}

export function maxBallot(a: PaxosBallot, b: PaxosBallot): PaxosBallot {
  return isBallotBelow(a, b) ? b : a;
}
