/** `no change`, `1 change`, `2 changes`. */
export function counted(n: number, noun: string): string {
  return `${n === 0 ? 'no' : n} ${noun}${n < 2 ? '' : 's'}`;
}

/** `once`, `twice`, `3 times`. */
export function formatTimes(n: number): string {
  return n === 1 ? 'once' : n === 2 ? 'twice' : `${n} times`;
}
