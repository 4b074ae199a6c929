import { IGNORED_LINE, prescribedLine } from '../common/pattern-kinds.js';

export const SNAPSHOT_PATTERN_KINDS = {
  started: prescribedLine('Started by Node {node}'),
  transfer: prescribedLine('{from} Transfer {amount}'),
  marker: prescribedLine('{from} SnapshotToken -1'),
  refused: prescribedLine('ERR_SEND'),
  nodes: prescribedLine('---Node states'),
  balance: prescribedLine('node {node} = {balance}'),
  channels: prescribedLine('---Channel states'),
  channel: prescribedLine('channel ({from} -> {to}) = {amount}'),
  ignore: IGNORED_LINE,
};
