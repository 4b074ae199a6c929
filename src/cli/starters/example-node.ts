import { readExample, type StarterTexts } from './starter.js';

export type ExampleLanguage = 'python' | 'go' | 'javascript';

/** A node from examples/, arranged for a folder of its own. */
export interface ExampleNode {
  files: StarterTexts;
  command: string;
  /** The commands that install the node's dependencies or build it. */
  prepare: string[];
  needsStdioFlag?: boolean;
  isNamedInScenario?: boolean;
  formatScenario(command: string): string;
  notes: string[];
}

export const NODE_COMMANDS: Readonly<Record<ExampleLanguage, string>> = {
  python: 'python3 node.py',
  go: 'go run .',
  javascript: 'node node.mjs',
};

/** With an empty build cache, `go run` can take longer than a node may take to start. */
export const GO_BUILD = 'go build -o /dev/null';

const TSCONFIG = `{
  "compilerOptions": {
    "target": "es2023",
    "module": "nodenext",
    "types": ["node"],
    "noEmit": true,
    "skipLibCheck": true,
    // Most parameters of the starter have no types. Switch this on when you have added them.
    "strict": false
  }
}
`;

const TYPED_DECLARATION = /\/\*\* @type \{(.+)\} \*\/\s+((?:export )?(?:const|let) \w+)/g;

/**
 * The JavaScript examples pass the compiler once their `@type` comments are annotations, so they need no copies in TypeScript.
 * An .mts file is an ES module whatever package.json says, and is imported by the name of its .mjs file.
 */
export function toTypeScript(node: ExampleNode): ExampleNode {
  const files = Object.entries(node.files).map(([path, text]) => [
    path.replace(/\.mjs$/, '.mts'),
    text.replace(TYPED_DECLARATION, '$2: $1'),
  ]);
  const { devDependencies: versions } = JSON.parse(readExample('templates/own-system/package.json'));
  const tools = ['tsx', 'typescript', '@types/node'].map((name) => `${name}@${versions[name]}`);
  return {
    ...node,
    files: { ...Object.fromEntries(files), 'tsconfig.json': TSCONFIG },
    command: 'node --import tsx node.mts',
    prepare: [...node.prepare, `npm install --save-dev ${tools.join(' ')}`],
  };
}
