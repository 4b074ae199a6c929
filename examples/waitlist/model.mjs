export default {
  init: ({ seats }) => ({ seats, line: [] }),
  operations: {
    join({ seats, line }, { guest }) {
      if (!line.includes(guest)) line.push(guest);
      return { admitted: line.indexOf(guest) < seats };
    },
    leave(state, { guest }) {
      state.line = state.line.filter((other) => other !== guest);
    },
    list: ({ seats, line }) => ({ admitted: line.slice(0, seats), waiting: line.slice(seats) }),
  },
};
