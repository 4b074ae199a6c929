import { call, client, confirmLeader, findLeader, raftAddress } from '../key-value/client.mjs';

async function lookUp(cluster, member) {
  const { leader, servers, changing } = await confirmLeader(cluster);
  if (changing) throw new Error('a membership change is in progress');
  return { leader, entry: servers.find(({ address }) => address === raftAddress(member)) };
}

export default {
  ...client,

  actions: {
    async transfer(cluster, member) {
      const { id } = await call(member, 'status');
      const leader = await findLeader(cluster);
      // With 0, the library chooses the successor.
      await call(leader, `transfer ${leader === member ? 0 : id}`);
    },
  },

  async leave(cluster, member) {
    const { leader, entry } = await lookUp(cluster, member);
    if (entry) await call(leader, `remove ${entry.id}`);
  },

  // A new member has a new ID. It joins as a spare, and the library promotes it once it has caught up.
  async join(cluster, member) {
    const { id } = await call(member, 'status');
    const { leader, entry } = await lookUp(cluster, member);
    if (entry && entry.id !== id) await call(leader, `remove ${entry.id}`);
    if (entry?.id !== id) await call(leader, `add ${id} ${raftAddress(member)}`);
    if (entry?.id !== id || !entry.voter) await call(leader, `promote ${id}`);
  },
};
