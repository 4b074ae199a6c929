import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { correctNodeOf } from '../../../../test/support/saboteurs/correct-nodes.js';
import { WORKLOAD_REVISION } from '../../../history/header.js';
import { parseHistory } from '../../../history/io/read.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import type { System } from '../../../systems/api/system.js';
import { SYSTEMS } from '../../catalog/registry.js';
import { replayRecordedRun } from './replay.js';

// These paced workloads were recorded by a release with even gaps, no final reads of keys, and no `workloadRevision`.

test.each(['lin-kv', 'txn-list-append', 'unique-ids', 'mutex-ledger'])('an old history of %s replays', (name) => {
  const file = join(PACKAGE_ROOT, `src/engine/explore/replay/testdata/revision-1-${name}.jsonl.gz`);
  const bytes = gunzipSync(readFileSync(file));
  const history = parseHistory(bytes, file);
  const system = { ...SYSTEMS[name]!, program: correctNodeOf(SYSTEMS[name]!) } as System;
  const replayed = replayRecordedRun(history, bytes, file, system);
  expect([replayed.difference, replayed.compared]).toEqual([undefined, history.length]);

  const relabeled = { ...history, header: { ...history.header, workloadRevision: WORKLOAD_REVISION } };
  expect(replayRecordedRun(relabeled, bytes, file, system).difference).toBeDefined();
});
