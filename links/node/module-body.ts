/**
 * V8 compiles and optimizes an ES module anew for each instance, which costs a hosted run a fifth of its time. All calls of one
 * function share that work. So where it makes no difference, a module is split into a function with its body, and a few lines that
 * import, call the function and export its results.
 */
import { compileFunction } from 'node:vm';
import type * as Acorn from 'acorn';
import { realRequire, type Untyped } from './real.js';

export interface SplitModule {
  /** An ES module that calls `import.meta.runBody` with the imported values, and exports the values that it returns. */
  header: string;
  /** The source of a function, with every token at its original position if the first line does not count. */
  body: string;
  /** `import.meta`, and then the imports. */
  parameters: string[];
  /** The specifiers of static imports. The body gets copies of their exports, so those must be final when it starts. */
  dependencies: string[];
}

const META = '$importMeta';

function parseModule(text: string, onToken: Acorn.Token[] = []): Acorn.Program {
  return (realRequire('acorn') as typeof Acorn).parse(text, { ecmaVersion: 'latest', sourceType: 'module', onToken });
}

/** Returns the line of a module's first syntax error, if it has one. */
export function findSyntaxErrorLine(text: string): number | undefined {
  try {
    return void parseModule(text);
  } catch (error) {
    return Object(error).loc?.line;
  }
}

/** Returns undefined if the module has a top-level `await`, assigns to an import, or has an export that can change or has no name. */
export function splitModule(text: string): SplitModule | undefined {
  const tokens: Acorn.Token[] = [];
  let program: Acorn.Program;
  try {
    program = parseModule(text, tokens);
  } catch {
    return undefined;
  }
  const characters = text.replace(/^#!/, '//').split('');
  /** The semicolon keeps the statements before and after the gap apart. */
  const replace = (start: number, end: number, by = ';') => {
    for (let at = start; at < end; at++)
      if (characters[at] !== '\n') characters[at] = at < start + by.length ? '' : ' ';
    characters[start] = by;
  };
  const header: string[] = [];
  const imports: string[] = [];
  const dependencies: string[] = [];
  const exports: { local: string; name: string }[] = [];
  const declared = new Set<string>();

  for (const statement of program.body) {
    const { type, start, end } = statement;
    if ('source' in statement && statement.source) {
      header.push(text.slice(start, end));
      dependencies.push(String(statement.source.value));
      if (type === 'ImportDeclaration') imports.push(...statement.specifiers.map(({ local }) => local.name));
      replace(start, end);
    } else if ('declaration' in statement && statement.declaration) {
      const names = listDeclaredNames(statement.declaration);
      if (names === undefined) return undefined;
      for (const local of names) {
        declared.add(local);
        exports.push({ local, name: type === 'ExportDefaultDeclaration' ? 'default' : local });
      }
      replace(start, statement.declaration.start);
    } else if (type === 'ExportNamedDeclaration') {
      const sourceOf = (node: Acorn.Node) => text.slice(node.start, node.end);
      for (const { local, exported } of statement.specifiers)
        exports.push({ local: sourceOf(local), name: sourceOf(exported) });
      replace(start, end);
    } else for (const name of listDeclaredNames(statement) ?? []) declared.add(name);
  }
  if (!exports.every(({ local }) => declared.has(local) || imports.includes(local))) return undefined;
  // A parameter would accept an assignment that an import refuses.
  const assigned = collectAssignedNames(program, new Set());
  if (imports.some((name) => assigned.has(name))) return undefined;
  // Exports are copied when the body ends. Until then they may change, as compiled enums and decorated classes do.
  const assignedLater = collectAssignedNames(listDeferredCode(program), new Set());
  if (exports.some(({ local }) => assignedLater.has(local))) return undefined;

  const labelAt = (index: number) => tokens[index]?.type.label;
  for (const [index, { start }] of tokens.entries())
    if (labelAt(index) === 'import' && labelAt(index + 1) === '.' && !['.', '?.'].includes(labelAt(index - 1)!))
      replace(start, tokens[index + 2].end, META);
  const code = characters.join('');
  if (!runsInFunction(code)) return undefined;
  header.push(
    `const [${exports.map((_, index) => `$export${index}`)}] = import.meta.runBody(${imports})`,
    `export {${exports.map(({ name }, index) => `$export${index} as ${name}`)}}`,
  );
  return {
    header: header.join(';\n'),
    body: `'use strict';\n${code}\n;return [${exports.map(({ local }) => local)}];`,
    parameters: [META, ...imports],
    dependencies,
  };
}

/** Returns the names that a statement declares, if they are functions, classes or plain variables. */
function listDeclaredNames(node: Acorn.AnyNode): string[] | undefined {
  if (node.type === 'FunctionDeclaration' || node.type === 'ClassDeclaration')
    return node.id ? [node.id.name] : undefined;
  if (node.type !== 'VariableDeclaration') return undefined;
  const names = node.declarations.flatMap(({ id }) => (id.type === 'Identifier' ? id.name : []));
  return names.length === node.declarations.length ? names : undefined;
}

/** Returns the outermost functions and class fields, which may run after the module's body. */
function listDeferredCode(node: Untyped): Acorn.Node[] {
  if (typeof node !== 'object' || node === null) return [];
  return /Function|PropertyDefinition/.test(node.type) ? [node] : Object.values(node).flatMap(listDeferredCode);
}

/** By type of syntax node: the child that it assigns to. */
const TARGET_KEYS: Record<string, string> = {
  AssignmentExpression: 'left',
  UpdateExpression: 'argument',
  ForInStatement: 'left',
  ForOfStatement: 'left',
};

/** Adds every name that `node` may assign to, in any scope, and returns `names`. */
function collectAssignedNames(node: Untyped, names: Set<string>, isTarget = false): Set<string> {
  if (isTarget && node.type === 'Identifier') names.add(node.name);
  const isPattern = isTarget && node.type !== 'MemberExpression' && node.type !== 'VariableDeclaration';
  for (const [key, child] of Object.entries(node))
    if (typeof child === 'object' && child !== null)
      collectAssignedNames(child, names, isPattern || TARGET_KEYS[node.type] === key);
  return names;
}

/** A static block forbids the two words whose meaning would change in a function: `await` and `arguments`. */
function runsInFunction(code: string): boolean {
  try {
    compileFunction(`(class { static {${code}\n} })`);
    return true;
  } catch {
    return false;
  }
}
