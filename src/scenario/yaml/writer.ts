import { isExactNumber, isJsonContainer } from '../../support/exact-numbers.js';
import { withPlaceholders } from '../../support/secrets/secret-placeholders.js';
import { withPlanDigest } from '../plan-digest.js';
import { parsePlainScalar } from './scalar.js';

/**
 * Formats a scenario document as readable YAML: one line per top-level key and per entry of a list of maps, with
 * everything nested inside them in flow style.
 */
export function formatScenarioYaml(document: ScenarioFields, comment: readonly string[]): string {
  const lines = comment.map((line) => `# ${escapeNonAscii(line)}`.trimEnd());
  for (const [key, value] of Object.entries(withPlaceholders(withPlanDigest(document))))
    lines.push(...formatEntry(key, value, ''));
  return `${lines.join('\n')}\n`;
}

function formatEntry(key: string, value: unknown, indent: string): string[] {
  if (key === 'trials' && isMap(value))
    return ['trials:', ...Object.entries(value).flatMap(([name, inner]) => formatEntry(name, inner, '  '))];
  if (key === 'races' && Array.isArray(value) && value.length > 0)
    return [
      `${indent}races:`,
      ...value.flatMap(([a, b]) => [`${indent}  - - ${formatFlow(a)}`, `${indent}    - ${formatFlow(b)}`]),
    ];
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

export function formatFlow(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatFlow).join(', ')}]`;
  if (!isMap(value)) return formatScalar(value);
  return `{${Object.entries(value)
    .map(([key, inner]) => `${formatScalar(key)}: ${formatFlow(inner)}`)
    .join(', ')}}`;
}

/** Strings are unquoted only if YAML cannot read them as anything else. */
function formatScalar(value: unknown): string {
  if (isExactNumber(value)) return String(value);
  if (typeof value !== 'string') return JSON.stringify(value);
  const isPlain = /^[A-Za-z0-9][\w./ -]*$/.test(value) && !value.endsWith(' ');
  return isPlain && parsePlainScalar(value, 0, () => {}).value === value
    ? value
    : escapeNonAscii(JSON.stringify(value));
}

function isMap(value: unknown): value is ScenarioFields {
  return isJsonContainer(value) && !Array.isArray(value);
}

/**
 * Escapes everything but printable ASCII, so that text from a node cannot end a comment or move a terminal's cursor.
 */
function escapeNonAscii(text: string): string {
  return text.replace(/[^\x20-\x7e]/g, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

export type ScenarioFields = Readonly<Record<string, unknown>>;
