import type { CapturedTraffic, TrafficExchange } from '../../../history/exchange.js';
import type { PackedTraffic } from '../../../report/html/packed-format.js';
import { serverKindOf } from '../traffic/protocols.js';
import { findRoutineExchanges } from './traffic/routine.js';
import { foldColumnLists, readWholeReply, readWholeRequest } from './traffic/wire-text.js';

/** These bound the size of a page. The exchanges nearest to the violation are kept. */
const MAX_EXCHANGES = 20_000;
const MAX_TEXT_LENGTH = 4e6;
const MAX_DETAILS_LENGTH = 2e6;

/**
 * Selects the traffic for a page. The exchanges with the indexes `explained` come first, then those nearest to `focusTime`.
 * `columns` are those in which a trial differs.
 */
export function packTraffic(
  { exchanges, omitted }: CapturedTraffic,
  explained: ReadonlySet<number>,
  focusTime: number,
  columns: readonly string[],
): PackedTraffic {
  const routine = findRoutineExchanges(exchanges);
  const distanceOf = (index: number) => (explained.has(index) ? -1 : Math.abs(exchanges[index]!.start - focusTime));
  const rankOf = (index: number) => Number(routine.has(index) && !explained.has(index));
  const nearest = [...exchanges.keys()].sort((a, b) => rankOf(a) - rankOf(b) || distanceOf(a) - distanceOf(b));
  let textLength = 0;
  let detailsLength = 0;
  const kept = nearest.slice(0, MAX_EXCHANGES).flatMap((index) => {
    const { details, ...exchange } = explained.has(index)
      ? withAllClauses(exchanges[index]!, columns)
      : exchanges[index]!;
    textLength += exchange.request.length + (exchange.reply?.length ?? 0);
    detailsLength += details?.length ?? 0;
    const marks = { index, isRoutine: rankOf(index) > 0, isExplained: explained.has(index) };
    const hasDetails = details !== undefined && detailsLength <= MAX_DETAILS_LENGTH;
    return textLength > MAX_TEXT_LENGTH ? [] : { ...exchange, ...marks, ...(hasDetails && { details }) };
  });
  return { exchanges: kept.sort((a, b) => a.index - b.index), omitted: omitted + exchanges.length - kept.length };
}

/** The line of a long statement is cut before its condition, which the evidence needs more than its columns. */
function withAllClauses(exchange: TrafficExchange, columns: readonly string[]): TrafficExchange {
  if (serverKindOf(exchange.protocol) !== 'database') return exchange;
  const { request, reply } = exchange;
  return {
    ...exchange,
    ...(request.endsWith('…') && { request: foldColumnLists(readWholeRequest(exchange), columns) }),
    ...(reply?.endsWith('…') && { reply: foldColumnLists(readWholeReply(exchange), columns) }),
  };
}

const TRAFFIC_CSS = `
#traffic-filter { display: flex; flex-wrap: wrap; gap: .3rem .5rem; align-items: center; margin-bottom: .4rem; font-size: 13px; } #traffic-count { margin-left: auto; color: var(--faint); }
#traffic-window { position: relative; flex: 1; min-height: 0; max-height: 85vh; overflow-y: auto; font-size: 12px; } #traffic-window > button:not([hidden]) { display: block; margin: .3rem auto; }
#traffic-lanes, #exchanges a { display: grid; grid-template-columns: 5.4rem clamp(var(--lanes) * var(--heading), 30%, var(--lanes) * 52px) minmax(0, 1fr); column-gap: .4rem; }
#traffic-lanes { position: sticky; top: 0; z-index: 2; border-bottom: 1px solid var(--line); background: var(--page); } #exchanges { margin: 0; padding: 0; list-style: none; }
#exchanges a { color: inherit; line-height: 22px; text-decoration: none; } #exchanges a:hover { background: var(--panel); } #exchanges small { text-align: right; font-size: 11px; white-space: nowrap; }
#exchanges code { display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 3; margin: 3px 0; overflow: hidden; font-size: 12px; line-height: 16px; } #exchanges .explained { background: var(--bad-tint); } #exchanges .explained code { display: block; }
#exchanges a[aria-current] { background: var(--past-tint); box-shadow: inset 3px 0 var(--past); } #exchanges :is(.failed, .fault) { color: var(--open); --ink: var(--open); } #exchanges .fault code { font-weight: 600; }
.route { position: relative; background: linear-gradient(to right, transparent calc(50% - .5px), var(--line) 0 calc(50% + .5px), transparent 0) 0 0 / calc(100% / var(--lanes)) 100%; }
.route > * { position: absolute; left: calc((var(--first) + .5) * 100% / var(--lanes)); } .route b { width: 14px; height: 100%; margin-left: -7px; background: var(--open); opacity: .35; }
.route i { top: 10px; width: calc(var(--span) * 100% / var(--lanes)); border-top: 1.5px solid var(--ink, var(--faint)); } .failed .route i { border-top-style: dashed; }
.route i::after { content: ""; position: absolute; top: -4.7px; right: -1px; border: 4px solid transparent; border-right: 0; border-left: 8px solid var(--ink, var(--faint)); } .route .back { scale: -1 1; }
@media print { #traffic { display: none; } }
`;

/** The script fills it. */
export const TRAFFIC_SECTION = `<style>${TRAFFIC_CSS}</style><section id="traffic"><h2>Traffic</h2>
<noscript><style>#traffic > :not(h2, noscript) { display: none; }</style><p>This list needs JavaScript. <code>touchstone show --traffic</code> has the same exchanges.</p></noscript>
<form id="traffic-filter"><select id="traffic-member" aria-label="Member"><option>Everyone</option></select>
<select id="traffic-protocol" aria-label="Protocol"><option>All protocols</option></select>
<input id="traffic-text" type="search" size="14" placeholder="Filter by text" aria-label="Text of an exchange">
<label><input id="traffic-routine" type="checkbox"> handshakes and idle polls</label><output id="traffic-count"></output></form>
<div id="traffic-window"><div id="traffic-lanes"><span></span><span class="lanes"></span></div>
<button type="button" id="traffic-earlier">Earlier</button><ol id="exchanges"></ol><button type="button" id="traffic-later">Later</button></div></section>`;
