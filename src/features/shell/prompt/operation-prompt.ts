import { parseExactJson } from '../../../history/json/exact-json.js';
import { traitsOf } from '../../../history/traits.js';
import { didYouMean } from '../../../support/text/did-you-mean.js';
import type { ClientOperation } from '../../../system/clients/operation.js';
import type { System } from '../../../system/system.js';
import type { AssignmentOperation, AssignmentPrinter } from '../../courses/course/assignment.js';
import type { Prompt, PromptCommand } from '../../courses/course/prompt.js';
import { findPromptCommand, promptLineError, promptUsageError } from '../../courses/course/prompt-line.js';

interface ArgumentSchema {
  type?: string | string[];
  format?: string;
  enum?: unknown[];
  minimum?: number;
}

interface OperationCommand extends PromptCommand {
  operation: string;
  /** In the order in which they are typed without their names: the required ones first. */
  parameters: Map<string, ArgumentSchema>;
  required: readonly string[];
}

/**
 * Returns the prompt of a system without an assignment: one command for each operation. A line such as
 * `transfer a1 a2 amount=5 @n2 @c7` has arguments by position or by name, and may choose the node and the client.
 */
export function createOperationPrompt(system: System): Prompt {
  const commands = Object.entries(system.operations).map(([name, operation]) => describeOperation(name, operation));
  const doCommand: PromptCommand = {
    name: 'do',
    usage: 'do OPERATION [VALUE...] [NAME=VALUE...] [@NODE] [@CLIENT]',
    description:
      'Invoke an operation. "do" is needed only if a command below has the same name. Values are words or JSON. The default node is n1, and its client is c1.',
    example: `do ${commands[0]?.example} @n2`,
  };
  return {
    commands: [...commands, doCommand],
    defaultDeployment: {
      nodes: Array.from(
        { length: system.spec.members?.count ?? 3 },
        (_, i) => `n${traitsOf(system.spec).firstNodeNumber + i}`,
      ),
      config: {},
    },
    open: (deployment) => ({
      parse(line) {
        const typed = splitValues(line);
        if (typed.length === 0) return { commands: [] };
        const [word, ...rest] = typed[0]!.toLowerCase() === 'do' ? typed.slice(1) : typed;
        if (word === undefined) throw promptUsageError(doCommand);
        const command = findPromptCommand(commands, word) as OperationCommand;
        const defaultNode = deployment.nodes.includes('n1') ? 'n1' : deployment.nodes[0]!;
        return { commands: [{ do: parseInvocation(command, rest, defaultNode), line: 1 }] };
      },
      load: () => [],
      flush: () => ({ restart: deployment, commands: [] }),
    }),
  };
}

/** Prints the outcome of each operation, with its result as JSON. */
export function createOperationPrinter(): AssignmentPrinter {
  return {
    onStart: () => [],
    onEvent() {},
    onReply(_operation, reply) {
      if ('result' in reply) return [`ok ${JSON.stringify(reply.result)}`];
      return [reply.isOpen ? `outcome unknown (${reply.why})` : `failed: ${reply.why}`];
    },
    finalOutput: () => [],
    print: () => [],
  };
}

function describeOperation(name: string, { says, arguments: schema }: ClientOperation): OperationCommand {
  const { properties = {}, required = [] } = schema as {
    properties?: Record<string, ArgumentSchema>;
    required?: string[];
  };
  const optional = Object.keys(properties).filter((key) => !required.includes(key));
  const parameters = new Map([...required, ...optional].map((key) => [key, properties[key] ?? {}]));
  const usage = [name, ...required.map((key) => key.toUpperCase()), ...optional.map((key) => `[${key}=VALUE]`)];
  return {
    name: name.toLowerCase(),
    usage: usage.join(' '),
    description: `${says.charAt(0).toUpperCase()}${says.slice(1).replace(/\.?$/, '.')}`,
    example: [name, ...required.map((key) => exampleValue(key, parameters.get(key)!))].join(' '),
    keywords: [...parameters.keys()].map((key) => `${key}=`),
    operation: name,
    parameters,
    required,
  };
}

function exampleValue(name: string, { type, format, enum: choices, minimum = 1 }: ArgumentSchema): string {
  if (choices !== undefined) return typeof choices[0] === 'string' ? choices[0] : JSON.stringify(choices[0]);
  if (format === 'account') return name.toUpperCase();
  if (type === 'integer' || type === 'number') return String(minimum);
  return { array: '[]', object: '{}', boolean: 'true' }[String(type)] ?? name.toUpperCase();
}

function parseInvocation(
  command: OperationCommand,
  words: readonly string[],
  defaultNode: string,
): AssignmentOperation {
  const { operation, parameters, required } = command;
  const target: { at: string; client?: string } = { at: defaultNode };
  const named = new Map<string, string>();
  const positional: string[] = [];
  for (const word of words) {
    const [, name, value] = /^([\w-]+)=(.*)$/s.exec(word) ?? [];
    if (/^@c\d+$/.test(word)) target.client = word.slice(1);
    else if (word.startsWith('@')) target.at = word.slice(1);
    else if (name === undefined) positional.push(word);
    else if (named.has(name)) throw promptLineError(`${name} is given twice`);
    else if (parameters.has(name)) named.set(name, value!);
    else {
      const nearest = didYouMean(name, [...parameters.keys()]);
      const hint = nearest === undefined ? `usage: ${command.usage}` : `did you mean ${nearest}?`;
      throw promptLineError(`${operation} has no argument ${name}; ${hint}`);
    }
  }
  const unnamed = [...parameters.keys()].filter((name) => !named.has(name));
  if (positional.length > unnamed.length) throw promptUsageError(command);
  for (const [index, word] of positional.entries()) named.set(unnamed[index]!, word);
  if (required.some((name) => !named.has(name))) throw promptUsageError(command);
  const args = [...named].map(([name, word]) => [name, parseValue(word, parameters.get(name)!)]);
  // An unknown node has no client of its own, and the error must be about the node.
  // c0 is the harness wherever n0 exists.
  const client = target.client ?? (/^n[1-9]\d*$/.test(target.at) ? `c${target.at.slice(1)}` : 'c1');
  return { at: target.at, client, operation, arguments: Object.fromEntries(args), isTyped: true };
}

/** A word is JSON if it parses as JSON, unless the argument must be a string. */
function parseValue(word: string, { type }: ArgumentSchema): unknown {
  if (type === 'string' && !word.startsWith('"')) return word;
  try {
    return parseExactJson(word);
  } catch {
    if (/^["[{]/.test(word)) throw promptLineError(`${word} is not valid JSON`);
    return word;
  }
}

/** Splits a line at spaces outside of quotes and brackets. `#` at the start of a word begins a comment. */
function splitValues(line: string): string[] {
  const words = [''];
  let depth = 0;
  for (const [token] of line.matchAll(/"(?:[^"\\]|\\.)*"?|./gs)) {
    if (depth === 0 && token === '#' && words.at(-1) === '') break;
    if ('[{'.includes(token)) depth++;
    if (']}'.includes(token) && depth > 0) depth--;
    if (depth === 0 && token.trim() === '') words.push('');
    else words[words.length - 1] += token;
  }
  return words.filter((word) => word !== '');
}
