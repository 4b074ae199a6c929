/** The report's style sheet. It supports light and dark mode, phone widths and printing. */
export const REPORT_CSS = `
:root { color-scheme: light dark; --text: light-dark(#1d1f23, #e8e8ea); --faint: light-dark(#62666d, #a2a6ad); --page: light-dark(#fff, #17181b);
  --line: light-dark(#d9dbdf, #3a3d43); --good: light-dark(#1f7a33, #62c27a); --bad: light-dark(#b3261e, #ff8a80); --open: light-dark(#8a5a00, #e8b44c);
  --past: light-dark(#1f5fbf, #8ab4f8); --future: light-dark(#8a3ffc, #c8a2ff); --panel: light-dark(#f4f5f7, #212328);
  --past-tint: light-dark(#e6effc, #1e2b40); --bad-tint: light-dark(#fdeeec, #38211f); --open-tint: light-dark(#fdf3dc, #352c17); }
* { box-sizing: border-box; }
body { margin: 0; font: 15px/1.5 system-ui, sans-serif; color: var(--text); background: var(--page); } main { padding: 0 1rem 3rem; }
a { color: var(--past); } h1 { margin: 0; font-size: 15px; font-weight: 600; overflow-wrap: anywhere; } h2 { margin: 0 0 .3rem; font-size: 1.05rem; line-height: 1.35; overflow-wrap: anywhere; }
header { --tone: var(--open); padding: .6rem 1rem; border-top: 3px solid var(--tone); border-bottom: 1px solid var(--line); background: var(--panel); } header p { margin: .1rem 0; overflow-wrap: anywhere; }
header.pass { --tone: var(--good); } header.fail, header.missed, header.broken, header.unreadable { --tone: var(--bad); }
.verdict { width: fit-content; padding: 0 .6rem; border-radius: 4px; background: var(--tone); color: var(--page); font-weight: 700; line-height: 26px; letter-spacing: .02em; }
.top { display: flex; flex-wrap: wrap; gap: .1rem .7rem; align-items: center; } .top .where { margin-left: auto; font-size: 13px; }
.cause { display: block; font-weight: 600; } .because { font-size: 16px; line-height: 1.35; } .top + .because { margin-top: .3rem; } .where, .rule, small { color: var(--faint); }
section { margin-top: 1.4rem; padding-top: 1rem; border-top: 1px solid var(--line); } section.first { margin-top: .6rem; padding-top: 0; border: 0; } .rule { margin: 0 0 .6rem; }
button, select, input[type=search], .button { height: 28px; padding: 0 .6rem; border: 1px solid var(--line); border-radius: 5px; background: var(--page); color: var(--text); font: 13px/26px system-ui, sans-serif; }
.button { display: inline-block; } button, .button { cursor: pointer; text-decoration: none; white-space: nowrap; } :is(button, select, .button):hover { border-color: var(--faint); } input { accent-color: var(--past); }
.button.primary { border-color: var(--past); background: var(--past); color: var(--page); font-weight: 600; } :focus-visible { outline: 2px solid var(--past); outline-offset: -2px; }
button.copy { display: none; height: 24px; line-height: 22px; } .can-copy button.copy { display: inline-block; } .command { -webkit-user-select: all; user-select: all; }
kbd { padding: 0 .3rem; border: 1px solid var(--line); border-radius: 3px; background: var(--page); color: var(--text); font: 11px/16px ui-monospace, monospace; }
details { border-top: 1px solid var(--line); padding: .5rem 0; } summary { cursor: pointer; overflow-wrap: anywhere; } summary span { display: block; color: var(--faint); }
details.pass b { color: var(--good); } details.fail b, details.missed b, details.broken b, details.unreadable b { color: var(--bad); } details.unknown b { color: var(--open); }
table { border-collapse: collapse; width: 100%; } th { font-weight: 600; } td:first-child, th { white-space: nowrap; } td, th { padding: .25rem .8rem .25rem 0; text-align: left; vertical-align: top; overflow-wrap: anywhere; }
tr.pass td:first-child { color: var(--good); } tr.fail td:first-child { color: var(--bad); } tr.unknown td:first-child { color: var(--open); } tr.idle { color: var(--faint); }
pre, code { font: 13px/1.5 ui-monospace, monospace; white-space: pre-wrap; overflow-wrap: anywhere; }
.requirements { margin-top: .8rem; padding: 0; border: 0; } .requirement { margin: .4rem 0; padding-left: .7rem; border-left: 2px solid var(--line); overflow-wrap: anywhere; } .requirement p { margin: 0; }
.requirement > p + p, .requirement details { font-size: 13px; } .requirement details { padding: 0; border: 0; } .requirement summary { color: var(--faint); } .requirement blockquote { margin: .2rem 0; padding: .4rem .6rem; background: var(--panel); }
pre.counters { white-space: pre; overflow-x: auto; }
@media (max-width: 40rem) { .top .where { flex: 100%; } .top h1 { flex: 1 1 12rem; } tr, td { display: block; } tr { padding: .3rem 0; } td:first-child { float: left; min-width: 3.5rem; } td, th { padding: 0 .4rem 0 0; } td:last-child { clear: both; } }
@media print { .can-copy button.copy { display: none; } section { break-inside: avoid; } }
`;
