import * as fc from 'fast-check';
import type { SystemSpec } from '../../src/history/header.js';
import { historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import { playTinyRun, type TinyRun, tinyRunChoices } from '../../test/support/checkers/tiny-runs.js';
import { mutualExclusion } from './checker.js';

const SPEC = {
  ...minimalHeader().spec,
  mutualExclusion: {
    request: 'request',
    enter: 'enter',
    leave: 'leave',
    messages: { request: 'REQUEST', reply: 'REPLY', release: 'RELEASE' },
  },
} satisfies SystemSpec;

const EXCLUSION = ['overlap', 'physical-overlap'];

/** Builds a run in which nodes enter and leave at random, without any protocol. */
function runSections(script: Parameters<typeof playTinyRun>[0], evidence: boolean): TinyRun {
  const inside = [false, false, false];
  return playTinyRun(script, {
    evidence,
    clockOf: () => 1,
    kindOf(node) {
      inside[node] = !inside[node];
      return inside[node] ? 'enter' : 'leave';
    },
  });
}

function checkRun({ lines, nodes }: TinyRun) {
  const findings = mutualExclusion.check(historyFromEvents({ spec: SPEC, nodes, clients: [] }, lines), {});
  return {
    violations: findings.violations.filter(({ rule }) => EXCLUSION.includes(rule)),
    notChecked: (findings.unjudged ?? []).filter(({ rule }) => EXCLUSION.includes(rule)),
  };
}

/**
 * The definition of a violation: some consistent cut (no message is received in it but sent after it) has two nodes
 * inside.
 */
function someCutHasTwoInside(run: TinyRun, consumedAt: readonly number[]): boolean {
  const [a, b, c] = run.own.map((events) => events.length) as [number, number, number];
  for (let i = 0; i <= a; i++) {
    for (let j = 0; j <= b; j++) {
      for (let k = 0; k <= c; k++) {
        const cut = [i, j, k];
        const isConsistent = run.messages.every(
          ({ from, position, to }, m) => !(consumedAt[m]! >= 0 && consumedAt[m]! < cut[to]!) || position < cut[from]!,
        );
        if (isConsistent && cut.filter((size, node) => isInside(run, node, size)).length >= 2) return true;
      }
    }
  }
  return false;
}

function isInside(run: TinyRun, node: number, size: number): boolean {
  const last = run.own[node]!.slice(0, size).findLast(({ kind }) => kind !== 'send');
  return last?.kind === 'enter';
}

/** Returns the position at which each message was consumed, or -1 if it never was. */
function consumption(run: TinyRun): number[] {
  const at = run.messages.map(() => -1);
  run.own.forEach((events) => {
    events.forEach(({ consumed }, position) => {
      for (const message of consumed) at[message] = position;
    });
  });
  return at;
}

test('with order evidence, reports an overlap exactly when some consistent cut has two nodes inside', async () => {
  let unsafe = 0;
  await fc.assert(
    fc.property(tinyRunChoices(16), (script) => {
      const run = runSections(script, true);
      const expected = someCutHasTwoInside(run, consumption(run));
      const { violations, notChecked } = checkRun(run);
      unsafe += Number(expected);
      expect({ unsafe: violations.length > 0, notChecked }).toEqual({ unsafe: expected, notChecked: [] });
    }),
    { seed: 1, numRuns: 1500 },
  );
  expect(unsafe > 100 && unsafe < 1400).toBe(true);
});

/** n1 enters, leaves and sends n2 a message. It is delivered, but n2 may or may not consume it before entering. */
const HAND_OVER: [number, number, number][] = [
  [0, 70, 0],
  [0, 70, 0],
  [0, 0, 0],
  [0, 35, 0],
];

test('without order evidence, fails only if every consumption order is unsafe and passes only if none is', async () => {
  const seen = { fail: 0, unknown: 0, pass: 0 };
  await fc.assert(
    fc.property(fc.boolean(), tinyRunChoices(9), (handsOver, script) => {
      const run = runSections(handsOver ? [...HAND_OVER, ...script] : script, false);
      const verdicts = new Set(consumptions(run).map((at) => someCutHasTwoInside(run, at)));
      const { violations, notChecked } = checkRun(run);
      if (violations.length > 0) {
        seen.fail++;
        expect(verdicts).toEqual(new Set([true]));
      } else if (notChecked.length > 0) seen.unknown++;
      else {
        seen.pass++;
        expect(verdicts).toEqual(new Set([false]));
      }
    }),
    { seed: 1, numRuns: 1000 },
  );
  expect(Object.values(seen).every((count) => count > 25)).toBe(true);
});

test('reports stale-reply exactly when a node enters without a newer message from every other node', async () => {
  const seen = { early: 0, inTime: 0 };
  const spec = { ...SPEC, mutualExclusion: { ...SPEC.mutualExclusion, order: 'lamport' as const } };
  await fc.assert(
    fc.property(tinyRunChoices(90, 60), (script) => {
      const steps = [0, 0, 0];
      const run = playTinyRun(script, {
        evidence: true,
        clockOf: (_, pick) => pick,
        kindOf: (node) => ['request', 'enter', 'leave'][steps[node]!++ % 3]!,
      });
      const early = run.nodes.flatMap((_, node) => earlyEnters(run, node));
      const { violations } = mutualExclusion.check(
        historyFromEvents({ spec, nodes: run.nodes, clients: [] }, run.lines),
        {},
      );
      const entered = run.own.flat().filter(({ kind }) => kind === 'enter').length;
      seen.early += early.length;
      seen.inTime += entered - early.length;
      expect(violations.filter(({ rule }) => rule === 'stale-reply').map(({ events }) => events.at(-1)!)).toEqual(
        early.sort((a, b) => a - b),
      );
    }),
    { seed: 1, numRuns: 300 },
  );
  expect(seen.early > 100 && seen.inTime > 50).toBe(true);
});

/** Returns a node's enter events that lack a message with a later (clock, id) than the request from some other node. */
function earlyEnters(run: TinyRun, node: number): number[] {
  const rows = [...run.lines.keys()].filter(
    (row) => run.lines[row]!.node === run.nodes[node] && run.lines[row]!.k !== 'deliver',
  );
  return run.own[node]!.flatMap((event, position) => {
    if (event.kind !== 'enter') return [];
    const requested = run.own[node]!.findLastIndex(({ kind }, at) => kind === 'request' && at < position);
    const { clock } = run.own[node]![requested]!;
    const consumedSince = run.own[node]!.slice(requested + 1, position + 1).flatMap(({ consumed }) => consumed);
    const others = [0, 1, 2].filter((other) => other !== node);
    const hasReplied = (other: number) =>
      consumedSince.some((message) => {
        const { from, position: sent } = run.messages[message]!;
        const stamp = run.own[from]![sent]!.clock;
        return from === other && (stamp > clock || (stamp === clock && other > node));
      });
    return others.every(hasReplied) ? [] : [rows[position]!];
  });
}

/**
 * Enumerates all possible consumptions. A message is consumed at one of the recipient's events after delivery, or
 * never.
 */
function consumptions(run: TinyRun): number[][] {
  let all: number[][] = [[]];
  for (const { to, deliveredBefore } of run.messages) {
    const options = [-1];
    for (let at = deliveredBefore; deliveredBefore >= 0 && at < run.own[to]!.length; at++) options.push(at);
    all = all.flatMap((prefix) => options.map((at) => [...prefix, at]));
  }
  return all;
}
