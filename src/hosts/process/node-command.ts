import { compiledEntry } from '../../support/package-root.js';
import type { Transport } from '../node-api/transport.js';

/** The program that a node runs: the reference implementation or one of its peers, a mutant, or the user's command. */
export type NodeCommand =
  | { reference: true; peer?: string }
  | { mutant: string }
  | { command: readonly string[]; transport?: Transport; inheritEnv?: readonly string[] };

/** Returns the program and arguments that start a node. Built-in programs run through child.ts. */
export function nodeCommandLine(node: NodeCommand, system: string): readonly string[] {
  if ('command' in node) return node.command;
  const entry = compiledEntry('src/run/child.ts');
  if ('mutant' in node) return [process.execPath, entry, system, `mutant:${node.mutant}`];
  return [process.execPath, entry, system, node.peer === undefined ? 'reference' : `peer:${node.peer}`];
}
