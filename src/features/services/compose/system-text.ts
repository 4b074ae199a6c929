import { dump } from 'js-yaml';
import { isPlainMap } from '../../../scenario/system-file/source.js';

/** A map of a system file. Keys without a value are left out. */
export interface SystemTextSection {
  comments?: string[];
  /** Each becomes a marked line, which keeps the file from loading. */
  todos?: string[];
  [key: string]: unknown;
}

const MAX_FLOW_LENGTH = 60;

/** Returns lines of YAML. */
export function formatSystemSection(section: SystemTextSection): string[] {
  return Object.entries(section).flatMap(([key, value]) => {
    // A group or a variable may have one of these names too, but is no list.
    if (key === 'comments' && Array.isArray(value)) return value.map((text) => `# ${text.replace(/\p{Cc}/gu, ' ')}`);
    if (key === 'todos' && Array.isArray(value))
      return value.map((text, i) => `UNFINISHED${i > 0 ? ` ${i + 1}` : ''}: ${formatScalar(text)}`);
    if (typeof value !== 'object') return value === undefined ? [] : `${key}: ${formatScalar(value)}`;
    const isMap = isPlainMap(value);
    const lines = isMap ? formatSystemSection(value) : (value as unknown[]).map(formatScalar);
    if (lines.length === 0) return [];
    const flow = lines.join(', ');
    const isShort =
      flow.length <= MAX_FLOW_LENGTH && lines.every((line) => /^(?!UNFINISHED)(\w+: )?[\w./-]+$/.test(line));
    if (isShort) return `${key}: ${isMap ? `{${flow}}` : `[${flow}]`}`;
    return [`${key}:`, ...lines.map((line) => (isMap ? `  ${line}` : `  - ${line}`))];
  });
}

function formatScalar(value: unknown): string {
  const text = dump(value, { lineWidth: -1 }).trimEnd();
  return text.includes('\n') || (text.startsWith("'") && !text.includes('"')) ? JSON.stringify(value) : text;
}
