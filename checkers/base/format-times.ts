/** Formats a number of repetitions: `once`, `twice`, `3 times`. */
export function formatTimes(n: number): string {
  return n === 1 ? 'once' : n === 2 ? 'twice' : `${n} times`;
}
