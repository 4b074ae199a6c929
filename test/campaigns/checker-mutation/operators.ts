import { createRequire } from 'node:module';
import type { BinaryExpression, CallExpression, IfStatement, LogicalExpression, Node } from '@babel/types';

// The named exports of this CommonJS package are not visible to an ES module import.
const { isExpression, isFunction } = createRequire(import.meta.url)('@babel/types') as typeof import('@babel/types');

/** One mutation of a piece of source code. */
export interface SourceEdit {
  kind: string;
  /** The replaced range of the text, from `start` (inclusive) to `end` (exclusive). */
  start: number;
  end: number;
  after: string;
}

const BOUNDARY_SWAP: Readonly<Record<string, string>> = { '<': '<=', '<=': '<', '>': '>=', '>=': '>' };
const OPPOSITE: Readonly<Record<string, string>> = {
  '<': '>=',
  '<=': '>',
  '>': '<=',
  '>=': '<',
  '===': '!==',
  '!==': '===',
};

/** Returns the possible mutations of a syntax node. `ancestors` are its enclosing nodes, outermost first. */
export function sourceEditsOf(node: Node, ancestors: readonly Node[], text: string): SourceEdit[] {
  const source = (part: Node): string => text.slice(part.start!, part.end!);
  const change = (kind: string, part: Node, after: string): SourceEdit[] =>
    after === source(part) ? [] : [{ kind, start: part.start!, end: part.end!, after }];
  switch (node.type) {
    case 'BinaryExpression':
      return mutateComparison(node, text);
    case 'LogicalExpression':
      if (node.operator === '??') return [];
      return [withOperator('logical operator swapped', node, node.operator === '&&' ? '||' : '&&', text)];
    case 'IfStatement':
      return [...change('condition inverted', node.test, `!(${source(node.test)})`), ...dropGuard(node)];
    case 'NumericLiteral':
      return change('off by one', node, String(node.value + 1));
    case 'BooleanLiteral':
      return change('condition inverted', node, String(!node.value));
    case 'UnaryExpression':
      return node.operator === '!' ? change('condition inverted', node, `(${source(node.argument)})`) : [];
    case 'ForOfStatement':
      return change('first element skipped', node.right, `[...${source(node.right)}].slice(1)`);
    case 'ReturnStatement': {
      const enclosingFunction = ancestors.findLast((outer) => isFunction(outer));
      if (!node.argument || enclosingFunction === undefined || !returnsArray(enclosingFunction, source)) return [];
      return change('list emptied', node.argument, '[]');
    }
    case 'CallExpression':
      return mutateCall(node, source);
    default:
      return [];
  }
}

function mutateComparison(node: BinaryExpression, text: string): SourceEdit[] {
  const changes: SourceEdit[] = [];
  const boundary = BOUNDARY_SWAP[node.operator];
  const opposite = OPPOSITE[node.operator];
  if (boundary !== undefined) changes.push(withOperator('boundary moved', node, boundary, text));
  if (opposite !== undefined) changes.push(withOperator('comparison flipped', node, opposite, text));
  return changes;
}

function withOperator(
  kind: string,
  node: BinaryExpression | LogicalExpression,
  other: string,
  text: string,
): SourceEdit {
  const [start, end] = [node.start!, node.end!];
  const at = text.indexOf(node.operator, node.left.end!);
  const after = `(${text.slice(start, at)}${other}${text.slice(at + node.operator.length, end)})`;
  return { kind, start, end, after };
}

/** Deletes an `if` statement whose body is only a return, continue or break. */
function dropGuard(node: IfStatement): SourceEdit[] {
  const { consequent, alternate } = node;
  const only = consequent.type === 'BlockStatement' && consequent.body.length === 1 ? consequent.body[0]! : consequent;
  const isGuard = /^(Return|Continue|Break)Statement$/.test(only.type) && !alternate;
  return isGuard ? [{ kind: 'guard dropped', start: node.start!, end: node.end!, after: ';' }] : [];
}

function mutateCall(node: CallExpression, source: (part: Node) => string): SourceEdit[] {
  const { callee } = node;
  if (callee.type === 'MemberExpression' && source(callee.object) === 'findings') {
    const method = source(callee.property);
    if (!/^(violation|unjudged|warn)/.test(method)) return [];
    return [{ kind: `${method} dropped`, start: node.start!, end: node.end!, after: 'undefined' }];
  }
  const [a, b] = node.arguments.slice(-2);
  // Parentheses are outside an argument's source range, so a swap would leave them behind.
  const isPlain = (part: Node): boolean =>
    isExpression(part) && !/Function|Literal/.test(part.type) && part.extra?.parenthesized !== true;
  if (a === undefined || b === undefined || !isPlain(a) || !isPlain(b) || source(a) === source(b)) return [];
  return [{ kind: 'arguments swapped', start: a.start!, end: b.end!, after: `${source(b)}, ${source(a)}` }];
}

function returnsArray(fn: Node, source: (part: Node) => string): boolean {
  const type = 'returnType' in fn && fn.returnType ? source(fn.returnType) : '';
  return /(\[\]|\bArray<.*>)$/.test(type);
}
