import { createLinearScale } from '../../../report/html/chart-scale.js';
import { renderTimeChart } from '../../../report/html/time-chart.js';
import { firstAbove } from '../../../support/numbers.js';
import { formatThousands } from '../../../support/text/pluralize.js';

/** The progress of a search. Seeds are given by their position among those that ran, counting from 0. */
export interface BehaviourProgress {
  seeds: number;
  /** For each sampled behaviour, the first seed that showed it. */
  firstSeen: readonly number[];
  /** How many behaviours each sampled one stands for. */
  weight: number;
  failures: readonly { label: string; seed: number }[];
}

const MAX_STEPS = 500;

/** Renders the number of distinct behaviours against the number of seeds, with the first failure of each rule. */
export function renderBehaviourChart({ seeds, firstSeen, weight, failures }: BehaviourProgress): string {
  const sorted = firstSeen.toSorted((a, b) => a - b);
  const stepSize = Math.ceil(seeds / MAX_STEPS);
  const steps = Array.from({ length: Math.ceil(seeds / stepSize) }, (_, i) => {
    const end = Math.min((i + 1) * stepSize, seeds);
    return { start: i * stepSize, end, value: firstAbove(sorted, end - 1) * weight };
  });
  const total = sorted.length * weight;
  const chart = renderTimeChart({
    title: 'Behaviours found',
    valueLabel: 'distinct behaviours',
    scale: createLinearScale(total, Math.min(total, 4)),
    axis: { label: 'seeds run', end: seeds, format: formatThousands },
    rowHeight: 140,
    lines: [{ label: `${weight > 1 ? 'about ' : ''}${formatThousands(total)} in all`, style: 'ok', steps }],
    bands: failures.map(({ label, seed }) => ({ label, style: 'failure', start: seed + 1 })),
  });
  const note =
    'A behaviour is a type of message that a node received, with what it did in response. While the line still rises, more seeds reach new cases.';
  return `<section class="progress">${chart}<p class="rule">${note}</p></section>`;
}
