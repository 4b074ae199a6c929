import { collapseRanges } from '../../support/text/collapse-ranges.js';
import type { System } from '../../system/system.js';
import { formatFlowValue, listSampleNames } from './samples.js';
import { formatTopicLine, listOperationTopics, propertiesOf } from './topics.js';

const MAX_SHOWN_OPERATIONS = 4;
const MAX_SHOWN_ACCOUNTS = 10;

/**
 * Returns the lines that show a complete scenario for a system. An author who has guessed the wrong system or the wrong operations
 * must write the file anew, which errors about single lines do not help with.
 */
export function describeStarterScenario(name: string, system: System): string[] {
  const config = chooseConfig(system);
  const names = listSampleNames({ config }, system);
  const accounts = collapseRanges(names.account).slice(0, MAX_SHOWN_ACCOUNTS).join(', ');
  const operations = listOperationTopics(system, names)
    .filter((operation) => system.operations[operation.name]!.feature === undefined)
    .slice(0, MAX_SHOWN_OPERATIONS);
  const mix = system.defaultMix ?? Object.fromEntries(operations.map((operation) => [operation.name, 1]));
  const first = operations[0]?.line ?? '';
  const last = names.node.at(-1);
  const lines = [
    `system: ${name}`,
    `nodes: ${names.node.length}  # named ${names.node.join(', ')}`,
    ...(config ? [`config: ${formatFlowValue(config)}  # the accounts are: ${accounts}`] : []),
    'steps:',
    ...operations.map((operation) => `  - ${formatTopicLine(operation)}`),
    `  - partition: {isolate: ${last}}  # a fault lasts until it is healed`,
    '  - wait: 100ms',
    '  - heal: all',
    '  - together:',
    ...['c1', 'c2'].map((client) => `      - ${first.replace('client: c1', `client: ${client}`)}`),
    '# Or, instead of steps:',
    `# workload: {clients: 3, operations: 30, mix: ${formatFlowValue(mix)}}`,
    `# faults: [{at: 20ms, for: 100ms, pause: ${last}}]`,
  ];
  return [`a complete scenario for ${name}:`, ...lines.map((line) => `  ${line}`)];
}

function chooseConfig({ configSchema }: System): object | undefined {
  const settings = propertiesOf(Object(configSchema));
  if ('balances' in settings) return { balances: { alice: 100, bob: 100 } };
  return 'initialBalance' in settings ? { initialBalance: 100 } : undefined;
}
