import { type ExampleNode, formatNodeFlags } from './example-node.js';
import { formatTsconfig, NODE_TOOLS, planManifest } from './manifest.js';
import { examplesOf } from './node-examples.js';

/** An .mts file is an ES module whatever package.json says. */
const COMMAND = 'node node.mts';

/** Returns a project with the system's node on `touchstone/node`. The JavaScript starter supplies its scenario and its flags. */
export function toTypeScript(javaScript: ExampleNode, system: string, folder: string): ExampleNode {
  const node = { ...javaScript, command: COMMAND };
  const manifest = planManifest(
    folder,
    NODE_TOOLS,
    `tsc && touchstone conform ${system}${formatNodeFlags(node)} --sim`,
  );
  return {
    ...node,
    files: { ...examplesOf(system).readTypeScript(system), 'tsconfig.json': formatTsconfig(), ...manifest.files },
    prepare: ['npx tsc'],
    firstSteps: manifest.steps,
    notes: [...node.notes, ...manifest.notes],
  };
}
