import { type GrammarSchema, recordSchema } from './definitions.js';

const DESCRIPTIONS = {
  loss: 'Messages may be lost.',
  duplication: 'Messages may be delivered more than once.',
  reordering: 'Messages may be delivered out of order.',
  crashes: 'Nodes may crash.',
  powerLoss: 'A crash may lose unsynced writes. If false, a crashed node keeps all that it has written.',
  skew: 'Clocks may be wrong, and may jump in either direction.',
};

function describeDefault(key: string, text: string): GrammarSchema {
  if (key !== 'crashes' && key !== 'loss') return { default: key === 'powerLoss' };
  return {
    description: `${text} By default that is true for a service: members with \`http\` or \`nats\` operations, with a store, or without \`checks\`.`,
  };
}

/** The key `tolerates` of a system file, or of a scenario, which takes its defaults from the system. */
export function toleratesSchema(description: string, { hasDefaults = false } = {}): GrammarSchema {
  const properties = Object.entries(DESCRIPTIONS).map(([key, text]) => [
    key,
    { description: text, type: 'boolean', ...(hasDefaults && describeDefault(key, text)) },
  ]);
  const wipe = {
    description:
      'A minority of the members may restart with an empty folder, without notice to the others. With "alone", there is no other fault until then.',
    enum: [true, false, 'alone'],
    ...(hasDefaults && { default: false }),
  };
  return recordSchema({ ...Object.fromEntries(properties), wipe }, [], description);
}
