import { findingIdOf } from '../../../checkers/base/finding-id.js';
import type { Verdict } from '../../../checkers/base/verdict.js';
import type { History } from '../../history/history.js';
import { joinWithAnd } from '../../support/text/format-text.js';
import { pluralize } from '../../support/text/pluralize.js';
import { escapeTerminal, quoteShellWord } from '../escape.js';
import { countViolations, firstViolationPerRule } from '../violations.js';
import { PLAIN_LAYOUT, type TextLayout, wrapText } from './layout.js';
import { formatStatistics } from './statistics-lines.js';

/**
 * Summarizes a history and its violations, and suggests `show` commands for details. `problem` is the reason why the
 * history did not pass, and is printed if there are no violations.
 */
export function* formatHistoryOverview(
  history: History,
  checks: readonly Verdict[],
  showCommand: readonly string[],
  layout: TextLayout = PLAIN_LAYOUT,
  problem?: string,
) {
  const { header } = history;
  const { palette } = layout;
  const title =
    header.host === 'import'
      ? `Imported history of ${header.system}`
      : `Run ${header.run} of ${header.system}, seed ${header.seed}`;
  yield palette.bold(escapeTerminal(title));
  const clients = header.clients.length > 0 ? [`clients ${abbreviateList(header.clients)}`] : [];
  const nodes = header.nodes.length > 0 ? [`nodes ${joinWithAnd(header.nodes)}`] : [];
  yield* wrapText('', 2, [...nodes, ...clients].join('; '), layout, 0);
  yield* formatStatistics(history, layout);
  const restarts = history.processes.filter(({ role, life: incarnation }) => role === 'node' && incarnation > 1);
  for (const { participant, life: incarnation } of restarts)
    yield escapeTerminal(`  ${participant} was restarted (incarnation ${incarnation})`);
  yield '';
  const count = checks.reduce((sum, check) => sum + countViolations(check), 0);
  yield palette.bold(count === 0 ? 'No violations.' : `${pluralize(count, 'violation')}:`);
  if (count === 0 && problem !== undefined)
    yield* wrapText('  ', 2, `The history still did not pass: ${problem}`, layout);
  for (const { checker, violation, number, more } of firstViolationPerRule(checks)) {
    const others = more > 0 ? palette.dim(`  and ${more} more like it`) : '';
    yield `  ${number}. ${palette.bad(escapeTerminal(findingIdOf(checker, violation)))}${others}`;
    yield* wrapText('     ', 5, violation.summary, layout);
  }
  yield '';
  yield 'To see more:';
  const command = showCommand.map(quoteShellWord).join(' ');
  if (count > 0) yield `  ${command} --violation 1`;
  yield `  ${command} --node ${quoteShellWord(header.nodes[0] ?? header.clients[0] ?? 'n1')}`;
  yield `  ${command} --events 0..${Math.max(Math.min(history.length - 1, 40), 0)}`;
}

/** Shortens a long list of names. An imported log can have thousands of clients. */
function abbreviateList(names: readonly string[]): string {
  return names.length <= 20 ? joinWithAnd(names) : `${names.slice(0, 10).join(', ')} and ${names.length - 10} more`;
}
