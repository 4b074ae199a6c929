/** Parses a function as it runs, so TypeScript has been compiled. Comments, messages and local names leave no trace in the result. */

import { createRequire } from 'node:module';
import type { AnyNode } from 'acorn';

export interface FunctionSource {
  /** An expression that evaluates to a copy of the function. */
  expression: string;
  references: OuterReference[];
  /** The properties that it reads by name, with a dot or by destructuring. */
  fields: Set<string>;
  /** Its string literals. */
  strings: Set<string>;
  /** Its comparisons of a property or a variable with a string literal, such as `result.state === 'paid'`. */
  comparisons: { name: string; text: string }[];
  /** The types of its syntax nodes, such as `ThrowStatement`. */
  syntax: Set<AnyNode['type']>;
}

/** A use of a variable that the function does not declare. */
export interface OuterReference {
  /** The variable and its properties, such as `['assert', 'equal']`. */
  path: string[];
  /** Whether it is called with nothing to test, as in `assert(false, message)`. */
  isConstantCall: boolean;
}

/** Returns undefined for a function without a source of its own, such as a bound one. */
export function parseFunction(run: object): FunctionSource | undefined {
  const { parseExpressionAt } = createRequire(import.meta.url)('acorn') as typeof import('acorn');
  const text = Function.prototype.toString.call(run);
  // A method is valid only within an object.
  for (const [code, expression] of [
    [`(${text})`, `(${text})`],
    [`({${text}})`, `Object.values({${text}})[0]`],
  ])
    try {
      const source: FunctionSource = {
        expression,
        references: [],
        fields: new Set(),
        strings: new Set(),
        comparisons: [],
        syntax: new Set(),
      };
      visit(parseExpressionAt(code, 0, { ecmaVersion: 'latest' }), [], source);
      return source;
    } catch {
      // The other form may fit.
    }
  return undefined;
}

function visit(node: AnyNode, locals: readonly string[], source: FunctionSource, isConstantCall = false): void {
  source.syntax.add(node.type);
  const path = pathOf(node);
  if (path !== undefined && !locals.includes(path[0])) return void source.references.push({ path, isConstantCall });
  for (const key of (node.type === 'ObjectPattern' ? node.properties : [node]).map(keyOf))
    if (key !== undefined && node.type !== 'Property') source.fields.add(key);
  if (node.type === 'Literal' && typeof node.value === 'string') source.strings.add(node.value);
  for (const [subject, other] of listComparedPairs(node)) {
    const name = nameOf(subject);
    if (name !== undefined && other?.type === 'Literal' && typeof other.value === 'string')
      source.comparisons.push({ name, text: other.value });
  }
  const children = childrenOf(node);
  // All but the body of a function or a `catch` declares names.
  const hasParameters = 'params' in node || node.type === 'CatchClause';
  const declarations = children.filter((child) => (hasParameters ? child !== node.body : isDeclaration(child)));
  const inner = [...locals, ...declarations.flatMap(listDeclaredNames)];
  for (const child of children)
    visit(child, inner, source, node.type === 'CallExpression' && child === node.callee && areConstant(node.arguments));
}

function listComparedPairs(node: AnyNode): [AnyNode, AnyNode | null | undefined][] {
  if (node.type === 'SwitchStatement') return node.cases.map(({ test }) => [node.discriminant, test]);
  if (node.type !== 'BinaryExpression' || !/^[!=]==?$/.test(node.operator)) return [];
  return [
    [node.left, node.right],
    [node.right, node.left],
  ];
}

function nameOf(node: AnyNode): string | undefined {
  if (node.type === 'ChainExpression') return nameOf(node.expression);
  return node.type === 'Identifier' ? node.name : keyOf(node);
}

/** Leaves out the names of properties, which are no variables. */
function childrenOf(node: AnyNode): AnyNode[] {
  return Object.entries(node)
    .filter(([key]) => Object(node).computed || (key !== 'key' && key !== 'property'))
    .flatMap(([, value]) => value)
    .filter((value) => typeof value?.type === 'string');
}

function keyOf(node: AnyNode): string | undefined {
  if (node.type !== 'MemberExpression' && node.type !== 'Property') return undefined;
  const key = node.type === 'Property' ? node.key : node.property;
  if (key.type === 'Identifier' && !node.computed) return key.name;
  return key.type === 'Literal' && typeof key.value === 'string' ? key.value : undefined;
}

function pathOf(node: AnyNode): string[] | undefined {
  if (node.type === 'Identifier') return [node.name];
  // Compilers call an import as `(0, module.name)()`.
  if (node.type === 'SequenceExpression' && node.expressions.length === 2 && node.expressions[0].type === 'Literal')
    return pathOf(node.expressions[1]);
  if (node.type !== 'MemberExpression') return undefined;
  const owner = pathOf(node.object);
  const key = keyOf(node);
  return owner === undefined || key === undefined ? undefined : [...owner, key];
}

const isDeclaration = ({ type }: AnyNode) => type === 'VariableDeclaration' || type === 'FunctionDeclaration';

function listDeclaredNames(node: AnyNode): string[] {
  if (node.type === 'Identifier') return [node.name];
  if (node.type === 'VariableDeclarator' || node.type === 'FunctionDeclaration') return listDeclaredNames(node.id!);
  if (node.type === 'AssignmentPattern') return listDeclaredNames(node.left);
  return node.type === 'Property' ? listDeclaredNames(node.value) : childrenOf(node).flatMap(listDeclaredNames);
}

function areConstant(parameters: readonly AnyNode[]): boolean {
  const isFalse = parameters[0]?.type === 'Literal' && parameters[0].value === false;
  return isFalse || parameters.every(({ type }) => type === 'Literal' || type === 'TemplateLiteral');
}
