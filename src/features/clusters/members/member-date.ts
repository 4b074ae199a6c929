/** `members.date`: when the simulated clocks start. */

const DAY_MS = 86_400_000;
const MINUTE_MS = 60_000;
/** The native link counts ns in 64 bits, and clocks may be skewed by years. */
export const MEMBER_YEARS = { min: 1980, max: 2080 };

/**
 * Returns the time in ISO 8601, or undefined if there is no such date. `today` is the last minute of the day in UTC: it is the
 * same for all of the day's runs, and a certificate that has just been made is valid by then.
 */
export function resolveMemberDate(date: string, nowMs: number): string | undefined {
  if (date === 'today') return formatMemberDate(Math.ceil((nowMs + MINUTE_MS) / DAY_MS) * DAY_MS - MINUTE_MS);
  const [, day, time = '00:00', zone = 'Z'] =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d)?)(Z|[+-]\d\d:\d\d)?)?$/.exec(date) ?? [];
  const ms = Date.parse(`${day}T${time}${zone}`);
  const year = new Date(ms).getUTCFullYear();
  // Date.parse takes February 30 for a day in March.
  const isValid =
    year >= MEMBER_YEARS.min && year <= MEMBER_YEARS.max && formatMemberDate(Date.parse(day!)).startsWith(day!);
  return isValid ? formatMemberDate(ms) : undefined;
}

export function formatMemberDate(ms: number): string {
  return new Date(ms).toISOString().replace('.000', '');
}

/** Returns a resolved date in Unix seconds. */
export function epochOfDate(date: string | undefined): number | undefined {
  return date === undefined ? undefined : Date.parse(date) / 1000;
}
