/** The mutants of the example nodes that pass `conform` and may do so, each with the reason. */
export const ACCEPTED_SURVIVORS: Readonly<Record<string, string>> = {
  'branch-bank/javascript/node.mjs: ssage, since } of oldest) if ( «Date.now() - since >= retransmitMs» → «(Date.now() - since) > retransmitMs»':
    'A retransmission may come one tick later.',
  'branch-bank/javascript/node.mjs: , retransmitMs); } let clock = «0» → «1»':
    'The first message that a branch receives has at least the clock 1, so the result is the same.',
  'paxos.mjs: ign() { promise([promised[0] + «1» → «2»': 'A ballot may skip numbers.',
  "bank/javascript/node.mjs: value: results.size }); } else «report('reached', { name: 'repeated transfer' });» → «;»":
    'Local events are optional.',
  "bank/javascript/node.mjs:  (body.type === 'init') { if ( «id === undefined» → «true»":
    'A second start replays the same log on the same initial balances.',
  'bank/javascript/node.mjs: y }); } function start(init) { «id = init.node_id;» → «;»':
    'The primary then forwards requests to itself, and the sender of a message is taken from its pipe.',
};
