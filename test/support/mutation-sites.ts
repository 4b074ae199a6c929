import { parse } from '@babel/parser';

/** One small change to a source file: the text from `start` to `end` is replaced with `to`. */
export interface MutationSite {
  operator: MutationOperator;
  line: number;
  start: number;
  end: number;
  from: string;
  to: string;
}

/** `delete` replaces a statement. Every other operator replaces a whole expression. */
export type MutationOperator = keyof typeof OPERATORS;

interface SyntaxNode {
  type: string;
  start: number;
  end: number;
  loc: { start: { line: number } };
  operator?: string;
  name?: string;
  value?: unknown;
  computed?: boolean;
  left: SyntaxNode;
  right: SyntaxNode;
  test: SyntaxNode;
  argument: SyntaxNode;
  callee?: SyntaxNode;
  property?: SyntaxNode;
}

/** Returns the changes that an operator makes at a node, each as the node to replace and its new text. */
type Operator = (node: SyntaxNode, source: string) => [SyntaxNode, string][];

const STATEMENTS = ['ExpressionStatement', 'ReturnStatement', 'ContinueStatement', 'BreakStatement'];
const OPPOSITE_METHODS = bothWays({ min: 'max', some: 'every' });
/** Larger numbers are budgets and sizes, whose exact values do not matter. */
const MAX_SMALL_CONSTANT = 3;

const OPERATORS = {
  delete: (node) => (STATEMENTS.includes(node.type) ? [[node, ';']] : []),
  force: ({ type, test }) =>
    type === 'IfStatement' || type === 'ConditionalExpression' ? ['true', 'false'].map((to) => [test, to]) : [],
  boundary: swapOperator({ '<': '<=', '>': '>=' }),
  sign: swapOperator({ '+': '-', '+=': '-=' }),
  logic: swapOperator({ '&&': '||' }),
  equality: swapOperator({ '===': '!==' }),
  'drop-one': (node, source) =>
    (node.operator === '+' || node.operator === '-') && node.right?.value === 1
      ? [[node, `(${textOf(node.left, source)})`]]
      : [],
  'drop-not': (node, source) => (node.operator === '!' ? [[node, `(${textOf(node.argument, source)})`]] : []),
  boolean: (node) => (node.type === 'BooleanLiteral' ? [[node, String(!node.value)]] : []),
  constant(node) {
    const value = node.value as number;
    return node.type === 'NumericLiteral' && value <= MAX_SMALL_CONSTANT ? [[node, String(value + 1)]] : [];
  },
  method(node, source) {
    const { property, computed } = node.callee ?? {};
    const opposite = OPPOSITE_METHODS.get(property?.name);
    if (property === undefined || computed === true || opposite === undefined) return [];
    return [[node, source.slice(node.start, property.start) + opposite + source.slice(property.end, node.end)]];
  },
} satisfies Record<string, Operator>;

/** Lists every mutation of a JavaScript or TypeScript module, outer ones before those within them. Types are not mutated. */
export function findMutationSites(source: string, language: 'javascript' | 'typescript'): MutationSite[] {
  const sites: MutationSite[] = [];
  function visit(node: SyntaxNode): void {
    if (node.type === 'TSLiteralType') return;
    for (const [operator, mutate] of Object.entries(OPERATORS) as [MutationOperator, Operator][])
      for (const [target, to] of mutate(node, source)) {
        const { start, end, loc } = target;
        const from = textOf(target, source);
        if (from !== to) sites.push({ operator, line: loc.start.line, start, end, from, to });
      }
    for (const [field, value] of Object.entries(node)) {
      const isPropertyName = field === 'key' && node.computed !== true;
      if (!isPropertyName) for (const child of [value].flat()) if (typeof child?.type === 'string') visit(child);
    }
  }
  const plugins = language === 'typescript' ? [language] : [];
  visit(parse(source, { sourceType: 'module', plugins, attachComment: false }).program as unknown as SyntaxNode);
  return sites.sort((a, b) => a.start - b.start || b.end - a.end);
}

/** Returns the source with one mutation. */
export function applyMutation(source: string, { start, end, to }: MutationSite): string {
  return source.slice(0, start) + to + source.slice(end);
}

/** The parentheses keep the grouping, because the new operator may bind differently. */
function swapOperator(pairs: Record<string, string>): Operator {
  const opposites = bothWays(pairs);
  return (node, source) => {
    const opposite = opposites.get(node.operator);
    if (opposite === undefined || node.type === 'UnaryExpression') return [];
    const [left, right] = [node.left, node.right].map((side) =>
      /Identifier|Literal|Member|Call|NonNull/.test(side.type) ? textOf(side, source) : `(${textOf(side, source)})`,
    );
    const swapped = `${left} ${opposite} ${right}`;
    return [[node, node.type === 'LogicalExpression' ? `(${swapped})` : swapped]];
  };
}

function bothWays(pairs: Record<string, string>): Map<string | undefined, string> {
  return new Map(Object.entries(pairs).flatMap(([a, b]) => [[a, b] as const, [b, a] as const]));
}

function textOf({ start, end }: SyntaxNode, source: string): string {
  return source.slice(start, end);
}
