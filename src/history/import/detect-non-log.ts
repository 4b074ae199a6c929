/** What a file that belongs to Touchstone is instead of a log, and who takes it; undefined where it is none of them. */
export function detectNonLog(head: string): readonly [problem: string, hint: string] | undefined {
  const found = FILE_KINDS.find(({ patterns }) => patterns.every((pattern) => pattern.test(head)));
  return found && [found.problem, found.hint];
}

const SCENARIO = { problem: 'this is a scenario', hint: '"run" takes it, and leaves a history.jsonl to check' };

const FILE_KINDS: readonly { patterns: readonly RegExp[]; problem: string; hint: string }[] = [
  // One of two keys may be a word in somebody's log; hardly both.
  { patterns: [/^system[ \t]*:/m, /^(scenario|nodes|workload|steps)[ \t]*:/m], ...SCENARIO },
  { patterns: [/^\{\s*"(scenario|system)"\s*:/, /"system"\s*:/, /"(workload|steps)"\s*:/], ...SCENARIO },
  {
    patterns: [/^\{\s*"(history"\s*:[^\n]*\s*"scenario|version"\s*:[^\n]*\s*"runs)"\s*:/],
    problem: 'this tells how a run was judged',
    hint: 'take the history.jsonl that it names',
  },
  {
    patterns: [/^\{\s*"touchstone"\s*:\s*"certificate"/],
    problem: 'this is a certificate',
    hint: '"verify" takes it, with the history that it is about',
  },
];
