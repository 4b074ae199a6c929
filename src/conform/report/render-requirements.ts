import type { RequirementResult } from '../../report/requirements.js';
import { pluralize } from '../../support/text/pluralize.js';
import type { SummarySection } from './summary.js';

/** More would push the rest of the report off the screen. */
const MAX_QUOTED = 4;
const MAX_QUOTED_SUSPECTS = 2;
const MAX_NAMES = 8;

const isSuspected = ({ status }: RequirementResult) => status === 'suspected';

export function hasFailed({ status }: RequirementResult): boolean {
  return status === 'broken' || status === 'suspected';
}

/** Returns a sentence such as `Tested 40 of 42 requirements; 39 passed.` */
export function countRequirements(results: readonly RequirementResult[]): string {
  const tested = results.filter(({ status }) => status !== 'not-tested').length;
  const passed = results.filter(({ status }) => status === 'passed').length;
  return `Tested ${tested} of ${pluralize(results.length, 'requirement')}; ${passed} passed.`;
}

/** Quotes a requirement that is broken or suspected. */
export function quoteRequirement({ name, status, sentence }: RequirementResult): string {
  return `${name}${status === 'suspected' ? ' (suspected)' : ''}: "${sentence}"`;
}

/** Lists the requirements that failed. A terminal has room for only the first few, and their runs are explained elsewhere. */
export function listRequirementSections(results: readonly RequirementResult[], isAbridged: boolean): SummarySection[] {
  const failed = results.filter(hasFailed).sort((a, b) => Number(isSuspected(a)) - Number(isSuspected(b)));
  const sections = [
    { heading: 'Broken requirements', own: failed.filter(({ level }) => level === 'must') },
    { heading: 'Warnings, which do not affect the exit code', own: failed.filter(({ level }) => level === 'should') },
  ];
  return sections.flatMap(({ heading, own }) => {
    // A failure that points to many requirements says little about each.
    const isVague = own.filter(isSuspected).length > MAX_QUOTED_SUSPECTS;
    const quoted = isAbridged ? own.filter((one) => !(isVague && isSuspected(one))).slice(0, MAX_QUOTED) : own;
    const items = quoted.map((one) => {
      const isExplained = isAbridged && one.level === 'must';
      const observed = isExplained ? `Seen in ${listNames(one.failedIn!, 2)}.` : `In ${one.failedIn![0]}, ${one.why}`;
      return { text: `${quoteRequirement(one)} ${observed}`, code: one.link };
    });
    const others = own.slice(quoted.length).map((one) => `${one.name}${isSuspected(one) ? '?' : ''}`);
    const rest =
      others.length === 0
        ? []
        : [
            {
              text: `${quoted.length > 0 ? 'Also: ' : ''}${listNames(others, 2 * MAX_NAMES)}.${own.slice(quoted.length).some(isSuspected) ? ' One with "?" is only suspected.' : ''}`,
            },
          ];
    return own.length === 0 ? [] : { heading, items: [...items, ...rest] };
  });
}

/** Returns one sentence for each reason why requirements were not tested. */
export function listUntestedRequirements(results: readonly RequirementResult[], isAbridged: boolean): string[] {
  const untested = results.filter(({ status }) => status === 'not-tested');
  return Array.from(
    Map.groupBy(untested, ({ why }) => why),
    ([why, same]) => {
      const names = listNames(
        same.map(({ name }) => name),
        isAbridged ? MAX_NAMES : Infinity,
      );
      return `${same.length === 1 ? 'The requirement' : 'The requirements'} ${names}: ${why}.`;
    },
  );
}

function listNames(names: readonly string[], max: number): string {
  const shown = names.slice(0, max).join(', ');
  return names.length > max ? `${shown} and ${names.length - max} more` : shown;
}
