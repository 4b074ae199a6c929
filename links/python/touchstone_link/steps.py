"""The link's side of a step: hands control to the simulator, and records the time and deliveries that it returns."""

import collections
import importlib.util
import json
import signal
import sys
from typing import Any, NoReturn

from . import channel, tracebacks

PROTOCOL_VERSION = 1
# The simulator sends this signal before it kills a process that hangs.
HANG_SIGNAL = signal.SIGQUIT

# The clocks, in nanoseconds.
monotonic_ns = 0
wall_ns = 0
# How far readings have advanced both clocks beyond the simulator's.
lead_ns = 0

# Whether creating or growing a file must fail.
is_disk_full = False

# Whether the program has connected to NATS.
uses_nats = False

# The key `broker` of the `start` frame. It is empty for a node on stdio.
broker: dict[str, Any] = {}

# The Ts-Delivery header and the payload of each message that the program has not taken yet.
deliveries: collections.deque[tuple[str, bytes]] = collections.deque()


def await_start(description: str) -> tuple[int, dict[str, str]]:
    """Announces that the link is ready, and returns the next incarnation's seed and environment."""
    line = b'ready %d %b space debug' % (PROTOCOL_VERSION, HANG_SIGNAL.name.encode())
    channel.flush(channel.encode(line, description.encode()))
    _, payload = _read_input(b'start')
    start = json.loads(payload)
    broker.update(start.get('broker', {}))
    return start['seed'], start['env']


def idle(until_ns: int | None) -> None:
    """Ends the step, and returns when a message has been delivered or the monotonic clock has reached `until_ns`."""
    channel.flush(b'idle - 0\n' if until_ns is None else b'idle %d 0\n' % until_ns)
    words, payload = _read_input(b'deliver', b'wake')
    if words[0] == b'deliver':
        deliveries.append((words[3].decode(), payload))


def block_until(until_ns: int) -> None:
    """Lets time pass without accepting deliveries."""
    while monotonic_ns < until_ns:
        channel.flush(b'block %d 0\n' % until_ns)
        _read_input(b'wake')


def block_until_synced() -> bool:
    """Waits for the result of the pending `sync`, and returns whether it succeeded."""
    channel.flush(b'block - 0\n')
    words, _ = _read_input(b'synced')
    return words[4] == b'ok'


def log(text: bytes) -> None:
    channel.queue(channel.encode(b'log', text))


def write_stdout(data: bytes) -> None:
    channel.queue(channel.encode(b'stdout', data))


def report_exit(code: int, text: str = '') -> NoReturn:
    _end_incarnation(b'exit %d' % code, text)


def refuse(action: str, advice: str = '', *, may_want_stdin: bool = False) -> NoReturn:
    """Reports that the program cannot be simulated. This raises no exception, because the program could catch it."""
    line = b'unsupported' + (b' stdin' if may_want_stdin else b'') + (b' nats' if uses_nats else b'')
    if uses_nats and not _has_real_client():
        line += b' no-client'
    _end_incarnation(line, f'it {action}{tracebacks.locate_caller()}' + (advice and f'; {advice}'))


def _has_real_client() -> bool:
    """Looks past the stand-in, which can no longer be imported afterwards."""
    sys.modules.pop('nats', None)
    return importlib.util.find_spec('nats') is not None


def report_link_error(text: str) -> NoReturn:
    """Reports a failure of the link itself, for which the node must not be blamed."""
    _end_incarnation(b'unsupported', f'the Python link failed: {text}')


def _end_incarnation(line: bytes, text: str) -> NoReturn:
    channel.flush(channel.encode(line, text.encode(errors='replace')))
    channel.exit_process(channel.ExitStatus.INCARNATION_ENDED)


def _read_input(*expected: bytes) -> tuple[list[bytes], bytes]:
    global monotonic_ns, wall_ns, lead_ns, is_disk_full
    words, payload = channel.read()
    if words[0] == b'query':
        from . import debugger

        if payload:
            debugger.stop_in_program(payload)
        channel.flush(channel.encode(b'log', b'pdb') + b'idle - 0\n')
        words, payload = channel.read()
    if words[0] not in expected:
        if words[0] == b'end':
            channel.exit_process(channel.ExitStatus.INCARNATION_ENDED)
        report_link_error(f'unexpected frame {words[0].decode()!r}')
    sent_ns = int(words[1])
    lead_ns = max(0, monotonic_ns - sent_ns)
    monotonic_ns = sent_ns + lead_ns
    wall_ns = int(words[2]) + lead_ns
    is_disk_full = b'full' in words
    return words, payload
