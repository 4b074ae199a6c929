import { NODE_KINDS } from '../../../src/history/event.js';
import type { MessageSpec, SystemSpec } from '../../../src/history/header.js';

/** Messages that every system exchanges with the harness. A spec may override them. */
const COMMON: SystemSpec['messages'] = {
  init_ok: { says: '', from: 'node', to: 'client', answers: 'init', body: {} },
  error: {
    says: '',
    from: 'node',
    to: 'any',
    body: { type: 'object', required: ['code'], properties: { code: { type: 'integer' }, text: { type: 'string' } } },
  },
};

const COMMON_EVENTS: SystemSpec['events'] = {
  [NODE_KINDS.recv]: counterEvent('delivery', 1),
  [NODE_KINDS.now]: counterEvent('ns', -Number.MAX_SAFE_INTEGER),
  [NODE_KINDS.synced]: counterEvent('sync', 1, { error: { type: 'string' } }),
  [NODE_KINDS.timer]: counterEvent('timer', 1),
};

function counterEvent(field: string, minimum: number, others: object = {}) {
  const properties = { [field]: { type: 'integer', minimum }, ...others };
  return { says: '', fields: { type: 'object', required: [field], properties } };
}

/** Returns the message specs by type and the local event schemas by kind, including the common ones. */
export function messageContractOf({ messages, events }: SystemSpec) {
  const kinds = [COMMON_EVENTS, events].flatMap((specs) => Object.entries(specs));
  return {
    messages: new Map<string, MessageSpec>([COMMON, messages].flatMap((specs) => Object.entries(specs))),
    events: new Map(kinds.map(([kind, { fields }]) => [kind, fields])),
  };
}
