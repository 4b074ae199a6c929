/** Recognizes files that users pass instead of a log, and unsupported formats. Returns undefined for any other file. */
export function detectNonLog(head: string): readonly [problem: string, hint: string] | undefined {
  const found = FILE_KINDS.find(({ patterns }) => patterns.every((pattern) => pattern.test(head)));
  return found && [found.problem, found.hint];
}

const SCENARIO = {
  problem: 'this file is a scenario, not a history',
  hint: 'pass it to "touchstone run", which writes a history.jsonl that you can check',
};

const FILE_KINDS: readonly { patterns: readonly RegExp[]; problem: string; hint: string }[] = [
  {
    patterns: [/^JEPSEN/],
    problem: "the file is in Jepsen's binary format",
    hint: 'use the history.edn in the same directory',
  },
  {
    patterns: [/^[^\n]*\0/],
    problem: 'the file is not text',
    hint: 'decompress it (only gzip is read as it is), or save it as plain text in UTF-8',
  },
  // Require two keys, because one alone could appear in a log by chance.
  { patterns: [/^system[ \t]*:/m, /^(scenario|nodes|workload|steps)[ \t]*:/m], ...SCENARIO },
  { patterns: [/^\{\s*"(scenario|system)"\s*:/, /"system"\s*:/, /"(workload|steps)"\s*:/], ...SCENARIO },
  {
    patterns: [/^\{\s*"(history"\s*:[^\n]*\s*"scenario|version"\s*:[^\n]*\s*"runs)"\s*:/],
    problem: 'this file holds the results of a run, not its history',
    hint: 'use the history.jsonl that it refers to',
  },
  {
    patterns: [/^\{\s*"touchstone"\s*:\s*"certificate"/],
    problem: 'this file is a certificate, not a history',
    hint: 'pass it to "touchstone verify", together with its history',
  },
  {
    patterns: [/^\{\s*:(?!process|type|index|time|f\b|value)/, /[{,\s]:valid\? /],
    problem: "this file holds the results of Jepsen's checkers, not a history",
    hint: 'pass the history.edn in the same folder',
  },
  {
    patterns: [/^\d{4}-\d\d-\d\d[^\n]*\bjepsen\.(core|cli|store|db|os)\b/],
    problem: "unsupported format: Jepsen's full log (jepsen.log)",
    hint: 'pass the history.edn or history.txt of the run',
  },
  {
    patterns: [/^[[(]?\s*\[\s*:?\w+\s+:(invoke|info)\s/],
    problem: 'unsupported format: operations as [process type f value] tuples',
    hint: 'write each one as a map, such as {:process 0, :type :invoke, :f :read, :value nil}',
  },
];
