export default {
  open: (member) => member,
  async invoke(member, { type, amount = 0 }) {
    member.console.send(String(type === 'withdraw' ? -amount : amount));
    const [, result, balance] = await member.console.waitFor(/(applied|refused) (\d+)/);
    return type === 'query' ? { balance: Number(balance) } : { result };
  },
};
