import { FIXED_PARTS, type JobRow, listSlices } from './job-table.js';

/** With the fixed part, this keeps .ci/run under 30 minutes on two cores. */
export const MAX_SLICE_SECONDS = 1100;
/** One file runs on one core, so a longer one would still be running when the rest of its slice has ended. */
export const MAX_JOB_SECONDS = 480;

/** A test file leaves `npm test` at the first cost, and returns below the second. The gap keeps noise from moving it to and fro. */
const SLOW_SECONDS = 3;
const FAST_SECONDS = 1.5;

/** The cost of a campaign or check that has not been measured. */
const ASSUMED_SECONDS = 60;

const isTestFile = (job: string) => job.endsWith('.test.ts');

/**
 * Returns the table for these jobs, with the measured costs. A job keeps its slice while that has room, because one that moved
 * could miss its turn. Rows of the fixed part are chosen by hand, and stay there.
 */
export function packSlices(
  jobs: readonly string[],
  previous: readonly JobRow[],
  measured: ReadonlyMap<string, number>,
): JobRow[] {
  const rows: JobRow[] = [];
  const loads = new Map(listSlices(previous).map((slice) => [slice, 0]));
  const hasRoom = (slice: string, seconds: number) => loads.get(slice)! + seconds <= MAX_SLICE_SECONDS;
  function add(row: JobRow): void {
    rows.push(row);
    loads.set(row.part, (loads.get(row.part) ?? 0) + row.cpuSeconds);
  }

  const sliced: (Omit<JobRow, 'part'> & { part?: string | undefined })[] = [];
  for (const job of jobs) {
    const { part, cpuSeconds: known = isTestFile(job) ? 0 : ASSUMED_SECONDS } =
      previous.find((row) => row.job === job) ?? {};
    const cost = measured.get(job) ?? known;
    const cpuSeconds = Math.round(cost);
    const isFast = isTestFile(job) && cost < (part === undefined ? SLOW_SECONDS : FAST_SECONDS);
    if (part !== undefined && FIXED_PARTS.includes(part)) rows.push({ part, cpuSeconds, job });
    else if (!isFast) sliced.push({ part, cpuSeconds, job });
  }

  const unplaced: typeof sliced = [];
  for (const row of sliced.toSorted((a, b) => b.cpuSeconds - a.cpuSeconds)) {
    if (row.part !== undefined && hasRoom(row.part, row.cpuSeconds)) add({ ...row, part: row.part });
    else unplaced.push(row);
  }
  for (const row of unplaced) {
    const [lightest] = [...loads.keys()].sort((a, b) => loads.get(a)! - loads.get(b)!);
    const fits = lightest !== undefined && hasRoom(lightest, row.cpuSeconds);
    add({ ...row, part: fits ? lightest : String(loads.size + 1) });
  }
  return rows;
}
