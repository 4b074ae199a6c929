import { createSplitMixRandom } from '../transactions/random-transactions.js';

/** A history as its parsed lines. The first is the header. */
type Lines = readonly Fields[];
type Fields = Record<string, unknown>;
type Path = (string | number)[];

export interface HistoryChange {
  description: string;
  apply(): Lines;
}

/** Each kind lists all its small changes to a history. Some of them make the history invalid. */
const SIMPLE_KINDS = {
  events: (lines) =>
    lines.slice(1).flatMap((event, row) => [
      { description: `without event ${row}`, apply: () => renumber(lines.toSpliced(row + 1, 1)) },
      { description: `event ${row} later`, apply: () => lines.toSpliced(row + 1, 1).toSpliced(row + 2, 0, event) },
      { description: `event ${row} twice`, apply: () => renumber(lines.toSpliced(row + 2, 0, { ...event })) },
      { description: `until event ${row}`, apply: () => lines.slice(0, row + 2) },
    ]),
  numbers: (lines) =>
    listEventFields(lines).flatMap(([path, value]) =>
      typeof value === 'number' ? [...new Set([value + 1, value - 1, 0, 2 * value])].map(setter(lines, path)) : [],
    ),
  fields(lines) {
    const fields = listEventFields(lines);
    const othersOf = (path: Path) => fields.filter(([other]) => other.at(-1) === path.at(-1)).map(([, value]) => value);
    return fields.flatMap(([path, value]) => {
      const others = typeof value === 'string' ? new Set([...othersOf(path), 'other']) : [];
      return [undefined, ...others].filter((other) => other !== value).map(setter(lines, path));
    });
  },
  faults: (lines) => [
    ...listFields(lines[0], [0])
      .filter(([path, value]) => typeof value === 'boolean' && path[1] !== 'sealed')
      .map(([path, value]) => setter(lines, path)(!value)),
    ...lines.flatMap(({ v, k }, line) => (OTHER_ENDINGS[`${v} ${k}`] ?? []).map(setter(lines, [line, 'k']))),
    ...(lines[0].nodes as string[]).map((node) => ({
      description: `without the local events of ${node}`,
      apply: () => renumber(lines.filter((event) => event.v !== 'node' || event.node !== node)),
    })),
    ...[...new Set(lines.slice(1).map(({ k }) => k))].map((kind) => ({
      description: `without any "${kind}"`,
      apply: () => renumber(lines.filter(({ k }) => k !== kind)),
    })),
  ],
} satisfies Record<string, (lines: Lines) => HistoryChange[]>;

const SECOND_KINDS = ['events', 'numbers', 'fields'] as const;
const OTHER_ENDINGS: Record<string, string[]> = { 'client ok': ['info', 'fail'], 'run settled': ['unsettled'] };

export const CHANGE_KINDS = [
  ...(Object.keys(SIMPLE_KINDS) as (keyof typeof SIMPLE_KINDS)[]),
  'pairs',
  'hosts',
] as const;

/** Returns at most `max` changes of a kind, always the same ones. */
export function sampleChanges(lines: Lines, kind: (typeof CHANGE_KINDS)[number], max: number): HistoryChange[] {
  // Many histories have the same number of lines, and they should not all get the same changes.
  const random = createSplitMixRandom(JSON.stringify(lines).length);
  const take = <Item>(items: Item[]) => items.splice(random(items.length), 1)[0];
  if (kind === 'hosts') {
    // Only in a run of a scenario must a check meet its hazard.
    const simulated = lines.with(0, { ...lines[0], host: 'sim', scenario: { workload: {} } });
    return [
      { description: 'simulated', apply: () => simulated },
      ...sampleChanges(simulated, 'events', Math.ceil(max / 4)),
    ];
  }
  if (kind !== 'pairs') {
    const all = SIMPLE_KINDS[kind](lines);
    return Array.from({ length: Math.min(max, all.length) }, () => take(all));
  }
  return sampleChanges(lines, 'faults', Math.ceil(max / 4)).flatMap((first) => {
    const changed = first.apply();
    return sampleChanges(changed, SECOND_KINDS[random(SECOND_KINDS.length)], 4).map(({ description, apply }) => ({
      description: `${first.description}, ${description}`,
      apply,
    }));
  });
}

/** Lists what events say: their bodies, clocks and order evidence. */
function listEventFields(lines: Lines): [Path, unknown][] {
  return lines.flatMap(({ body, clock, seen }, line) => (line === 0 ? [] : listFields({ body, clock, seen }, [line])));
}

function listFields(parent: object, path: Path): [Path, unknown][] {
  return Object.entries(parent).flatMap(([key, value]): [Path, unknown][] => {
    if (value === undefined) return [];
    return [[[...path, key], value], ...(Object(value) === value ? listFields(value, [...path, key]) : [])];
  });
}

function setter(lines: Lines, path: Path): (value: unknown) => HistoryChange {
  const [line, ...keys] = path as [number, ...string[]];
  return (value) => ({
    description: `${line === 0 ? 'header' : `event ${line - 1}`} ${keys.join('.')} = ${value}`,
    apply: () => withField(lines, path, value) as Lines,
  });
}

function withField(parent: unknown, [key, ...rest]: Path, value: unknown): unknown {
  const changed = rest.length === 0 ? value : withField((parent as Fields)[key], rest, value);
  if (!Array.isArray(parent)) return { ...(parent as Fields), [key]: changed };
  return changed === undefined ? parent.toSpliced(Number(key), 1) : parent.with(Number(key), changed);
}

/** Closes the gaps in each process's numbering of what it published, so that the history stays valid. */
function renumber(lines: Lines): Lines {
  const counts = new Map<string, number>();
  const renumbered = new Map<string, number>();
  return lines.map((event) => {
    const { node, life = 1, seq, from, fromLife = 1, fromSeq } = event;
    if (fromSeq !== undefined) return { ...event, fromSeq: renumbered.get(`${from} ${fromLife} ${fromSeq}`) ?? 0 };
    if (seq === undefined) return event;
    const count = (counts.get(`${node} ${life}`) ?? 0) + 1;
    counts.set(`${node} ${life}`, count);
    renumbered.set(`${node} ${life} ${seq}`, count);
    return { ...event, seq: count };
  });
}
