import type { Starter } from './starter.js';

export type ExampleLanguage = 'python' | 'go' | 'javascript' | 'rust' | 'java';

/** A node from examples/, arranged for a folder of its own. */
export interface ExampleNode {
  files: Starter['files'];
  command: string;
  /** The commands that install the node's dependencies or build it. */
  prepare: string[];
  /** What the user runs first, if that is not `prepare`. */
  firstSteps?: string[];
  needsStdioFlag?: boolean;
  isNamedInScenario?: boolean;
  formatScenario(command: string): string;
  notes: string[];
}

export const NODE_COMMANDS: Readonly<Record<ExampleLanguage, string>> = {
  python: 'python3 node.py',
  go: 'go run .',
  javascript: 'node node.mjs',
  rust: 'cargo run --quiet',
  // Every run starts new JVMs, which end before the optimizing compiler pays off.
  java: 'java -XX:TieredStopAtLevel=1 -jar target/node.jar',
};

/** With an empty build cache, `go run` can take longer than a node may take to start. */
export const GO_BUILD = 'go build -o /dev/null';

/** Returns the flags that make a command test this node. */
export function formatNodeFlags({ command, needsStdioFlag }: ExampleNode): string {
  return ` --node "${command}"${needsStdioFlag ? ' --transport stdio' : ''}`;
}
