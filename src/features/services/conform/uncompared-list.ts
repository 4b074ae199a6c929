/** The list of a dry run that shows which data the comparison will leave out, and why. Paths with one reason share a paragraph. */

import { type TextLayout, wrapText } from '../../../report/terminal/layout.js';
import { joinWithAnd } from '../../../support/text/format-text.js';
import type { ComparisonPreview, PreviewedPath } from '../perform/rounds/preview.js';

const NOT_COMPARED = 'The comparison will not compare these values:';
const STILL_OPEN = 'The comparison needs more runs or a change for these values:';

/** For each reason, its heading and the words that precede its paths. */
const DESCRIPTIONS: Record<PreviewedPath['reason'], [heading: string, label: string]> = {
  ignored: [NOT_COMPARED, 'named by compare.ignore'],
  queue: [NOT_COMPARED, 'the records of the job queue'],
  visit: [NOT_COMPARED, "the client's address, and the time of its visit"],
  idle: [NOT_COMPARED, 'changed by idle members'],
  read: [NOT_COMPARED, 'changed by'],
  duration: [NOT_COMPARED, 'durations, which grow with the delay of the network'],
  choice: [NOT_COMPARED, 'random choices'],
  counter: [NOT_COMPARED, 'numbers from a counter, which may have gaps'],
  erratic: [NOT_COMPARED, 'calls that differ between equal runs'],
  id: [NOT_COMPARED, 'IDs and tokens that differ between equal runs'],
  time: [NOT_COMPARED, 'times that differ between equal runs'],
  generated: [NOT_COMPARED, 'other values that differ between equal runs'],
  memory: [STILL_OPEN, "from a member's memory, so each trial will get fresh members, which is slow"],
  unsteady: [STILL_OPEN, 'differ between equal runs, and will be tested with longer waits or fresh members'],
  untested: [STILL_OPEN, "may come from a member's memory, and will be tested with two fresh starts"],
  contested: [STILL_OPEN, 'changed by both a timer and an update, so turn the timer off or use compare.ignore'],
};

/** Keeps the list within one screen. `--json` has all paths. */
const MAX_PATHS_PER_REASON = 12;
const MAX_NAMED_READS = 3;

/** Returns the lines of the list, followed by an empty one. */
export function formatUncompared({ paths, incomplete }: ComparisonPreview, layout: TextLayout): string[] {
  const lines = [NOT_COMPARED, STILL_OPEN].flatMap((heading) => {
    const own = paths.filter(({ reason }) => DESCRIPTIONS[reason][0] === heading);
    const groups = [...Map.groupBy(own, ({ reason }) => reason).values()];
    return own.length === 0 ? [] : [heading, ...groups.flatMap((group) => wrapText('  ', 4, describe(group), layout))];
  });
  if (incomplete !== undefined) {
    const subject = paths.length > 0 ? 'This list is incomplete' : 'The ignored data is not listed';
    lines.push(...wrapText('', 0, `${subject}: ${incomplete.split('\n')[0].replace(/\.$/, '')}.`, layout));
  } else if (paths.length === 0) lines.push('The serial runs show nothing that the comparison must ignore.');
  return [...lines, ''];
}

/** The paths of `group` all have one reason. */
function describe(group: readonly PreviewedPath[]): string {
  const [, label] = DESCRIPTIONS[group[0].reason];
  const reads = [...new Set(group.flatMap(({ operations = [] }) => operations))];
  const readNames = ` the ${reads.length > 1 ? 'reads' : 'read'} ${joinWithAnd(shorten(reads, MAX_NAMED_READS))}`;
  const names = group.map(({ path, isSometimesCompared }) =>
    isSometimesCompared ? `${path} (in some scenarios)` : path,
  );
  const libraries = [...new Set(group.flatMap(({ library }) => library ?? []))];
  const subject = libraries.length > 0 ? `${label} ${joinWithAnd(libraries)}` : label;
  return `${subject}${reads.length > 0 ? readNames : ''}: ${shorten(names, MAX_PATHS_PER_REASON).join(', ')}`;
}

function shorten(names: readonly string[], max: number): string[] {
  return names.length > max ? [...names.slice(0, max - 1), `${names.length - max + 1} more`] : [...names];
}
