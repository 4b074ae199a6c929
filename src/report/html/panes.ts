/**
 * The layout of a run's page. By default it is a document, which suits phones, printing and browsers without scripts.
 * On a wide screen, once the script has set `data-view`, the same elements become fixed panes. The views share one
 * pane, and the hidden ones keep their size so that the timeline can draw itself at any time.
 */
export const PANES_CSS = `
.pane-bar { display: flex; align-items: center; height: 32px; margin: 0; padding: 0 .8rem; border-bottom: 1px solid var(--line); background: var(--panel); color: var(--faint); font-size: 13px; font-weight: 600; }
#views { margin: .6rem -1rem 0; padding: 0 .2rem; } #views a { padding: 0 .8rem; color: inherit; line-height: 31px; text-decoration: none; white-space: nowrap; } #views a:hover { color: var(--text); }
#run-chart { margin: 0; padding: .5rem 0 0; border: 0; } #run-chart .chart { margin: 0; } [data-view] #run-chart .plot > svg { cursor: pointer; } .plot .cursor { stroke: var(--text); stroke-dasharray: 2 2; }
#chart-switch { height: 24px; margin: 0 .4rem 0 auto; line-height: 22px; } [data-view] :is(.steps, .repeats) li:has(a) { cursor: pointer; }
#explanation-title, #violations, #keys, #chart-switch { display: none; } :is(.no-violation #results, #summary) > section:first-child { margin-top: 0; border: 0; }
@media screen and (min-width: 64rem) and (min-height: 36rem) {
body[data-view] { --panes: fixed; display: flex; flex-direction: column; height: 100vh; } [data-view] > header { flex: none; max-height: 25vh; overflow-y: auto; }
[data-view] .panes { flex: 1; min-height: 0; padding: 0; display: grid; grid-template: "chart chart chart" auto "title views details" auto "violations view details" auto "explanation view details" minmax(0, 1fr) / minmax(0, 27fr) minmax(0, 52fr) minmax(0, 21fr); }
[data-view] #run-chart { grid-area: chart; max-height: 40vh; padding: .4rem 1rem .2rem; overflow-y: auto; border-bottom: 1px solid var(--line); }
[data-view] #chart-switch:not([hidden]) { display: block; } [data-view] #views { grid-area: views; margin: 0; } [data-view] #views [aria-current] { color: var(--text); box-shadow: inset 0 -2px var(--past); } [data-view] #explanation-title { grid-area: title; display: flex; }
[data-view] #violations { grid-area: violations; display: block; max-height: 6.6rem; overflow-y: auto; border-bottom: 1px solid var(--line); font-size: 13px; }
#violations a { display: block; padding: .1rem .8rem; color: inherit; text-decoration: none; } #violations a:hover { background: var(--panel); } #violations a[aria-current] { background: var(--bad-tint); box-shadow: inset 3px 0 var(--bad); font-weight: 600; }
[data-view] :is(#diagram, .violation.current, .story, .first-events) { display: contents; } [data-view] :is(.violation:not(.current), #timeline > h2, #traffic > h2, .first-events > h2) { display: none; }
[data-view] :is(.diagram, #timeline, #traffic, #results, #summary) { grid-area: view; min-height: 0; margin: 0; padding: .6rem .8rem; border: 0; overflow: auto; visibility: hidden; }
[data-view=diagram] #diagram .diagram, [data-view=timeline] #timeline, [data-view=traffic] #traffic, [data-view=results] #results, [data-view=summary] #summary { visibility: visible; }
[data-view] .explanation, [data-view] .no-violation #results { grid-area: explanation; padding: .6rem .8rem; overflow: auto; visibility: visible; } [data-view] .explanation h2 { font-size: 14px; }
[data-view] :is(#explanation-title, #violations, .explanation), [data-view] .no-violation #results { border-right: 1px solid var(--line); }
[data-view] :is(#results, #summary) { font-size: 13px; } [data-view] :is(#results, #summary) > section:first-child { margin: 0; padding: 0; border: 0; } [data-view] #results :is(pre, code) { font-size: 12px; }
[data-view] .no-violation #checks tr { display: grid; grid-template-columns: auto 1fr; padding: .2rem 0; } [data-view] .no-violation #checks :is(td, th) { padding: 0 .5rem 0 0; } [data-view] .no-violation #checks td:last-child { grid-column: span 2; color: var(--faint); }
[data-view] #diagram .diagram { padding-top: 0; } [data-view] .diagram .heads { position: sticky; top: 0; z-index: 3; margin-bottom: 8px; padding-top: .4rem; background: var(--page); } [data-view] .diagram details { scroll-margin-top: 3rem; }
[data-view] :is(#timeline, #traffic) { display: flex; flex-direction: column; padding-bottom: 0; } [data-view] #lane-window { flex: 0 1 auto; min-height: 8rem; max-height: none; } [data-view] #events { flex: 1 0 5rem; }
[data-view] #details { grid-area: details; display: flex; flex-direction: column; min-height: 0; margin: 0; border-left: 1px solid var(--line); } [data-view] #details .pane-bar { flex: none; } [data-view] #event { flex: 1; }
[data-view=summary] .panes #summary { grid-column-end: details; } [data-view=summary] .panes #details { display: none; } [data-view=summary] .panes #views { grid-column-end: details; }
[data-view] #log-pane:not([hidden]) { flex: 1; display: flex; flex-direction: column; min-height: 0; border-top: 1px solid var(--line); }
[data-view] #keys { display: flex; flex-wrap: wrap; gap: 0 1.2rem; padding: .2rem 1rem; border-top: 1px solid var(--line); background: var(--panel); color: var(--faint); font-size: 12px; }
}
`;

export const CHART_SWITCH = '<button type="button" id="chart-switch" hidden></button>';

export const KEY_HINTS = `<footer id="keys">
<span><kbd>j</kbd> <kbd>k</kbd> line of the diagram</span><span><kbd>←</kbd> <kbd>→</kbd> event</span><span><kbd>n</kbd> <kbd>p</kbd> violation</span>
<span><kbd>1</kbd> <kbd>2</kbd> … view</span><span><kbd>+</kbd> <kbd>−</kbd> zoom</span><span><kbd>/</kbd> find</span><span><kbd>c</kbd> hide or show the chart</span></footer>`;
