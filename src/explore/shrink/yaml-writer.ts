import { parsePlainScalar } from '../../scenario/yaml/scalar.js';
import type { ScenarioFields } from './candidate.js';

/**
 * A scenario's document as YAML that people like to read: a key a line, the entries of lists of maps one below the other,
 * all that is inside them on one line.
 */
export function formatScenarioYaml(document: ScenarioFields, comment: readonly string[]): string {
  const lines = comment.map((line) => `# ${escapeNonAscii(line)}`.trimEnd());
  for (const [key, value] of Object.entries(document)) lines.push(...formatEntry(key, value, ''));
  return `${lines.join('\n')}\n`;
}

function formatEntry(key: string, value: unknown, indent: string): string[] {
  if (!Array.isArray(value) || !value.some(isMap)) return [`${indent}${formatScalar(key)}: ${formatFlow(value)}`];
  const childIndent = `${indent}  `;
  return [
    `${indent}${formatScalar(key)}:`,
    ...value.flatMap((item) => {
      const group = isMap(item) ? Object.entries(item) : [];
      const isList = group.length === 1 && Array.isArray(group[0]![1]) && group[0]![1].some(isMap);
      if (!isList) return [`${childIndent}- ${formatFlow(item)}`];
      const [first, ...rest] = formatEntry(group[0]![0], group[0]![1], `${childIndent}  `);
      return [`${childIndent}- ${first!.trimStart()}`, ...rest];
    }),
  ];
}

function formatFlow(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatFlow).join(', ')}]`;
  if (!isMap(value)) return formatScalar(value);
  return `{${Object.entries(value)
    .map(([key, inner]) => `${formatScalar(key)}: ${formatFlow(inner)}`)
    .join(', ')}}`;
}

/** Texts go without quotes where nobody can take them for something else. */
function formatScalar(value: unknown): string {
  if (typeof value !== 'string') return JSON.stringify(value);
  const isPlain = /^[A-Za-z0-9][\w./ -]*$/.test(value) && !value.endsWith(' ');
  return isPlain && parsePlainScalar(value, 0, () => {}).value === value
    ? value
    : escapeNonAscii(JSON.stringify(value));
}

function isMap(value: unknown): value is ScenarioFields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** No text of a node may end a comment or move a cursor: what is not plain ASCII is spelt out, as JSON and YAML do. */
function escapeNonAscii(text: string): string {
  return text.replace(/[^\x20-\x7e]/g, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
