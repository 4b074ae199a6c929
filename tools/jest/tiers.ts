/**
 * Returns Jest's `testMatch`. `npm test` sets the tier to `fast`, and CI then runs the rest as `slow`. Without a tier, as in
 * `npm run test:full` or `npx jest PATTERN`, no file is left out.
 */
export function matchTier(tier = process.env.TOUCHSTONE_TEST_TIER): string[] {
  const slow = SLOW_TESTS.map((glob) => `**/${glob}.test.js`);
  return tier === 'slow' ? slow : ['**/*.test.js', ...(tier === 'fast' ? slow.map((glob) => `!${glob}`) : [])];
}

/**
 * The test files that the fast tier leaves out, because each takes about three CPU seconds or more. It keeps a few such files,
 * so that it covers every area: the conventions, the library and simulated programs.
 */
export const SLOW_TESTS = [
  '**/{system,examples,*.browser}',
  'checkers/{exactly-once,hash-chain,message-log,mutual-exclusion}/checker',
  'checkers/{money-conservation/balance-only,money-conservation/silent-nodes,snapshot-consistency/script}',
  'checkers/{compare/compare-trial,serializability/unknown-order/strong/validate-order}',
  'checkers/core/{bad-evidence,rules/assertions,run-checkers}',
  'checkers/linearizability/{bank/open-bank,bank/partitions,registers/partitions,registers/search,registers/zones,search}',
  'checkers/serializability/{known-order/check,unknown-order/strong/check,simulated-databases}',
  'checkers/serializability/{known-order/ambiguity/resolve,unknown-order/check,unknown-order/weak/infer-constraints}',
  'src/**/{checker-files,execute-runs,merge-shards,overview,run-in-workers,run-on-workers,stream-input}',
  'src/api/call',
  'src/engine/explore/{derived/wire-steps,generate/member-incidents}',
  'src/app/{history-report,reports/html-file}',
  'src/app/explore/{explore-system,failure-needs,fault-choice,keep-failure,known-failures}',
  'src/banks/reshard/{plan,resharder}',
  'src/cli/main',
  'test/contracts/cli/{check-logs,counters,github-action,interrupts,log-meaning,misbehaving-nodes,one-screen}',
  'src/cli/commands/{bench,check,conform,explore,init,run,selftest,shell,worker}',
  'src/app/distributed/{conformance/run-recording,job/admit-job}',
  'src/engine/explore/{explore,hosting,pilot-runs,generate/generate,shrink/shrink,shrink/slice-search}',
  'src/engine/explore/{generate/exclusive-outages,generate/members,generate/operations,shrink/classify-operations}',
  'src/history/{happens-before,import/malformed-logs,io/read,json/body-shape,traffic/conversation}',
  'src/runtime/hosts/{process/process-host,sim/disk-files,sim/lockstep/node}',
  'src/report/html/{diagram,pictures/picture}',
  'src/engine/run/{drivers/episodes,drivers/given,drivers/workload-scenarios,faults-on-nats,live/live-run}',
  'src/engine/run/{aimed-triggers,final-state,hostile-payload,memory-recorder-parity,power-loss}',
  'src/engine/scenario/{load,parse,resolve/resharding,short-forms/expand}',
  'src/engine/scenario/system-file/{group-files,load,requests}',
  'src/runtime/nats/embedded-broker/start',
  'src/runtime/members/stores/{mysql,postgres}',
  'src/support/start-bundle',
  'src/engine/selftest/run-mutations',
  'test/contracts/{assignment-prompts,clusters,databases,example-nodes,go-link,member-machines,outside-examples,partial-evidence,printed-outputs,printing-styles}',
  'test/contracts/{native-link,nats,node-link,python-link,saboteurs,stdio,wasi}/*',
  'test/contracts/{assignment-verdicts,bank/checks,mutex-ledger/initial-balances,shard-bank/quorum}',
  'test/contracts/run/{malformed-nodes,two-cluster-bank}',
  'test/contracts/branch-bank/{execution-search,output-variants}',
  'test/contracts/checkers/{contract,golden,migration-evidence,resharding,session-guarantees}',
  'test/contracts/cli/{causes,debugging-loop,dropped-input,external-broker,join*,maelstrom*,outside,own-system,shell-terminal}',
  'test/contracts/docs/{distributed-page,pages,report-schema,scenarios-in-pages,services-page}',
  'test/contracts/own-system/{checkers,mapping,recovery,rules,user-code,workload-mistakes}',
  'test/contracts/history/log-saboteurs',
  'test/contracts/library-environment',
  'test/contracts/{member-lifecycle,real-time}',
  'test/contracts/native-simulator/*',
  'test/contracts/paxos-bank/{assignment-*,output-verdicts,print-formats,storage-styles}',
  'test/contracts/snapshot-bank/outputs',
  'test/contracts/verdicts/{authors,changed-*,many-runs,members,nodes,open-obligations,serving,unread,wording}',
  'tools/build/{mutants,tarball}',
];
