// The parts of a node that do not depend on its style. It is a mutex-ledger node that can only read its balance.
const DATA = process.env.TOUCHSTONE_DATA_DIR;

function answer(line) {
  const { src, dest, body: request } = JSON.parse(line);
  const body = {
    init: { type: 'init_ok' },
    balance: { type: 'balance_ok', result: 'read', account: dest, version: 0, balance: 10 },
  }[request.type] ?? { type: 'error', code: 10 };
  return JSON.stringify({ src: dest, dest: src, body: { ...body, in_reply_to: request.msg_id } });
}

/** Returns a function that takes the input in chunks of any size, and writes a reply for each line. */
function answerChunks(write) {
  let rest = '';
  return (chunk) => {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop();
    for (const line of lines) write(`${answer(line)}\n`);
  };
}

function serve(input = process.stdin, write = (text) => process.stdout.write(text)) {
  input.on('data', answerChunks(write));
}

module.exports = { DATA, answer, answerChunks, serve };
