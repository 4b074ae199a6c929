// A replica of one cluster's accounts, shared by paxos-bank and shard-bank.
import { openSync, readFileSync, truncateSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { event, id, reply, serve } from './link.mjs';
import { createPaxos } from './paxos.mjs';

/** The names of all nodes, and the clusters by name. */
export let names = [];
/** @type {Record<string, {nodes: string[], accounts: string[]}>} */
let groups = {};
const groupByAccount = new Map();
/** This cluster's accounts by name, and the outcome `{state, details}` of each transfer by tx. */
export const accounts = new Map();
export const outcomes = new Map();
/** Undefined until the log has been replayed at startup. */
export let paxos;

export const groupOf = (account) => groupByAccount.get(account);
export const holders = (account) => groups[groupOf(account)].nodes;
export const stateOf = (tx) => outcomes.get(tx)?.state;
export const transferOf = ({ tx, from, to, amount }) => ({ tx, from, to, amount });
/** Returns the changes that a transfer makes in this cluster, as pairs of an account and an amount. */
export const changesOf = ({ from, to, amount }) =>
  [
    [from, -amount],
    [to, amount],
  ].filter(([account]) => accounts.has(account));
export const wouldOverdraw = (transfer) =>
  changesOf(transfer).some(([account, change]) => accounts.get(account).balance + change < 0);

export function isValidRequest({ type, account, read, tx, from, to, amount }, readModes) {
  if (type === 'balance') return accounts.has(account) && readModes.includes(read);
  const hasValidAccounts = from !== to && groupByAccount.has(from) && groupByAccount.has(to);
  return hasValidAccounts && typeof tx === 'string' && tx !== '' && Number.isInteger(amount) && amount > 0;
}

/**
 * Runs the replica. `onMessage` receives messages from clients and other clusters, `onApplied` each applied transfer or
 * decision, and `onInit` the configuration. `afterMessage` is called after every message.
 */
export function run({ onMessage, onApplied = (_transfer) => {}, onInit, afterMessage = () => {} }) {
  const HARNESS_HANDLERS = {
    init(src, body) {
      if (names.length === 0) init(body); // init may be delivered more than once
      reply(src, body, { type: 'init_ok' });
    },
    dump(src, body) {
      const rest = [...accounts].map(([account, state]) => ({ account, ...state }));
      rest.splice(0, rest.findIndex(({ account }) => account === body.after) + 1);
      const held = paxos
        .open()
        .flatMap((transfer) => changesOf(transfer).map(([account, change]) => ({ tx: transfer.tx, account, change })));
      reply(src, body, { type: 'dump_ok', accounts: rest.slice(0, 1000), more: rest.length > 1000, held });
    },
    outcome(src, body) {
      const outcome = { commit: 'applied', abort: 'never' }[stateOf(body.tx)] ?? 'unknown';
      reply(src, body, { type: 'outcome_ok', tx: body.tx, outcome });
    },
  };

  function init({ node_ids, config }) {
    names = node_ids;
    groups = config.groups;
    for (const [name, group] of Object.entries(groups))
      for (const [first, last] of group.accounts.map((range) => range.split('..').map(Number)))
        for (let account = first; account <= last; account++) groupByAccount.set(String(account), name);
    const own = [...groupByAccount.keys()].filter((account) => holders(account).includes(id));
    for (const account of own) accounts.set(account, { version: 0, balance: config.initialBalance });
    const isExecuted = (tx) => outcomes.has(tx);
    paxos = createPaxos(holders(own[0]), config, { ...openLog(), apply, isExecuted });
    onInit(config);
  }

  // Applies a chosen entry or decision to the accounts.
  function apply(transfer) {
    const { tx, never, decision, prepares, share } = transfer;
    const changes = changesOf(transfer);
    const legs = changes.map(([account, change]) => {
      const { version, balance } = accounts.get(account);
      return { account, previous: version, version: version + 1, balance: balance + change };
    });
    if (never === 'allowed') {
      outcomes.set(tx, { state: 'abort', details: { account: transfer.from, ...accounts.get(transfer.from) } });
    } else if (never === 'prepared') {
      outcomes.set(tx, { state: 'abort' });
    } else if (decision === 'abort') {
      outcomes.set(tx, { state: 'abort' });
      event('release', { tx, account: legs[0].account });
    } else if (prepares && decision === undefined) {
      outcomes.set(tx, { state: 'prepared', details: legs });
      for (const [account, change] of changes) event('hold', { tx, account, change });
    } else {
      outcomes.set(tx, { state: 'commit', details: share === undefined ? legs : [...legs, share] });
      for (const [index, [account, change]] of changes.entries()) {
        const { version, balance } = legs[index];
        accounts.set(account, { version, balance });
        event('post', { tx, account, change, version, balance });
      }
    }
    onApplied(transfer);
  }

  return serve((src, body) => {
    if (Object.hasOwn(HARNESS_HANDLERS, body.type)) HARNESS_HANDLERS[body.type](src, body);
    else if (paxos.canHandle(body.type)) paxos.handle(src, body);
    else onMessage(src, body);
    afterMessage();
  });
}

/**
 * Opens the log, which has one record per line. Writes are synchronous, so no message leaves before its state is on disk.
 * A failed write ends the process. Recovery discards the first damaged record and all that follow it.
 */
function openLog() {
  const file = join(process.env.TOUCHSTONE_DATA_DIR, 'log');
  const log = openSync(file, 'as');
  const logLine = (text) => `${crc32(text).toString(16).padStart(8, '0')} ${text}\n`;
  const lines = readFileSync(file, 'utf8').split(/(?<=\n)/);
  const damaged = lines.findIndex((line) => line !== logLine(line.slice(9, -1)));
  const intact = damaged < 0 ? lines : lines.slice(0, damaged);
  truncateSync(file, Buffer.byteLength(intact.join('')));
  const recovered = intact.map((line) => JSON.parse(line.slice(9)));
  return { recovered, write: (...record) => writeSync(log, logLine(JSON.stringify(record))) };
}
