/** A ballot, ordered by number, then by node: no two nodes ever lead the same one. */
export type PaxosBallot = readonly [number: number, node: string];

export const NO_BALLOT: PaxosBallot = [0, ''];

export function isLowerBallot(a: PaxosBallot, b: PaxosBallot): boolean {
  return a[0] < b[0] || (a[0] === b[0] && a[1] < b[1]);
}

export function isSameBallot(a: PaxosBallot, b: PaxosBallot): boolean {
  return a[0] === b[0] && a[1] === b[1];
}

export function maxBallot(a: PaxosBallot, b: PaxosBallot): PaxosBallot {
  return isLowerBallot(a, b) ? b : a;
}
