import { call, client, confirmLeader, findLeader, raftAddress } from '../key-value/client.mjs';

async function lookUp(cluster, member) {
  const { leader } = await confirmLeader(cluster);
  const { peers } = await call(leader, 'peers');
  // The list may show a change that is not committed. This write follows it in the log.
  await call(leader, 'write barrier 0');
  return { leader, listed: peers.split(',').includes(raftAddress(member)) };
}

export default {
  ...client,

  actions: {
    snapshot: (_cluster, member) => call(member, 'snapshot'),
    async transfer(cluster, member) {
      const leader = await findLeader(cluster);
      await call(leader, leader === member ? 'transfer' : `transfer ${raftAddress(member)}`);
    },
  },

  async leave(cluster, member) {
    const { leader, listed } = await lookUp(cluster, member);
    if (listed) await call(leader, `remove ${raftAddress(member)}`);
  },

  async join(cluster, member) {
    const { leader, listed } = await lookUp(cluster, member);
    if (!listed) await call(leader, `add ${raftAddress(member)}`);
  },
};
