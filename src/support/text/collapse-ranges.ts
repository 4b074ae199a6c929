/** Replaces each run of four or more consecutive integers with a range such as `1..2500`. Other names are unchanged. */
export function collapseRanges(names: readonly string[]): string[] {
  const follows = (k: number) =>
    /^(0|[1-9]\d{0,14})$/.test(names[k - 1]!) && names[k] === `${Number(names[k - 1]) + 1}`;
  const ranges: string[] = [];
  for (let first = 0, end = 1; first < names.length; first = end++) {
    while (follows(end)) end++;
    ranges.push(...(end - first < 4 ? names.slice(first, end) : [`${names[first]}..${names[end - 1]}`]));
  }
  return ranges;
}
