/** Writes a protocol as Python's typed dictionaries. */

import { readExample } from '../starter.js';
import { describeMissingHandler, nameProtocolTypes, type SkeletonLanguage } from './language.js';
import type { ProtocolDescription } from './protocol.js';
import { mergeRecordOptions, type Shape, type ShapeField } from './shape.js';
import {
  createIdentifierScope,
  quoteSourceString,
  toCommentSentence,
  toPascalCase,
  toSnakeCase,
} from './source-text.js';

const KEYWORDS =
  `False None True and as assert async await break class continue def del elif else except finally for from global if
import in is lambda nonlocal not or pass raise return try while with yield`.split(/\s+/);

/** The names that annotations use. A field of a class would hide them. */
const TYPE_NAMES = ['Any', 'Literal', 'NotRequired', 'TypedDict', 'str', 'int', 'float', 'bool', 'list', 'dict'];

const RESERVED_NAMES = [...KEYWORDS, ...TYPE_NAMES];

const PRIMITIVES = { unknown: 'Any', string: 'str', integer: 'int', number: 'float', boolean: 'bool', null: 'None' };

const IMPORTS = 'from typing import Any, Literal, NotRequired, TypedDict';

const quote = (text: string) => quoteSourceString(text, "'");

function formatTypes(protocol: ProtocolDescription): string {
  const { claim, names } = nameProtocolTypes(protocol, RESERVED_NAMES);
  const definitions: string[] = [];

  function define(name: string, fields: readonly ShapeField[], says?: string): string {
    const annotated = fields.map((field) => {
      const type = formatShape(field.shape, `${name}${toPascalCase(field.name)}`);
      return [field.name, field.isRequired ? type : `NotRequired[${type}]`];
    });
    definitions.push((says === undefined ? '' : `# ${toCommentSentence(says)}\n`) + formatTypedDict(name, annotated));
    return name;
  }

  function formatShape(shape: Shape, wantedName: string): string {
    switch (shape.kind) {
      case 'literal':
        return formatLiteral(shape.value);
      case 'list':
        return `list[${formatShape(shape.item, wantedName)}]`;
      case 'tuple':
        return 'list[Any]';
      case 'map':
        return `dict[str, ${formatShape(shape.value, wantedName)}]`;
      case 'record':
        return define(claim(wantedName), shape.fields);
      case 'union':
        return shape.options.map((one) => formatShape(one, wantedName)).join(' | ');
      default:
        return PRIMITIVES[shape.kind];
    }
  }

  define('Config', mergeRecordOptions(protocol.config!).fields, 'the settings that a node gets when it starts');
  for (const message of protocol.messages) {
    const envelope: ShapeField[] = [
      { name: 'type', shape: { kind: 'literal', value: message.name }, isRequired: true },
      { name: 'msg_id', shape: { kind: 'integer' }, isRequired: false },
    ];
    define(names.get(message)!, [...envelope, ...mergeRecordOptions(message.fields).fields], message.says);
  }
  for (const event of protocol.events)
    define(names.get(event)!, mergeRecordOptions(event.fields).fields, `the event ${quote(event.name)}: ${event.says}`);
  return `${[IMPORTS, ...definitions].join('\n\n\n')}\n`;
}

function formatLiteral(value: string | number | boolean): string {
  if (typeof value === 'string') return `Literal[${quote(value)}]`;
  if (typeof value === 'boolean') return value ? 'Literal[True]' : 'Literal[False]';
  return Number.isSafeInteger(value) ? `Literal[${value}]` : 'float';
}

/** A class can have only fields whose names are identifiers. */
function formatTypedDict(name: string, fields: readonly string[][]): string {
  const isPlain = (key: string) => /^[a-z]\w*$/.test(key) && !RESERVED_NAMES.includes(key);
  if (fields.every(([key]) => isPlain(key)))
    return `class ${name}(TypedDict):${fields.map(([key, type]) => `\n    ${key}: ${type}`).join('') || '\n    pass'}`;
  const entries = fields.map(([key, type]) => `    ${quote(key)}: ${quoteSourceString(type, '"')},\n`);
  return `${name} = TypedDict('${name}', {\n${entries.join('')}})`;
}

function formatNode(protocol: ProtocolDescription): string {
  const { names } = nameProtocolTypes(protocol, RESERVED_NAMES);
  const claim = createIdentifierScope();
  const handlers = protocol.messages
    .filter((one) => one.needsHandler)
    .map((message) => ({ message, method: claim(`on_${toSnakeCase(message.name)}`) }));
  const methods = handlers.map(({ message, method }) => {
    const replies = protocol.messages.filter(({ name }) => message.replies.includes(name));
    const hint = replies.map((one) => `protocol.${names.get(one)}`).join(' or ');
    const text = quote(describeMissingHandler(message, 'node.py'));
    return `
    def ${method}(self, src: str, body: protocol.${names.get(message)}) -> None:
        # ${toCommentSentence(message.says)}${hint && ` Reply with the fields of ${hint}.`}
        ${message.isReply ? `raise NotImplementedError(${text})` : `self.reply(src, body, type='error', code=10, text=${text})`}
`;
  });
  const ownMessages = protocol.allowsOwnMessages ? '        # Add the messages that your nodes send each other.\n' : '';
  return `"""A node of ${protocol.name}. The types are not checked at run time, so answer a malformed request with error 12."""

import protocol
import serve


class Node(serve.Node):
    def start(self, config: protocol.Config) -> serve.Handlers:
        """Runs each time the node starts. serve.py and link.py have the methods that you can call."""
        self.config = config
${ownMessages}        return {
${handlers.map(({ message, method }) => `            ${quote(message.name)}: self.${method},\n`).join('')}        }
${methods.join('')}

if __name__ == '__main__':
    serve.run(Node)
`;
}

export const PYTHON_SKELETON: SkeletonLanguage = {
  typesFile: 'protocol.py',
  nodeFile: 'node.py',
  comment: '#',
  command: 'python3 node.py',
  transport: 'nats',
  prepare: ['python3 -m pip install -r requirements.txt'],
  tools: [],
  formatTypes,
  formatSkeleton: (protocol) => ({
    'node.py': formatNode(protocol),
    'serve.py': readExample('serve.py'),
    'link.py': readExample('link.py'),
    'requirements.txt': readExample('mutex-ledger/python/requirements.txt'),
  }),
};
