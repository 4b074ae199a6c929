import type { History } from '../../src/history/history.js';
import { DOES, type ObjectLog } from '../../src/history/objects.js';
import { tokenName, tokenSpelling } from '../../src/history/transactions/tokens.js';
import { nodeAt } from '../evidence/lives.js';
import { type Argument, step } from '../verdict/findings.js';
import { type Access, type QueueOp, queueModel, registerModel } from './models.js';
import type { Model, Part, Stuck, Task } from './search.js';

/** An object that clients use by itself: `places` are those of its operations in the log. */
export function partOfObject(history: History, log: ObjectLog, object: number, places: readonly number[]) {
  const { kind, keys, tokens, invoke, end } = log;
  const noun = kind === 'map' ? 'key' : kind;
  const about = Number.isNaN(keys[object]) ? `the ${noun}` : `the ${noun} ${tokenName(tokens, keys[object])}`;
  function partOf<State, Op>(
    model: Model<State, Op>,
    opOf: (log: ObjectLog, place: number) => Op,
    spellOp: (op: Op) => string,
    spellState: (state: State) => string,
  ): Part<unknown, unknown> {
    const tasks = places.map((place): Task<Op> => {
      const ended = end[place] < 0 ? {} : { end: end[place] };
      return { operation: place, op: opOf(log, place), invoke: invoke[place], ...ended };
    });
    const explain = ({ task, states }: Stuck<State, Op>): Argument => {
      const found = [...new Set(states.map(spellState))];
      const others = found.length > MANY ? ` or ${found.length - MANY} others` : '';
      const was = `${found.slice(0, MANY).join(' or ')}${others}`;
      const steps = [step('this fits nowhere between its question and its answer', task.invoke, task.end ?? -1)];
      return [`${nodeAt(history, task.invoke)} ${spellOp(task.op)}, and ${about} was ${was}`, ...steps];
    };
    const part: Part<State, Op> = { about, model, tasks, explain, spell: ({ op }) => spellOp(op) };
    return part as Part<unknown, unknown>;
  }

  if (kind === 'queue') {
    const spell = (op: QueueOp) => (op.is === 'take' ? 'dequeues something' : `${op.is}s ${op.value ?? 'nothing'}`);
    return partOf(queueModel, queueOp, spell, (held) => `[${held.join(', ')}]`);
  }
  const named = (value: string | null) => (kind === 'map' ? JSON.stringify(value) : (value ?? 'nothing'));
  const spell = (access: Access) =>
    kind === 'mutex' ? `${access.leaves === 'held' ? 'acquires' : 'releases'} it` : spellAccess(access, named);
  return partOf(registerModel(startsOf(log, places)), accessOf, spell, named);
}

/** States of an object that an explanation names. */
const MANY = 4;

/** By object: the places of its operations. */
export function placesByObject({ object, keys, count }: ObjectLog): number[][] {
  const places = keys.map((): number[] => []);
  for (let place = 0; place < count; place++) places[object[place]].push(place);
  return places;
}

/** What an object can have held at the start: of a register nothing, or what was found before the first write was over. */
function startsOf(log: ObjectLog, places: readonly number[]): (string | null)[] {
  const { kind, does, invoke, end } = log;
  if (kind !== 'register') return [kind === 'mutex' ? 'free' : ''];
  const writes = places.filter((place) => end[place] >= 0 && (does[place] === DOES.write || does[place] === DOES.cas));
  const over = writes.reduce((first, place) => Math.min(first, end[place]), Number.POSITIVE_INFINITY);
  const early = places.filter((place) => end[place] >= 0 && invoke[place] < over);
  return [...new Set([null, ...early.map((place) => accessOf(log, place).finds ?? null)])];
}

function valueAt({ kind, tokens, value }: ObjectLog, place: number): string | undefined {
  const spelling = Number.isNaN(value[place]) ? undefined : tokenSpelling(tokens, value[place]);
  return kind === 'map' && spelling?.startsWith('"') ? (JSON.parse(spelling) as string) : spelling;
}

function accessOf(log: ObjectLog, place: number): Access {
  const value = valueAt(log, place);
  switch (log.does[place]) {
    case DOES.read:
      return { finds: value ?? (log.kind === 'map' ? '' : null) };
    case DOES.write:
      return { leaves: value };
    case DOES.cas:
      return { finds: value, leaves: tokenSpelling(log.tokens, log.left[place]) };
    case DOES['failed-cas']:
      return { misses: value };
    case DOES.append:
      return { adds: value };
    default: {
      const [finds, leaves] = log.does[place] === DOES.acquire ? ['free', 'held'] : ['held', 'free'];
      return { finds, leaves };
    }
  }
}

function queueOp(log: ObjectLog, place: number): QueueOp {
  const value = valueAt(log, place);
  if (log.does[place] === DOES.enqueue) return { is: 'enqueue', value: value! };
  return log.end[place] < 0 ? { is: 'take' } : { is: 'dequeue', value };
}

function spellAccess({ finds, misses, leaves, adds }: Access, named: (value: string | null) => string): string {
  if (misses !== undefined) return `is told that it is not ${named(misses)}`;
  if (adds !== undefined) return `appends ${named(adds)}`;
  if (leaves === undefined) return `reads ${named(finds!)}`;
  return finds === undefined ? `writes ${named(leaves)}` : `replaces ${named(finds)} by ${named(leaves)}`;
}
