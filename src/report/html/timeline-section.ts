import type { History } from '../../history/history.js';
import { packHistory, type TimelineContent } from './pack.js';

/** Renders the timeline's markup, styles and data. It stays hidden until the script has filled it. */
export function renderTimelineSection(history: History, content: TimelineContent): string {
  return `<style>${TIMELINE_CSS}</style>${TIMELINE_MARKUP}${packHistory(history, content)}`;
}

const TIMELINE_MARKUP = `<section id="timeline" hidden><h2>Timeline</h2>
<noscript><style>#timeline { display: block; } #timeline > :not(h2, noscript) { display: none; }</style><p>The timeline needs JavaScript. <code>touchstone show</code> lists the same events.</p></noscript>
<form id="search" role="search">
<select id="participant" aria-label="Participant"><option>Everyone</option></select>
<select id="type" aria-label="Type"><option>All types</option></select>
<input id="text" type="search" size="10" placeholder="Find text" aria-label="Text"><button type="button" id="find-previous" aria-label="Previous match">↑</button><button type="button" id="find-next" aria-label="Next match">↓</button> <output id="found"></output>
<span class="zoom"><label><input id="even" type="checkbox" checked> evenly spaced</label>
<button type="button" id="zoom-out" aria-label="Zoom out">−</button><button type="button" id="zoom-in" aria-label="Zoom in">+</button><button type="button" id="zoom-all">All</button><button type="button" id="zoom-focus">Violation</button></span>
</form>
<canvas id="whole-run" role="img" aria-label="The whole run, with its faults, its violations and the visible part. Click to move there."></canvas>
<div id="lane-window"><div id="lane-extent"><canvas id="lanes" tabindex="0" role="img" aria-label="Events by participant, from left to right. The list below has the same events as text."></canvas></div></div>
<details id="legend"><summary><span class="witness">witness</span> <span class="past">causal past</span> <span class="future">causal future</span> <span class="concurrent">concurrent</span> <span class="fault">fault, × lost message</span></summary>
<i class="text"></i><i class="faint"></i><i class="line"></i><i class="page"></i> Drag to pan and click to select. A witness proves a violation, and the other colours are relative to the selected event. If a node does not report when it reads a message, the causal past includes every message delivered to it. n1.2 is n1 after its first restart.</details>
<ol id="events"></ol></section>
<aside id="details" hidden><p class="pane-bar">Details</p><div id="event"><p class="rule">Select an event in the chart, the diagram or the timeline.</p></div>
<div id="log-pane" hidden><label class="pane-bar">Log <select id="log-file"></select></label><p id="log-note"></p><ol id="log-lines"></ol></div></aside>`;

const TIMELINE_CSS = `
#search, #search .zoom { display: flex; flex-wrap: wrap; gap: .3rem; align-items: center; font-size: 13px; } #search { margin-bottom: .5rem; } #search select { width: 6.4rem; } #search label { margin-right: .3rem; }
#search .zoom { margin-left: auto; } #timeline canvas { display: block; width: 100%; touch-action: pan-y; } #whole-run { flex: none; height: 22px; cursor: pointer; margin-bottom: .3rem; }
#lane-window { max-height: max(60vh, 14rem); overflow-y: auto; } #lanes { position: sticky; top: 0; cursor: grab; }
#legend { padding: .2rem 0; border: 0; font-size: 12px; color: var(--faint); } #legend span { display: inline; margin-right: .6rem; } #legend .witness { color: var(--bad); } #legend .past { color: var(--past); }
#legend .concurrent { color: light-dark(#9a9ea6, #71757d); } #legend .future { color: var(--future); } #legend .fault { color: var(--open); } #legend .text { color: var(--text); } #legend .line { color: var(--line); } #legend .page { color: var(--page); }
#events, #log-lines { position: relative; margin: 0; padding: 0; list-style: none; font: 12px/1.7 ui-monospace, monospace; overflow-y: auto; border-top: 1px solid var(--line); }
#events a { display: block; padding: 0 .4rem; color: inherit; text-decoration: none; overflow: hidden; white-space: nowrap; text-overflow: ellipsis; } #events a:hover { background: var(--panel); }
#events a[aria-current], #log-lines .current { background: var(--past-tint); box-shadow: inset 3px 0 var(--past); } #events .witness > a { color: var(--bad); }
#details { margin-top: .8rem; font-size: 13px; } #event { padding: .5rem .8rem; overflow: auto; overflow-wrap: anywhere; } #event p { margin: 0 0 .3rem; } #event h3 { margin: 0 0 .2rem; font-size: 14px; line-height: 1.35; }
#event pre { margin: .4rem 0; padding: .4rem .6rem; border-radius: 4px; background: var(--panel); font-size: 12px; } #event h4 { margin: .8rem 0 0; color: var(--faint); }
#log-file { height: 24px; margin-left: auto; line-height: 22px; } #log-note { margin: .3rem .8rem; font-size: 12px; line-height: 1.3; color: var(--faint); } #log-lines { max-height: 34rem; white-space: pre-wrap; overflow-wrap: anywhere; }
#log-lines li { min-height: 1lh; padding: 0 .8rem; } #log-lines .later { color: var(--faint); }
@media print { #timeline, #details { display: none; } }
`;
