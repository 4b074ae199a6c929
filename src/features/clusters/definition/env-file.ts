/** Files of variables, and the interpolation of variables, as the Compose specification defines them. */

/** `{env:FILE:NAME}` stands for a variable in a file, so that a system file need not contain its value. */
export const ENV_REFERENCE = /(?<![$\\])\{env:([^:{}\n]+):([\w.-]+)\}/g;

/** `{file:./PATH}` stands for the text of a file, such as a secret of Compose. The dot sets it apart from a GraphQL argument. */
export const FILE_REFERENCE = /(?<![$\\])\{file:(\.\.?\/[^{}\n]+)\}/g;

/** Returns the value of a variable, or undefined if it is unset. `operator` is `-`, `+`, `?` or empty. */
export type VariableLookup = (name: string, operator: string) => string | undefined;

/** Replaces `$NAME`, `${NAME}`, `$$` and the forms with an operator, such as `${NAME:-DEFAULT}`, which may be nested. */
export function interpolateVariables(text: string, lookUp: VariableLookup): string {
  const pattern = /\$(?:\$|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?:(?=\})|(:?)([-+?])))/g;
  let result = '';
  let position = 0;
  for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
    const [, bare, braced, colon, operator = ''] = match;
    const end = braced === undefined ? pattern.lastIndex - 1 : findClosingBrace(text, pattern.lastIndex);
    if (end < 0) break;
    const name = bare ?? braced;
    const value = name === undefined ? '$' : lookUp(name, operator);
    const isSet = value !== undefined && !(colon && value === '');
    result += text.slice(position, match.index);
    if (operator === (isSet ? '+' : '-')) result += interpolateVariables(text.slice(pattern.lastIndex, end), lookUp);
    else result += value ?? '';
    position = pattern.lastIndex = end + 1;
  }
  return result + text.slice(position);
}

/** Returns the index of the brace that closes the one before `from`, or -1. */
export function findClosingBrace(text: string, from: number): number {
  for (let at = from, depth = 1; at < text.length; at++) {
    if (text[at] === '{') depth++;
    else if (text[at] === '}' && --depth === 0) return at;
  }
  return -1;
}

const ASSIGNMENT =
  /^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*[=:](?:[ \t]*'((?:\\.|[^'\\])*)'|[ \t]*"((?:\\.|[^"\\])*)"|(.*))/gm;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '\\': '\\', '"': '"', $: '$$' };

/** A value may refer to the lines before it, and to `outer`. */
export function parseEnvFile(text: string, outer: ReadonlyMap<string, string> = new Map()): Map<string, string> {
  const variables = new Map<string, string>();
  const lookUp = (name: string) => variables.get(name) ?? outer.get(name);
  for (const [, name, single, double, plain = ''] of text.matchAll(ASSIGNMENT)) {
    const value = double?.replace(/\\(.)/g, (all, c) => ESCAPES[c] ?? all) ?? plain.replace(/\s#.*/, '').trim();
    variables.set(name!, single?.replaceAll("\\'", "'") ?? interpolateVariables(value, lookUp));
  }
  return variables;
}
