/** Formats a count with its noun: `0 messages`, `1 message`, `1,204 messages`. */
export function pluralize(n: number, singular: string, plural = `${singular}s`): string {
  return `${formatThousands(n)} ${n === 1 ? singular : plural}`;
}

/** Formats an integer with thousands separators: `1,204`. */
export function formatThousands(n: number): string {
  return String(n).replace(/\B(?=(\d{3})+$)/g, ',');
}
