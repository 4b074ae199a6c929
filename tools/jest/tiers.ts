/**
 * Returns Jest's `testMatch`. `npm test` sets the tier to `fast`, and CI then runs the rest as `slow`. Without a tier, as in
 * `npm run test:full` or `npx jest PATTERN`, no file is left out.
 */
export function matchTier(tier = process.env.TOUCHSTONE_TEST_TIER): string[] {
  const slow = SLOW_TESTS.map((glob) => `**/${glob}.test.js`);
  return tier === 'slow' ? slow : ['**/*.test.js', ...(tier === 'fast' ? slow.map((glob) => `!${glob}`) : [])];
}

/**
 * The test files that the fast tier leaves out, because each takes over three CPU seconds. It keeps a few such files: the
 * checkers' golden verdicts, and the tests of `run`, `check` and simulated programs, which cover both hosts end to end.
 */
export const SLOW_TESTS = [
  '**/{system,examples,*.browser}',
  'checkers/core/{bad-evidence,run-checkers}',
  'checkers/linearizability/{bank/open-bank,bank/partitions,registers/search,search}',
  'checkers/serializability/{known-order/check,unknown-order/strong/check,simulated-databases}',
  'src/**/{checker-files,execute-runs,merge-shards,overview,run-on-workers,stream-input}',
  'src/api/call',
  'src/app/history-report',
  'src/app/explore/{explore-system,failure-needs,fault-choice,keep-failure}',
  'src/cli/main',
  'test/contracts/cli/{github-action,misbehaving-nodes,one-screen}',
  'src/cli/commands/{bench,conform,explore,init,selftest,shell,worker}',
  'src/app/distributed/job/admit-job',
  'src/engine/explore/{explore,hosting,pilot-runs,generate/generate,shrink/shrink,shrink/slice-search}',
  'src/history/{io/read,json/body-shape,traffic/conversation}',
  'src/runtime/hosts/{process/process-host,sim/lockstep/node}',
  'src/report/html/diagram',
  'src/engine/run/{drivers/episodes,drivers/workload-scenarios,faults-on-nats,live/live-run}',
  'src/engine/selftest/run-mutations',
  'test/contracts/{assignment-prompts,clusters,databases,example-nodes,go-link,member-machines,outside-examples,partial-evidence,printed-outputs}',
  'test/contracts/{native-link,nats,node-link,python-link,saboteurs,stdio,wasi}/*',
  'test/contracts/bank/checks',
  'test/contracts/branch-bank/{execution-search,output-variants}',
  'test/contracts/checkers/{contract,resharding,session-guarantees}',
  'test/contracts/cli/{causes,debugging-loop,dropped-input,external-broker,join*,maelstrom*,outside,own-system,shell-terminal}',
  'test/contracts/docs/{distributed-page,pages,scenarios-in-pages,services-page}',
  'test/contracts/own-system/{recovery,rules,user-code,workload-mistakes}',
  'test/contracts/history/log-saboteurs',
  'test/contracts/library-environment',
  'test/contracts/member-lifecycle',
  'test/contracts/native-simulator/*',
  'test/contracts/paxos-bank/{assignment-*,output-verdicts,print-formats,storage-styles}',
  'test/contracts/snapshot-bank/outputs',
  'test/contracts/verdicts/{authors,changed-*,members,nodes,open-obligations,serving}',
  'tools/build/{mutants,tarball}',
];
