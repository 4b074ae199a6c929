/** Answers the simulator's `query` frames, with which a repeated run looks into a program. See specs/lockstep.md. */
import type { Debugger } from 'node:inspector';
import { fileURLToPath } from 'node:url';
import { STATE_EVENT } from '../../src/hosts/node-api/state-event.js';
import { realRequire, type Untyped } from './real.js';

/** Called before the program gets its next input. */
let beforeInput: (() => void) | undefined;

export function answerQuery(topic: string | number): string {
  return topic === 'state' ? describeState() : openInspector();
}

export function stopIfAsked(): void {
  const stop = beforeInput;
  beforeInput = undefined;
  stop?.();
}

const MAX_STATE_LENGTH = 4000;
const MAX_ITEMS = 50;
const MAX_DEPTH = 8;
const OMITTED = '…';

function describeState(): string {
  const state = (process as NodeJS.EventEmitter).listeners(STATE_EVENT).at(-1);
  if (state === undefined) return '';
  try {
    const value: unknown = state();
    if (typeof Object(value).then === 'function') return JSON.stringify({ error: 'it must not return a promise' });
    return JSON.stringify({ value: toBoundedJson(value) ?? null });
  } catch (error) {
    return JSON.stringify({ error: toBoundedJson(error instanceof Error ? String(error) : error) ?? null });
  }
}

/** A text is kept whole or left out, because a part of a secret could not be masked. */
function toBoundedJson(root: unknown): unknown {
  let room = MAX_STATE_LENGTH;
  function convert(value: Untyped, depth: number): unknown {
    if (typeof value === 'function') return undefined;
    const isScalar = Object(value) !== value;
    const length = isScalar ? String(value).length + 3 : 2;
    if (length > room || depth > MAX_DEPTH) return OMITTED;
    room -= length;
    if (typeof value === 'bigint' || (typeof value === 'number' && !Number.isFinite(value))) return String(value);
    if (isScalar) return value;
    if (value instanceof Date) return value.toJSON();
    const isList = !(value instanceof Map) && typeof value[Symbol.iterator] === 'function';
    const entries: [string, unknown][] = [];
    for (const item of isList || value instanceof Map ? value : Object.entries(value)) {
      const key = isList
        ? ''
        : typeof item[0] === 'object'
          ? JSON.stringify(convert(item[0], depth + 1))
          : String(item[0]);
      if (entries.length === MAX_ITEMS || key.length + 4 > room) {
        entries.push([OMITTED, OMITTED]);
        break;
      }
      room -= key.length + 4;
      entries.push([key, convert(isList ? item : item[1], depth + 1)]);
    }
    return isList ? entries.map(([, item]) => item) : Object.fromEntries(entries);
  }
  return convert(root, 0);
}

/** A program that imports the module gets versions of these that refuse, so they are saved before that. */
let inspector: Pick<typeof import('node:inspector'), 'open' | 'url' | 'waitForDebugger' | 'Session'> | undefined;

export function saveInspector(): void {
  inspector ??= { ...realRequire('node:inspector') };
}

function openInspector(): string {
  saveInspector();
  inspector!.open(0, '127.0.0.1', false);
  beforeInput = () => {
    inspector!.waitForDebugger();
    breakInProgram();
  };
  return inspector!.url() ?? '';
}

/** V8 lists this many places for breakpoints at a time. */
const MAX_PLACES = 1000;

/** Much of the link runs before the program does. So each statement of the program gets a breakpoint, until one is hit. */
function breakInProgram(): void {
  const session = new inspector!.Session();
  const ownFolder = fileURLToPath(new URL('../..', import.meta.url));
  const breakpoints: string[] = [];
  /** A session in the same thread answers at once. */
  function post(method: string, parameters: object = {}): Untyped {
    let answer: unknown;
    session.post(method, parameters, (_error, result) => (answer = result));
    return answer;
  }
  const scripts: string[] = [];
  session.connect();
  session.on('Debugger.scriptParsed', ({ params: { url, scriptId } }) => {
    const path = url.startsWith('file:') ? fileURLToPath(url) : url;
    if (path.startsWith('/') && !path.startsWith(ownFolder) && !path.includes('/node_modules/')) scripts.push(scriptId);
  });
  session.on('Debugger.paused', () => {
    for (const breakpointId of breakpoints.splice(0)) post('Debugger.removeBreakpoint', { breakpointId });
  });
  post('Debugger.enable');
  for (const scriptId of scripts) {
    let start: Debugger.Location | undefined = { scriptId, lineNumber: 0, columnNumber: 0 };
    while (start !== undefined) {
      const places: Debugger.Location[] = post('Debugger.getPossibleBreakpoints', { start })?.locations ?? [];
      for (const location of places) breakpoints.push(post('Debugger.setBreakpoint', { location })?.breakpointId);
      const last: Debugger.Location | undefined = places[MAX_PLACES - 1];
      start = last && { ...last, columnNumber: last.columnNumber! + 1 };
    }
  }
}
