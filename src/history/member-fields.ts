const TEXT = { type: 'string' };
const INTEGER = { type: 'integer' };
const NUMBER = { type: 'number' };
const fields = (required: string[], properties: object) => ({ type: 'object', required, properties });
const CHANGE = { tx: TEXT, account: TEXT, change: INTEGER, version: INTEGER, balance: INTEGER };

/**
 * The fields of the events and messages that each key of a section names, if members report them. Those of `transit` and
 * `snapshots` also apply to a user's nodes. Neither was written for Touchstone, so a field is required only if no rule works without it.
 */
export const MEMBER_FIELDS = {
  'transit.message': fields(['amount'], { amount: NUMBER }),
  'snapshots.marker': fields([], { snapshot: {} }),
  'snapshots.record': fields(['balance'], { snapshot: {}, account: {}, balance: NUMBER }),
  'snapshots.channel': fields(['amount'], { snapshot: {}, from: {}, to: {}, amount: {} }),
  'postings.post': fields(['change'], CHANGE),
  'postings.hold': fields([], CHANGE),
  'postings.release': fields([], CHANGE),
  'hashChain.append': fields(['prev', 'hash'], { prev: TEXT, hash: TEXT, height: INTEGER, from: TEXT, to: TEXT }),
};
