import type { Transport } from '../../../hosts/node-api/transport.js';
import type { StarterTexts } from '../starter.js';
import type { ProtocolDescription, ProtocolEntry, ProtocolMessage } from './protocol.js';
import { createIdentifierScope, toPascalCase } from './source-text.js';

/** How to write the node of a system file in one language. */
export interface SkeletonLanguage {
  /** The file that `init` writes again, and the one that the user edits. */
  typesFile: string;
  nodeFile: string;
  /** What begins a comment line. */
  comment: string;
  command: string;
  transport: Transport;
  /** The commands that install the node's dependencies or build it. */
  prepare: readonly string[];
  /** The packages from npm that it needs. */
  tools: readonly string[];
  /** Returns the text of `typesFile`, without the line that marks it as generated. */
  formatTypes(protocol: ProtocolDescription): string;
  /** Returns `nodeFile`, and the files that connect it to Touchstone. */
  formatSkeleton(protocol: ProtocolDescription, folder: string): StarterTexts;
}

/** The text of the error with which a handler of the skeleton answers. */
export function describeMissingHandler({ name }: ProtocolMessage, nodeFile: string): string {
  return `${name} is not implemented yet: write its handler in ${nodeFile}`;
}

/** Names the type of each message and event. `claim` names further types, which thus never take one of those names. */
export function nameProtocolTypes({ messages, events }: ProtocolDescription, reserved: readonly string[] = []) {
  const claim = createIdentifierScope([...reserved, 'Config']);
  const names = new Map<ProtocolEntry, string>([
    ...messages.map((one) => [one, claim(toPascalCase(one.name))] as const),
    ...events.map((one) => [one, claim(`${toPascalCase(one.name)}Event`)] as const),
  ]);
  return { claim, names };
}
