/** Returns ms since 1970. Reads ISO 8601, where no zone means UTC, and seconds, ms or µs since 1970. */
export function parseStoredTime(value: unknown): number | undefined {
  const text = String(value);
  const digits = /^([12]\d{9}(?:\d{3}){0,2})(?:\.\d+)?$/.exec(text)?.[1].length;
  if (digits !== undefined) return Number(text) * 10 ** (13 - digits);
  const [, day, time, zone = 'Z'] = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d[\d:.]*) ?(Z|[+-]\d\d:?\d\d)?$/.exec(text) ?? [];
  return Date.parse(`${day}T${time}${zone}`) || undefined;
}
