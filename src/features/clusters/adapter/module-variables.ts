/**
 * Gives access to the variables of the user's modules, which JavaScript hides. While the modules load, V8's debugger stops wherever
 * their code returns, and creates a getter and a setter for each variable of that scope. Both outlive the debugger's session.
 *
 * Unlike a rewrite of the source, this is the same for ES modules, CommonJS, TypeScript and the simulator's loader. It also reaches
 * the closures that the modules create while they load.
 */
import { type Debugger, type Runtime, Session } from 'node:inspector';
import { isUsersFile } from '../../../support/user-code/assertion-errors.js';

interface ModuleVariable {
  get(): unknown;
  set(value: unknown): void;
}

export interface UserModules<Exports> {
  exports: Exports;
  variables: ModuleVariable[];
  /** The code of each module, as it runs. */
  sources: string[];
}

/** Outside an installed package, Touchstone's own files look like a user's. */
const OWN_FILE = /\/dist\/(links\/node\/|chunks\/[\w-]+-[A-Z\d]{8}\.js$|src\/runtime\/members\/)/;
/** A function that returns more often than this is taken to compute something, rather than to create closures. */
const MAX_STOPS = 20;
/** The global through which the debugger hands over the variables. */
const RECEIVER = '__touchstoneVariables';
const IGNORED_NAMES = ['arguments', 'module', 'require', 'this'];

export async function captureModuleVariables<Exports>(load: () => Promise<Exports>): Promise<UserModules<Exports>> {
  const sources: string[] = [];
  const variables: ModuleVariable[] = [];
  const stops = new Map<string, number>();
  const session = new Session();

  /** A session answers its own thread at once. */
  function post<Result>(method: string, parameters: object = {}): Result | undefined {
    let result: unknown;
    session.post(method, parameters, (_, value) => (result = value));
    return result as Result | undefined;
  }

  function stopAtReturns({ url, scriptId }: Debugger.ScriptParsedEventDataType): void {
    if (!isUsersFile(url) || OWN_FILE.test(url)) return;
    sources.push(
      post<Debugger.GetScriptSourceReturnType>('Debugger.getScriptSource', { scriptId })?.scriptSource ?? '',
    );
    const start = { scriptId, lineNumber: 0 };
    const found = post<Debugger.GetPossibleBreakpointsReturnType>('Debugger.getPossibleBreakpoints', { start });
    for (const { type, ...location } of found?.locations ?? [])
      if (type === 'return') post('Debugger.setBreakpoint', { location });
  }

  function captureScope({ callFrames: [frame], hitBreakpoints = [] }: Debugger.PausedEventDataType): void {
    const { callFrameId, scopeChain } = frame!;
    const { objectId } = scopeChain.find(({ type }) => type === 'local' || type === 'module')?.object ?? {};
    const scope = post<Runtime.GetPropertiesReturnType>('Runtime.getProperties', { objectId, ownProperties: true });
    const accessors = (scope?.result ?? [])
      .filter(({ name }) => /^[$\p{ID_Continue}]+$/u.test(name) && !IGNORED_NAMES.includes(name))
      .map(({ name }) => `{get: () => ${name}, set(${name}$) { ${name} = ${name}$ }}`);
    post('Debugger.evaluateOnCallFrame', { callFrameId, expression: `${RECEIVER}.push(${accessors})` });
    for (const breakpointId of hitBreakpoints) {
      stops.set(breakpointId, (stops.get(breakpointId) ?? 0) + 1);
      if (stops.get(breakpointId) === MAX_STOPS) post('Debugger.removeBreakpoint', { breakpointId });
    }
  }

  Reflect.set(globalThis, RECEIVER, variables);
  session.on('Debugger.scriptParsed', ({ params }) => stopAtReturns(params));
  session.on('Debugger.paused', ({ params }) => captureScope(params));
  session.connect();
  try {
    post('Debugger.enable');
    return { exports: await load(), variables: variables.filter(isInitialized), sources };
  } finally {
    session.disconnect();
    Reflect.deleteProperty(globalThis, RECEIVER);
  }
}

/** A function may return before it has declared a variable. */
function isInitialized({ get }: ModuleVariable): boolean {
  try {
    get();
    return true;
  } catch {
    return false;
  }
}
