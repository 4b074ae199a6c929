/** Writes a protocol as the type argument of `serve`, for the built-in systems and for system files alike. */

import { formatTsconfig, NODE_TOOLS } from '../manifest.js';
import { describeMissingHandler, type SkeletonLanguage } from './language.js';
import type { ProtocolDescription, ProtocolEntry, ProtocolMessage } from './protocol.js';
import type { Shape } from './shape.js';
import { quoteSourceString, toCommentSentence, toPascalCase } from './source-text.js';

const NODE_MODULE = "'touchstone/node'";

export function protocolNameOf(system: string): string {
  return `${toPascalCase(system)}Protocol`;
}

/** `otherMembers` are lines of the interface that the description lacks. */
export function formatProtocolInterface(protocol: ProtocolDescription, otherMembers: readonly string[]): string {
  const { name, says, config, messages, events } = protocol;
  const replies = messages
    .filter(({ name, replies }) => replies.length > 0 && replies.join() !== `${name}_ok`)
    .map(({ name, replies }) => `${formatKey(name)}: ${replies.map(quote).join(' | ')};`);
  const members = [
    ...otherMembers,
    ...(config ? [`config: ${formatFields(config)};`] : []),
    ...formatSection('messages', messages.flatMap(formatEntry)),
    ...formatSection('replies', replies),
    ...formatSection('events', events.flatMap(formatEntry)),
  ];
  return [formatDoc(says), `export interface ${protocolNameOf(name)} {`, ...indent(members), '}'].join('\n');
}

const quote = (text: string) => quoteSourceString(text, "'");
const indent = (lines: string[]) => lines.map((line) => `  ${line}`);
const formatDoc = (text: string) => `/** ${toCommentSentence(text)} */`;
const formatKey = (key: string) => (/^[a-z_]\w*$/i.test(key) ? key : quote(key));
const formatSection = (name: string, lines: string[]) =>
  lines.length === 0 ? [] : [`${name}: {`, ...indent(lines), '};'];

function formatEntry({ name, says, fields }: ProtocolEntry): string[] {
  return [formatDoc(says), `${formatKey(name)}: ${formatFields(fields)};`];
}

function formatFields(shape: Shape): string {
  if (shape.kind === 'union') return shape.options.map(formatFields).join(' | ');
  return shape.kind === 'record' ? formatShape(shape) : 'object';
}

function formatShape(shape: Shape): string {
  switch (shape.kind) {
    case 'literal':
      return typeof shape.value === 'string' ? quote(shape.value) : String(shape.value);
    case 'list':
      return formatShape(shape.item).includes('|')
        ? `Array<${formatShape(shape.item)}>`
        : `${formatShape(shape.item)}[]`;
    case 'tuple':
      return `[${shape.items.map(formatShape).join(', ')}]`;
    case 'map':
      return `Record<string, ${formatShape(shape.value)}>`;
    case 'record': {
      const fields = shape.fields.map(
        (one) => `${formatKey(one.name)}${one.isRequired ? '' : '?'}: ${formatShape(one.shape)}`,
      );
      return `{ ${fields.join('; ')} }`;
    }
    case 'union':
      return shape.options.map(formatShape).join(' | ');
    default:
      return shape.kind === 'integer' ? 'number' : shape.kind;
  }
}

function formatTypes(protocol: ProtocolDescription): string {
  const services = protocol.hasServices ? [`services: import(${NODE_MODULE}).EchoProtocol['services'];`] : [];
  return `${formatProtocolInterface(protocol, services)}\n`;
}

function formatHandlers({ messages }: ProtocolDescription, nodeFile: string): string {
  function formatHandler(message: ProtocolMessage): string[] {
    const { name, says, replies, isReply } = message;
    const text = quote(describeMissingHandler(message, nodeFile));
    return [
      formatDoc(replies.length === 0 ? says : `${toCommentSentence(says)} Reply with ${replies.join(' or ')}`),
      `${formatKey(name)}(message) {`,
      isReply ? `  throw new Error(${text});` : `  unimplemented(message, ${text});`,
      '},',
    ];
  }
  return indent(indent(messages.filter((one) => one.needsHandler).flatMap(formatHandler))).join('\n');
}

const INTRODUCTION = `// This function runs each time the node starts. Keep the node's state in it, and log with console.error.
// The types are not checked at run time, so answer a malformed request with error 12.`;

const OWN_MESSAGES =
  '// Add the messages that your nodes send each other, as in `{ messages: { gossip: { values: number[] } } }`.';

export const TYPESCRIPT_SKELETON: SkeletonLanguage = {
  typesFile: 'src/protocol.ts',
  nodeFile: 'src/node.ts',
  comment: '//',
  command: 'node src/node.ts',
  transport: 'stdio',
  prepare: ['npx tsc'],
  tools: NODE_TOOLS,
  formatTypes,
  formatSkeleton(protocol) {
    const name = protocolNameOf(protocol.name);
    const alias = protocol.allowsOwnMessages
      ? `${OWN_MESSAGES}\ntype Protocol = ${name} & { messages: object };`
      : `type Protocol = ${name};`;
    const node = `import { type BodyOf, type Handlers, type Message, serve } from ${NODE_MODULE};
import type { ${name} } from './protocol.ts';

${alias}

${INTRODUCTION}
serve<Protocol>((node, config): Handlers<Protocol> => {
  function unimplemented(message: Message<BodyOf<Protocol>>, text: string): void {
    node.reply(message, { type: 'error', code: 10, text });
  }

  return {
${formatHandlers(protocol, this.nodeFile)}
  };
});
`;
    return { [this.nodeFile]: node, 'tsconfig.json': formatTsconfig(['src']) };
  },
};

export const JAVASCRIPT_SKELETON: SkeletonLanguage = {
  typesFile: 'src/protocol.d.mts',
  nodeFile: 'src/node.mjs',
  comment: '//',
  command: 'node src/node.mjs',
  transport: 'stdio',
  prepare: [],
  tools: [],
  formatTypes,
  formatSkeleton(protocol) {
    const name = protocolNameOf(protocol.name);
    const node = `import { serve } from ${NODE_MODULE};

/** @import { ${name} } from './protocol.mjs' */

${INTRODUCTION}
/** @type {import(${NODE_MODULE}).NodeProgram<${name}['config'], ${name}>} */
const program = (node, config) => {
  const unimplemented = (message, text) => node.reply(message, { type: 'error', code: 10, text });

  return {
${formatHandlers(protocol, this.nodeFile)}
  };
};

serve(program);
`;
    return { [this.nodeFile]: node };
  },
};
