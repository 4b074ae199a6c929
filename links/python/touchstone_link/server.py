"""Prepares the interpreter once, then forks a copy of it for each incarnation.

The server never runs the user's code. It therefore has no threads and has not initialized any of macOS's system
frameworks, either of which would make forking unsafe.
"""

import gc
import importlib
import os
import posix
import signal
import sys
import traceback
from typing import NoReturn

from . import (
    channel,
    clocks,
    code_cache,
    disk,
    event_loop,
    files,
    patching,
    polling,
    process,
    program,
    randomness,
    refusals,
    stdin,
    steps,
    tracebacks,
)

_STAND_INS = ('nats', 'nats.aio.errors', 'nats.nuid')
# Importing these in the server saves every incarnation the time. They must not use a clock or randomness on import.
_PRELOADED = ('base64', 'concurrent.futures.thread', 'dataclasses', 'hashlib', 'pathlib', 'secrets')


def serve() -> NoReturn:
    channel.connect()
    node = program.from_command_line()
    if problem := program.find_problem(node):
        channel.flush(channel.encode(b'unsupported', os.fsencode(problem)))
        posix._exit(1)
    _prepare_interpreter()
    signal.signal(steps.HANG_SIGNAL, signal.SIG_IGN)
    while True:
        gc.freeze()  # Otherwise a collection in the child would touch, and so copy, every page.
        child = posix.fork()
        if child == 0:
            try:
                _run_incarnation(node)
            except BaseException as error:
                steps.report_link_error(f'{error!r}\n{"".join(traceback.format_tb(error.__traceback__))}')
        status = os.waitstatus_to_exitcode(posix.waitpid(child, 0)[1])
        if status == channel.ExitStatus.SIMULATOR_GONE:
            posix._exit(0)
        if status != channel.ExitStatus.INCARNATION_ENDED:
            _report_death(status)
        code_cache.collect()


def _prepare_interpreter() -> None:
    code_cache.install()
    patching.replace_everywhere(
        module.replacements() for module in (clocks, disk, files, polling, process, randomness, refusals)
    )
    clocks.patch_datetime()
    randomness.patch_generators()
    refusals.patch_thread_waits()
    polling.patch_selectors()
    event_loop.install()
    files.adapt_standard_library()
    files.replace_standard_streams()

    sys.path.insert(0, os.path.join(tracebacks.LINK_FOLDER, 'stand_ins'))
    for name in *_STAND_INS, *_PRELOADED:
        importlib.import_module(name)
    sys.path[:] = [
        entry for entry in sys.path if not (os.path.abspath(entry) + os.sep).startswith(tracebacks.LINK_FOLDER)
    ]


def _run_incarnation(node: program.Program) -> NoReturn:
    seed, environment = steps.await_start(f'Python {sys.version.split()[0]}, asyncio')
    os.environ.update(environment)
    clocks.start()
    disk.start()
    stdin.start()
    process.start(seed)
    randomness.seed(seed)
    sys.addaudithook(refusals.audit)
    code, text = program.run(node)
    if code == 0 and event_loop.on_delivery is None and not stdin.is_used:
        steps.refuse(
            'ends without reading stdin' if stdin.IS_SIMULATED else 'ends without subscribing to TOUCHSTONE_IN',
            'the first Python program in the command must be the node',
            may_want_stdin=True,
        )
    steps.report_exit(code, text)


def _report_death(status: int) -> None:
    """Ends the step for an incarnation that was killed by a signal, or that exited from native code."""
    code, text = (
        (128 - status, f'killed by signal {-status} ({signal.strsignal(-status)})') if status < 0 else (status, '')
    )
    channel.flush(channel.encode(b'exit %d' % code, text.encode()))
