import type { History } from '../../src/history/history.js';
import { listAllMembers } from '../../src/history/member-lists.js';
import { traitsOf } from '../../src/history/traits.js';
import {
  type Checker,
  checkByMethods,
  type Findings,
  livenessRules,
  type Method,
  safetyRules,
} from '../base/checker.js';
import { createFindings, unsupportedFindings } from '../base/findings.js';
import { createModelMethod } from '../engines/models/check.js';
import { checkModelSnapshots } from '../engines/models/prefix-reads.js';
import { areReadsSnapshots, checkBankReads } from './bank-reads.js';
import { checkMemberSnapshots } from './members.js';
import { checkNodeSnapshots } from './nodes.js';
import { checkSnapshotScript, isSnapshotScript, SCRIPT_RULES } from './script.js';
import { checkSnapshotSteps } from './steps.js';
import { checkStoreSnapshots, hasStoreSnapshots } from './store-reads.js';

const METHODS: readonly Method[] = [
  {
    evidence: 'reads of all accounts of a ledger',
    applies: ({ header }) => areReadsSnapshots(header),
    check: (history, _options, timeLimit) => checkBankReads(history, timeLimit),
  },
  {
    evidence: 'scans and interactive transactions of a store',
    applies: ({ header }) => hasStoreSnapshots(header),
    check: (history, _options, timeLimit) => checkStoreSnapshots(history, snapshotConsistency, timeLimit),
  },
  {
    evidence: 'snapshots that members return, report or print',
    applies: (history) => definesSnapshots(history) && listAllMembers(history.header).length > 0,
    check: (history) => checkMemberSnapshots(history, () => checkSnapshotSteps(history)),
  },
  {
    evidence: "snapshots and messages of nodes with the user's own protocol",
    applies: (history) =>
      definesSnapshots(history) && !traitsOf(history.header.spec).prescribesProtocol && hasMessageEvents(history),
    check: (history) => checkNodeSnapshots(history, () => checkSnapshotSteps(history)),
  },
  {
    evidence: "only the results of a script's commands, as in an assignment output",
    applies: (history) => definesSnapshots(history) && !hasMessageEvents(history) && isSnapshotScript(history),
    check: checkScriptResults,
  },
  {
    evidence: 'markers, transfers and the recordings of each node',
    applies: definesSnapshots,
    check: checkSnapshotSteps,
  },
];

export const snapshotConsistency: Checker = {
  name: 'snapshot-consistency',
  says: 'every snapshot shows a state in which the whole system could have been',
  rules: {
    ...safetyRules({
      cut: "a receiver's recorded state contains no transfer that was sent after the sender recorded",
      state: 'a node records the balance that results from its transfers up to that moment',
      channel: "a channel's recording contains exactly the transfers that cross the cut, in order",
      closing: "a node stops recording a channel only after the sender's marker arrives",
      marker: 'after recording its state, a node sends exactly one marker on each channel before any further transfer',
      once: 'a node records its state and each incoming channel only once per snapshot',
      initiation: 'no node records its state before a client requests the snapshot',
      initiator: 'the node that is asked to begin records its state before it sends or consumes another transfer',
      'first-marker':
        'every other node records its state when its first marker arrives, before it sends or consumes another transfer',
      told: 'the snapshot that a node returns to a client matches what the node recorded',
      total: 'the states and channels of a snapshot add up to the initial total',
      'torn-read':
        'a read of all accounts, a scan of a store, the reads of a transaction, and a read against a model each show one point between updates',
    }),
    ...livenessRules({ complete: 'every snapshot that begins eventually completes' }),
    ...SCRIPT_RULES,
  },
  needs: { snapshots: 'a completed snapshot' },
  methods: METHODS,
  modelMethod: createModelMethod(() => snapshotConsistency, checkModelSnapshots),
  check: checkByMethods(METHODS, explainMissingSnapshots),
};

function definesSnapshots({ header }: History): boolean {
  return header.spec.snapshots !== undefined && header.spec.transit !== undefined;
}

function hasMessageEvents(history: History): boolean {
  return history.kindOf('relay', 'send') >= 0;
}

function checkScriptResults(history: History): Findings {
  const findings = createFindings(history);
  const counts = checkSnapshotScript(history, findings);
  // A script that lacks a snapshot reports for itself whether that leaves it unchecked.
  return { ...findings.done({ ...counts }), needs: { commands: 'a script command' } };
}

function explainMissingSnapshots({ header }: History): Findings {
  return unsupportedFindings(snapshotConsistency, `the spec of ${header.spec.name} does not define snapshot messages`);
}
