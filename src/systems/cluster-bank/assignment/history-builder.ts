/** The history as it is being told, in operations of clients. Times are only an order. */
export interface OutputHistoryBuilder {
  /** The next moment. */
  tick(): number;
  /** An operation between two moments; `info`: its client was never told how it ended. */
  addOperation(
    client: string,
    span: readonly [from: number, to: number],
    request: object,
    response: object | 'info',
  ): void;
  /** What is wrong whatever the order. */
  reportError(why: string, line: number): void;
  /** Something was asked for, and nothing in the output can be read as the answer: that is neither right nor wrong. */
  reportUnreadable(why: string): void;
  clients(): string[];
  lines(): string[];
}

export function createOutputHistoryBuilder(): OutputHistoryBuilder {
  const events: { at: number; event: object }[] = [];
  const clients = new Set<string>();
  let now = 0;
  const tick = () => ++now;

  const addOperation: OutputHistoryBuilder['addOperation'] = (client, [from, to], request, response) => {
    clients.add(client);
    const completion = response === 'info' ? { k: 'info' } : { k: 'ok', body: response };
    events.push({ at: from, event: { v: 'client', k: 'invoke', node: client, body: request } });
    events.push({ at: to, event: { v: 'client', node: client, ...completion } });
  };
  return {
    tick,
    addOperation,
    reportError: (why, line) =>
      void events.push({ at: tick(), event: { v: 'run', k: 'misprint', why, body: { line } } }),
    reportUnreadable: (why) => addOperation('reader', [tick(), tick()], { do: 'balance' }, { unread: why }),
    clients: () => [...clients],
    lines: () => events.sort((a, b) => a.at - b.at).map(({ event }) => JSON.stringify(event)),
  };
}
