import { call, client, confirmLeader } from '../key-value/client.mjs';

export default {
  ...client,

  actions: { snapshot: (_cluster, member) => call(member, 'snapshot') },

  async leave(cluster, member) {
    const { leader, servers } = await confirmLeader(cluster);
    if (servers.split(',').includes(member.name)) await call(leader, `remove ${member.name}`);
  },

  // Every member of the view votes, so the new one connects only after it has been added.
  async join(cluster, member) {
    const { leader, servers } = await confirmLeader(cluster);
    if (!servers.split(',').includes(member.name)) await call(leader, `add ${member.name}`);
    await call(member, 'admit');
  },
};
