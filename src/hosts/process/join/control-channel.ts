import { isNoResponders, type NatsClient } from '../../../nats/client.js';

/** One end of the connection between the harness and `touchstone join`, with heartbeats in both directions. */
export interface ControlChannel<Message> {
  /** Does nothing if the connection to the broker has ended, which `onLost` reports. */
  send(message: Message): void;
  /** Returns whether the other end's heartbeats are late. */
  isOverdue(): boolean;
  close(): void;
}

export interface ControlChannelOptions {
  inbox: string;
  outbox: string;
  silenceLimitMs: number;
  /** Called once, when the other end is first heard. */
  onOpen?(): void;
  onMessage(data: Uint8Array): void;
  /** Called whenever the result of `isOverdue` changes. */
  onOverdueChange?(): void;
  /** Called at most once, and closes the channel. */
  onLost(why: string): void;
}

const HEARTBEAT_MS = 100;
const OVERDUE_BEATS = 3;

export function openControlChannel<Message>(
  client: Pick<NatsClient, 'publish' | 'subscribe' | 'onEnd'>,
  options: ControlChannelOptions,
): ControlChannel<Message> {
  const { inbox, outbox, silenceLimitMs } = options;
  /** Silence is counted in heartbeats, not in elapsed time, so that a busy or suspended process blames nobody else. */
  let missedBeats = 0;
  let isOpen = false;
  let isClosed = false;
  const isOverdue = () => !isClosed && missedBeats >= OVERDUE_BEATS;

  client.subscribe(inbox, (message) => {
    if (isClosed) return;
    if (isNoResponders(message)) return isOpen ? lose('its process ended or was disconnected') : undefined;
    setMissedBeats(0);
    if (!isOpen) options.onOpen?.();
    isOpen = true;
    if (message.data.length > 0) options.onMessage(message.data);
  });
  client.onEnd((why) => lose(`the connection to the broker ended: ${why}`));
  const timer = setInterval(beat, HEARTBEAT_MS);
  beat();

  function beat(): void {
    // With a reply subject, the broker reports at once that the other end no longer subscribes.
    publish('', inbox);
    setMissedBeats(missedBeats + 1);
    if (missedBeats * HEARTBEAT_MS > silenceLimitMs) lose(`it sent no heartbeat for ${silenceLimitMs / 1000} s`);
  }

  function setMissedBeats(count: number): void {
    const wasOverdue = isOverdue();
    missedBeats = count;
    if (wasOverdue !== isOverdue()) options.onOverdueChange?.();
  }

  function publish(text: string, reply?: string): void {
    try {
      client.publish(outbox, text, undefined, reply);
    } catch {
      // The connection has ended.
    }
  }

  function close(): void {
    clearInterval(timer);
    setMissedBeats(0);
    isClosed = true;
  }

  function lose(why: string): void {
    if (isClosed) return;
    close();
    options.onLost(why);
  }

  return { send: (message) => publish(JSON.stringify(message)), isOverdue, close };
}
