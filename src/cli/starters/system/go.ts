/** Writes a protocol as Go's structs, laid out as gofmt would. */

import { rewriteGoImports } from '../banks.js';
import { GO_BUILD, NODE_COMMANDS } from '../example-node.js';
import { readExample } from '../starter.js';
import { describeMissingHandler, nameProtocolTypes, type SkeletonLanguage } from './language.js';
import type { ProtocolDescription, ProtocolEntry } from './protocol.js';
import {
  listShapeOptions,
  mergeRecordOptions,
  primitiveOf,
  type RecordShape,
  type Shape,
  uniteShapes,
} from './shape.js';
import {
  createIdentifierScope,
  quoteSourceString,
  toCommentSentence,
  toCommentText,
  toPascalCase,
} from './source-text.js';

const PRIMITIVES = {
  unknown: 'any',
  null: 'any',
  string: 'string',
  integer: 'int64',
  number: 'float64',
  boolean: 'bool',
};

/** The names of methods, which no field may have. */
const METHODS = ['MessageType', 'EventKind'];

const quote = (text: string) => quoteSourceString(text, '"');

/** encoding/json/v2 reserves these names and characters in a tag. */
const fitsTag = (name: string) => /^[^,\\'"`\p{C}]+$/u.test(name) && name !== '-';

function formatTypes(protocol: ProtocolDescription): string {
  const { claim, names } = nameProtocolTypes(protocol);
  const definitions: string[] = [];

  function define(name: string, { fields }: RecordShape, comment: string, method = ''): string {
    const index = definitions.push('') - 1;
    const claimField = createIdentifierScope(METHODS);
    const isStruct = fields.length > 0 && fields.every((field) => fitsTag(field.name));
    const rows = (isStruct ? fields : []).map((field) => {
      const identifier = claimField(toPascalCase(field.name));
      const type = formatShape(field.shape, `${name}${identifier}`);
      const tag = `\`json:"${field.name}${field.isRequired ? '' : ',omitzero'}"\``;
      return [identifier, field.isRequired ? type : toNullable(type), tag, describeValues(identifier, field.shape)];
    });
    const values = rows.map((row) => row[3]).join('');
    definitions[index] =
      `// ${name} ${comment}\n${values}type ${name} ${isStruct ? formatStruct(rows) : 'map[string]any'}${method}`;
    return name;
  }

  function formatShape(shape: Shape, wantedName: string): string {
    switch (shape.kind) {
      case 'literal':
        return PRIMITIVES[primitiveOf(shape.value)];
      case 'list':
        return `[]${formatShape(shape.item, wantedName)}`;
      case 'tuple':
        return `[]${formatShape(uniteShapes(shape.items), wantedName)}`;
      case 'map':
        return `map[string]${formatShape(shape.value, wantedName)}`;
      case 'record':
        return define(claim(wantedName), shape, 'is the value of a field.');
      case 'union':
        return formatUnion(shape, wantedName);
      default:
        return PRIMITIVES[shape.kind];
    }
  }

  /** Go has no unions, so options of different types become `any`. */
  function formatUnion(union: Shape, wantedName: string): string {
    const all = listShapeOptions(union);
    const options = all
      .filter(({ kind }) => kind !== 'null')
      .map((one): Shape => (one.kind === 'literal' ? { kind: primitiveOf(one.value) } : one));
    const common = options.every(({ kind }) => kind === 'record') ? mergeRecordOptions(union) : uniteShapes(options);
    const type = common.kind === 'union' ? 'any' : formatShape(common, wantedName);
    // A nil slice or map is written as an empty one, so null needs a pointer.
    return options.length === all.length || type === 'any' ? type : `*${type}`;
  }

  function defineEntry(entry: ProtocolEntry, noun: string, method: string): void {
    const name = names.get(entry)!;
    const declaration = `\n\nfunc (${name}) ${method}() string {\n\treturn ${quote(entry.name)}\n}`;
    const comment = `is the ${noun} ${quote(entry.name)}. ${toCommentSentence(entry.says)}`;
    define(name, mergeRecordOptions(entry.fields), comment, declaration);
  }

  define('Config', mergeRecordOptions(protocol.config!), 'has the settings that a node gets when it starts.');
  for (const message of protocol.messages) defineEntry(message, 'message', 'MessageType');
  for (const event of protocol.events) defineEntry(event, 'local event', 'EventKind');
  const header = `// Package protocol has the messages, local events and settings of ${protocol.name}.\npackage protocol`;
  return `${[header, ...definitions].join('\n\n')}\n`;
}

/** A Go type cannot list the allowed values, so a comment does. */
function describeValues(field: string, shape: Shape): string {
  const values = listShapeOptions(shape).flatMap((one) => (one.kind === 'literal' ? JSON.stringify(one.value) : []));
  return values.length === 0 ? '' : `// ${field} is ${toCommentText(values.join(' or '))}.\n`;
}

const toNullable = (type: string) => (/^(any$|\*|\[\]|map\[)/.test(type) ? type : `*${type}`);

function formatStruct(rows: readonly string[][]): string {
  const [nameWidth, typeWidth] = [0, 1].map((column) => Math.max(...rows.map((row) => row[column].length)));
  const lines = rows.map(([name, type, tag]) => `\t${name.padEnd(nameWidth)} ${type.padEnd(typeWidth)} ${tag}\n`);
  return `struct {\n${lines.join('')}}`;
}

function formatMain(protocol: ProtocolDescription): string {
  const { names } = nameProtocolTypes(protocol);
  const handled = protocol.messages.filter((one) => one.needsHandler);
  const methods = handled.map((message) => {
    const name = names.get(message)!;
    const replies = protocol.messages.filter((one) => message.replies.includes(one.name));
    const hint = replies.map((one) => `protocol.${names.get(one)}`).join(' or ');
    const text = quote(describeMissingHandler(message, 'main.go'));
    return `
// ${toCommentSentence(message.says)}${hint && ` Reply with ${hint}.`}
func (s *server) on${name}(message serve.Message[protocol.${name}]) {
	${message.isReply ? `panic(${text})` : `s.Reply(message.Src, message.MsgID, serve.Error{Code: serve.NotSupported, Text: ${text}})`}
}
`;
  });
  const ownMessages = protocol.allowsOwnMessages
    ? '\t// Add the messages that your nodes send each other. Each is a struct with a method MessageType.\n'
    : '';
  return `// A node of ${protocol.name}. Handlers and timers run one at a time. Log only to standard error.
package main

import (
	"example.com/node/internal/protocol"
	"example.com/node/internal/serve"
)

type server struct {
	*serve.Node
	config protocol.Config
}

func main() {
	serve.Run(start)
}

// start runs each time the node starts.
func start(node *serve.Node, config protocol.Config) {
	s := &server{Node: node, config: config}
${ownMessages}${handled.map((one) => `\ts.Handle(s.on${names.get(one)})\n`).join('')}}
${methods.join('')}`;
}

export const GO_SKELETON: SkeletonLanguage = {
  typesFile: 'internal/protocol/protocol.go',
  nodeFile: 'main.go',
  comment: '//',
  command: NODE_COMMANDS.go,
  transport: 'stdio',
  prepare: [GO_BUILD],
  tools: [],
  formatTypes,
  formatSkeleton: (protocol, folder) => ({
    'main.go': rewriteGoImports(formatMain(protocol), folder),
    'go.mod': readExample('go.mod'),
    'internal/serve/serve.go': rewriteGoImports(readExample('internal/serve/serve.go'), folder),
    'internal/stdio/stdio.go': readExample('internal/stdio/stdio.go'),
  }),
};
