/** The style of a violation's story: its steps beside its sequence diagram. */
export const STORY_CSS = `
.story { display: grid; grid-template-columns: minmax(0, 1fr); gap: .6rem 1.6rem; align-items: start; }
.story h3 { margin: .9rem 0 .2rem; font-size: 13px; color: var(--faint); } .story .rule { margin: 0 0 .4rem; font-size: 13px; }
.steps { margin: 0 0 .6rem; padding: 0; list-style: none; counter-reset: step; font-size: 14px; line-height: 1.4; }
.steps li { position: relative; margin-bottom: .35rem; padding-left: 1.7rem; overflow-wrap: anywhere; counter-increment: step; }
.steps li::before, .step { position: absolute; top: 1px; min-width: 18px; padding: 0 4px; box-sizing: border-box; border-radius: 9px; background: var(--bad); color: var(--page); font: 700 12px/18px system-ui, sans-serif; text-align: center; white-space: nowrap; }
.steps li::before { content: counter(step); left: 0; } .step { z-index: 2; transform: translateX(-50%); }
.story .node-states { margin: 0; padding: 0; border: 0; } .node-states details { padding: .2rem 0; font-size: 13px; } .node-states pre { margin: 0; }
.related, .repeats { font-size: 13px; line-height: 1.35; } .related > details, .repeats { padding: 0 0 .4rem; border: 0; } .related .steps { font-size: 13px; } .repeats > summary { color: var(--faint); } .repeats ul { margin: .2rem 0; padding-left: 1.1rem; overflow-wrap: anywhere; }
.diagram { overflow-x: auto; font-size: 13px; line-height: 16px; } .diagram > * { min-width: calc(var(--lanes) * var(--heading) + 14rem); } .diagram details { border: 0; padding: 0; }
.diagram summary, .diagram .heads { display: grid; grid-template-columns: 2rem clamp(var(--lanes) * var(--heading), 38%, var(--lanes) * 48px) minmax(0, 1fr) auto; column-gap: .3rem; }
.diagram summary .omitted, .diagram summary .time { color: var(--faint); font-size: 11px; white-space: nowrap; } .diagram .time { padding-top: 3px; } .diagram .omitted { display: flex; justify-content: end; margin-top: -8px; }
.after-gap .marks::before { content: ""; position: absolute; inset: 0 0 auto; border-top: 1px dotted var(--faint); opacity: .6; }
.diagram .aside { margin: 0; padding: 2px 0 2px 2.3rem; color: var(--open); font-weight: 600; }
.diagram summary:hover, .diagram details[open] { background: var(--panel); } .diagram summary span { color: var(--text); }
.diagram .heads { align-items: end; padding-bottom: 3px; border-bottom: 1px solid var(--line); }
.lanes { display: flex; align-items: end; } .lanes b { flex: 1 1 0; min-width: 0; display: flex; justify-content: center; overflow: hidden; white-space: nowrap; }
.lanes b.long { font-size: 10px; } .lanes.crowded b { writing-mode: vertical-rl; align-items: center; justify-content: end; max-height: 10rem; font-size: 11px; line-height: 14px; }
.marks { position: relative; } .marks > svg { position: absolute; z-index: 1; width: 100%; height: 100%; } .marks svg { overflow: visible; }
.diagram .label { padding: 3px 0; overflow-wrap: anywhere; } .label b { font-weight: 600; margin-right: .2em; } .label em { color: var(--open); font-style: normal; font-weight: 600; }
.marks { --ink: var(--faint); } .witness .marks, .marks .proof { --ink: var(--bad); } .marks .context { --ink: var(--faint); } .marks line, .marks path { stroke: var(--ink); stroke-width: 1.3; } .marks path, .marks circle { fill: var(--ink); }
.marks .lane { stroke: var(--line); } .marks .lost, .marks .held { --ink: var(--open); } .marks .lost line, .marks .held line { stroke-dasharray: 4 3; } .marks .lost path, .marks .held path { stroke-width: 2; }
.marks .late line, .marks .undelivered line { stroke-dasharray: 1 3; } .marks .late path, .marks .undelivered path { fill: var(--page); }
.marks .active { stroke: var(--open); stroke-width: 3; } .marks .down, .marks .pause, .marks .operation { stroke: var(--faint); stroke-width: 14; opacity: .45; } .marks .pause { stroke: var(--open); } .marks .operation { stroke: var(--past); stroke-width: 6; opacity: .3; }
.diagram .fault .label { color: var(--open); font-weight: 600; } .diagram .witness summary { background: var(--bad-tint); }
.diagram .selected > summary { background: var(--past-tint); box-shadow: inset 3px 0 var(--past); } .diagram .time { padding-right: .4rem; }
.diagram pre { margin: 0; padding: .2rem .5rem; font-size: 12px; }
@media (min-width: 64rem) { .story.beside { grid-template-columns: minmax(0, 3fr) minmax(0, 8fr); } .story.beside.illustrated { grid-template-columns: minmax(0, 2fr) minmax(0, 3fr); } }
@media (max-width: 40rem) { .diagram { font-size: 12px; } .diagram summary .time { display: none; } :is(.diagram, #traffic-window) > * { --heading: 12px; } .lanes b { writing-mode: vertical-rl; align-items: center; max-height: 6rem; } }
`;
