/** The style of the charts. The plot's left margin holds the names of its rows and the values of its ticks. */
export const CHART_CSS = `
.chart { --margin: calc(var(--names) * 1.15 + 3.4rem); margin: 1rem 0 0; padding-right: .8rem; font-size: 12px; }
.chart figcaption { display: flex; flex-wrap: wrap; gap: 0 .9rem; align-items: baseline; margin-bottom: .2rem; } .chart figcaption b { font-size: 13px; } .chart figcaption small { margin-right: auto; font-size: inherit; } .chart figcaption svg { vertical-align: -2px; }
.plot { display: grid; grid-template-columns: var(--margin) minmax(0, 1fr); padding-bottom: 20px; } .plot > svg { width: 100%; } .plot svg { overflow: visible; } .row-names b { display: flex; align-items: center; white-space: nowrap; }
.plot text { font-size: 11px; fill: var(--faint); text-anchor: middle; } .plot text.value { font-size: 10px; text-anchor: end; } .plot .grid { stroke: var(--line); opacity: .6; } .plot .stripe { fill: var(--panel); } .chart path { vector-effect: non-scaling-stroke; }
.series { fill: none; stroke-width: 2; stroke-linejoin: round; } .series.ok, .series.p50 { stroke: var(--past); } .series.failed { stroke: var(--bad); } .series.p99 { stroke: var(--future); }
.series.max { stroke: var(--faint); stroke-width: 1; } .series.target { stroke: var(--text); stroke-width: 1.5; stroke-dasharray: 6 4; }
.points { fill: none; stroke-width: 5; stroke-linecap: round; } .points.ok { stroke: var(--past); stroke-width: 4; opacity: .8; } .points.fail { stroke: light-dark(#d6409f, #f08bcb); } .points.info { stroke: light-dark(#d97706, #f5a524); stroke-linecap: square; }
.points.lost { stroke: var(--bad); stroke-width: 2; } .points.role { fill: var(--good); stroke: var(--page); stroke-width: 1; }
.break { stroke: var(--faint); stroke-dasharray: 3 2; } .break rect { fill: var(--page); stroke: none; }
.band { color: var(--faint); } .band.fault { color: var(--open); } .band.migration { color: var(--future); } .band.failure { color: var(--bad); }
.band rect { fill: currentColor; opacity: .13; } .band path { stroke: currentColor; opacity: .5; } .band.failure path { stroke-width: 1.5; opacity: 1; }
.band-labels { position: relative; height: 16px; margin: 0 0 1px var(--margin); font-size: 11px; line-height: 16px; } .band-labels > * { position: absolute; height: 100%; }
.band-labels i { border-left: 2px solid; background: color-mix(in srgb, currentColor 16%, transparent); } .band-labels a { padding: 0 4px; overflow: hidden; white-space: nowrap; text-overflow: ellipsis; text-decoration: none; } .band-labels a[href]:hover { text-decoration: underline; }
.band-list { padding: 0; border: 0; color: var(--faint); } .band-list ul { max-height: 12rem; margin: 0; overflow-y: auto; overflow-wrap: anywhere; } .band-list small { font-size: inherit; }
@media (min-width: 64rem) { .band-list.spare { display: none; } }
@media (max-width: 63.99rem) { .band-labels { display: none; } .band-list ul { max-height: 5.3rem; padding-left: 1.1rem; } }
@supports selector(::details-content) { @media (max-width: 63.99rem) { .band-list > summary { display: none; } .band-list::details-content { content-visibility: visible; } } }
@media (max-width: 40rem) { .plot .minor text { display: none; } }
`;
