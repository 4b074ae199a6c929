import { openScenario } from '../../../../src/run/open-scenario.js';
import { runInSimulation } from '../../../../src/run/simulate-in-memory.js';
import { withNodeCommand } from '../../../../src/scenario/overrides.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { printedLines, storedEvents, useNodePrograms } from '../../../support/examples/node-programs.js';

const { simulate, printed } = useNodePrograms();

describe.each(['nats', '@nats-io/transport-node'])('%s', (name) => {
  const connect = `
    import { connect, headers } from '${name}';
    const connection = await connect(LOGIN);`;

  test('ends an iterator whose first message does not arrive in time', () => {
    const lines = printed(`${connect}
      for await (const message of connection.subscribe(IN, { max: 1 })) reply(connection, message.json());
      await Array.fromAsync(connection.subscribe(IN, { timeout: 5 })).catch((error) => log(error.code ?? error.name));
      await serve();`);
    expect(lines).toEqual([name === 'nats' ? 'TIMEOUT' : 'TimeoutError']);
  });

  test('delivers to an iterator, and publishes bytes with headers', () => {
    const result = simulate(`${connect}
      await new Promise((done) => setTimeout(done, 5));
      for await (const message of connection.subscribe(IN)) {
        const { src, dest, body } = message.json();
        log(body.type, message.subject === IN, message.headers.get('Ts-Delivery'), message.data.constructor.name,
          message.string() === new TextDecoder().decode(message.data));
        const order = headers();
        order.set('Ts-Seq', '1');
        order.set('Ts-Seen', '1');
        const envelope = { src: dest, dest: src, body: { type: 'init_ok', in_reply_to: body.msg_id, text: 'é' } };
        connection.publish(OUT + '.' + src, new TextEncoder().encode(JSON.stringify(envelope)), { headers: order });
        break;
      }
      await connection.flush();
      await serve();`);
    expect(printedLines(result)).toEqual(['init true 1 Buffer true']);
    expect(storedEvents(result).find((event) => JSON.stringify(event).includes('é'))).toMatchObject({
      seq: 1,
      seen: 1,
    });
  });
});

test('a publication leaves when its handler has returned, as with the real clients', () => {
  const result = simulate(`
    const connection = await serve();
    const report = (kind) => connection.publish(process.env.TOUCHSTONE_EVENTS, JSON.stringify({ kind }));
    setTimeout(() => report('sent-event'), 10);
    setTimeout(() => process.exit(report('lost-event')), 20);`);
  expect(new Set(JSON.stringify(storedEvents(result)).match(/\w+-event/g))).toEqual(new Set(['sent-event']));
});

test('a node may import a package for JetStream that it does not use', () => {
  const program = {
    'node.cjs': "console.log(typeof require('@nats-io/jetstream').nuid.next); require('../kit.cjs').serve();",
    'node_modules/@nats-io/jetstream/index.js': "exports.nuid = require('@nats-io/nats-core/internal').nuid;",
  };
  expect(printed(program)).toEqual(['function']);
});

test('a delivery that finds no subscription is lost, as on a broker', () => {
  const lines = printed(`
    const connection = await (await import('nats')).connect(LOGIN);
    for await (const message of connection.subscribe(IN, { max: 1 })) reply(connection, message.json());
    const sendToSelf = (type) => connection.publish(OUT + '.n1', JSON.stringify({ body: { type, msg_id: 1 } }));
    sendToSelf('lost');
    await new Promise((done) => setTimeout(done, 1000));
    sendToSelf('received');
    for await (const message of connection.subscribe(IN, { max: 1 })) log(message.json().body.type);
    await serve();`);
  expect(lines).toEqual(['received']);
});

test('an example passes with crashes, and a reused process repeats the history byte for byte', () => {
  const scenario = withNodeCommand(
    openScenario(`${PACKAGE_ROOT}/scenarios/paxos-bank/reference-vote-then-restart.yaml`),
    [process.execPath, `${PACKAGE_ROOT}/examples/paxos-bank/javascript/node.mjs`],
  );
  const first = runInSimulation(scenario);
  const second = runInSimulation(scenario);
  expect(first.verdict.verdict).toBe('pass');
  expect(Buffer.from(second.bytes!).equals(first.bytes!)).toBe(true);
});
