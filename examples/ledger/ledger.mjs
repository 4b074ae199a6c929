// A replicated ledger. To book a payment, a node takes a lock from the first node, and sends the entry to the others.
// Every node serves reads from its own copy. A version counts the entries of each node, as in {n1: 2, n3: 1}.
// `bug` in the configuration plants one bug for each of the six checks.
import { serve } from 'touchstone/node';

serve((node, { balances, bug }) => {
  const accounts = { ...balances };
  const version = {};
  /** The status of each payment by its `ref`, for a client that sends it again. */
  const statuses = new Map();
  const [lockServer] = [node.id, ...node.peers].sort();
  /** The payments that wait for the lock, and the work that waits for entries. */
  const payments = [];
  let waiting = [];
  /** At the lock server: the holder and those behind it, and the version of the last holder. */
  const queue = [];
  let lockVersion = {};

  function whenAt(needed, work) {
    waiting.push({ needed, work });
    const isReady = (one) => Object.entries(one.needed).every(([id, count]) => (version[id] ?? 0) >= count);
    for (let next = waiting.find(isReady); next !== undefined; next = waiting.find(isReady)) {
      waiting = waiting.filter((one) => one !== next);
      next.work();
    }
  }

  function apply(origin, { payer, payee, cents }) {
    accounts[payer] -= cents;
    if (bug !== 'credit-stays-local' || origin === node.id) accounts[payee] += cents;
    version[origin] = (version[origin] ?? 0) + 1;
  }

  function book(request) {
    const { ref, payer, payee, money } = request.body;
    const status = statuses.get(ref) ?? (accounts[payer] >= money.cents ? 'booked' : 'insufficient');
    if (status === 'booked' && !statuses.has(ref)) {
      const entry = { type: 'entry', payer, payee, cents: money.cents, after: { ...version } };
      for (const peer of node.peers) node.send(peer, entry);
      apply(node.id, entry);
    }
    statuses.set(ref, status);
    node.reply(request, { type: 'pay_ok', status, seenUpTo: { ...version } });
  }

  function isValid({ payer, payee, money }) {
    const hasAccounts = Object.hasOwn(accounts, payer) && Object.hasOwn(accounts, payee);
    return hasAccounts && Number.isInteger(money?.cents) && money.cents > 0;
  }

  function grant(holder) {
    node.send(holder, { type: 'grant', version: lockVersion });
  }

  return {
    pay(request) {
      if (!isValid(request.body)) return node.reply(request, { type: 'error', code: 12, text: 'invalid payment' });
      const { money, seenUpTo = {} } = request.body;
      whenAt(seenUpTo, () => {
        if (bug === 'small-payments-unlocked' && money.cents <= 8) return book(request);
        if (payments.push(request) === 1) node.send(lockServer, { type: 'want' });
      });
    },
    want({ src }) {
      if (queue.push(src) === 1 || (bug === 'lock-granted-twice' && queue.length === 2)) grant(src);
    },
    grant({ body }) {
      if (payments.length === 0) return;
      node.record('locked');
      whenAt(body.version, () => {
        for (const request of payments.splice(0)) book(request);
        node.record('unlocked');
        node.send(lockServer, { type: 'release', version: { ...version } });
      });
    },
    release({ src, body }) {
      lockVersion = body.version;
      queue.splice(queue.indexOf(src), 1);
      if (queue.length > 0) grant(queue[0]);
    },
    entry({ src, body }) {
      whenAt(bug === 'applied-on-arrival' ? {} : body.after, () => apply(src, body));
    },
    sheet(request) {
      const answer = (shown) => node.reply(request, { type: 'sheet_ok', accounts: shown, seenUpTo: { ...version } });
      whenAt(bug === 'session-ignored' ? {} : (request.body.seenUpTo ?? {}), () => {
        if (bug !== 'sheet-in-two-parts') return answer({ ...accounts });
        const { alice } = accounts;
        node.after(10, () => answer({ ...accounts, alice }));
      });
    },
  };
});
