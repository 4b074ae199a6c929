import { truncateToWidth } from '../support/text/display-width.js';
import { escapeTerminal, escapeXml } from './escape.js';
import type { TextLayout } from './terminal/layout.js';

/** What the nodes of a failure say about themselves. The values are bounded in size, and masked. */
export interface NodeStates {
  /** The states were taken once the step that produced this event had ended. */
  event: number;
  /** Each has `value`, or `error` if its function has thrown. */
  nodes: { node: string; value?: unknown; error?: unknown }[];
}

function describeState({ value, error }: NodeStates['nodes'][number], indent?: number): string {
  return error === undefined ? JSON.stringify(value, undefined, indent) : `its state function failed: ${error}`;
}

/** Formats one line for each node. It is cut to two rows of the terminal, unless the layout is verbose. */
export function formatNodeStates(states: NodeStates | undefined, { width, isVerbose }: TextLayout): string[] {
  return (states?.nodes ?? []).map((one) => {
    const line = escapeTerminal(`state    ${one.node} after #${states!.event}: ${describeState(one)}`);
    return isVerbose ? line : truncateToWidth(line, 2 * width);
  });
}

export function renderNodeStates(states: NodeStates | undefined): string {
  if (states === undefined) return '';
  const nodes = states.nodes.map(
    (one) =>
      `<details open><summary>${escapeXml(one.node)}</summary><pre>${escapeXml(describeState(one, 2))}</pre></details>`,
  );
  return `<section class="node-states"><h3>State of the nodes after event #${states.event}</h3>${nodes.join('')}</section>`;
}
