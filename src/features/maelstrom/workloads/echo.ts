import { integerIn } from '../../../hosts/node-api/random.js';
import { defineMaelstromSystem, rpcOperation } from './define.js';

const echo = { says: 'ask a node to return a value unchanged', request: { echo: {} }, reply: { echo: {} } };

export const echoSystem = defineMaelstromSystem({
  name: 'echo',
  says: "Maelstrom's echo server: a node returns what it is sent",
  rpcs: { echo },
  operations: {
    echo: rpcOperation('echo', echo, ({ draw }) => ({ echo: `Please echo ${integerIn(draw('echo'), 0, 127)}` })),
  },
  property: {
    says: 'every reply repeats its request',
    rules: ['echo/mismatch'],
    by: ['echo'],
    evidence: 'a node replied to an echo request',
  },
});
