module.exports = {
  name: 'total',
  says: 'a read at the end has every acknowledged add, and a violation cites only that read',
  rules: { 'too-low': { says: 'the total is at least the number of acknowledged adds', kind: 'safety' } },
  needs: { adds: 'an add' },
  check(history) {
    const violations = [];
    let adds = 0;
    for (let row = 0; row < history.length; row++) {
      if (history.kinds[history.kind[row]].k !== 'ok') continue;
      const { value } = history.body(row);
      if (value === undefined) adds++;
      else if (value < adds) violations.push({ rule: 'too-low', summary: `${value} of ${adds} adds.`, events: [row] });
    }
    return { violations, counts: { adds } };
  },
};
