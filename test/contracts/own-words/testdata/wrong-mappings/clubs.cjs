// A replicated set. Each node lists the members in the order in which it has learned of them.
module.exports = () => ({
  name: 'clubs',
  config: { bug: '', hasTokens: false },
  operations: {
    enroll: { means: 'add', rename: { element: 'member' } },
    roster: { means: 'read', rename: { value: 'members' } },
  },
  finalRead: 'roster',
  checks: ['causal-order'],
  program(node, { bug, hasTokens }) {
    const members = new Set();
    return {
      enroll(request) {
        members.add(request.body.member ?? request.body.value ?? null);
        for (const peer of ['n1', 'n2', 'n3'].filter((one) => one !== node.id && bug !== 'stays-local'))
          node.send(peer, { type: 'merge', members: [...members] });
        node.reply(request, { type: 'enroll_ok' });
      },
      roster(request) {
        node.reply(request, { type: 'roster_ok', members: [...members], ...(hasTokens && { token: node.id }) });
      },
      merge({ body }) {
        for (const member of body.members) members.add(member);
      },
    };
  },
});
