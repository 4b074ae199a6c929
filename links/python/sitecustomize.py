"""Entry point of the Python link. The interpreter imports this module before it runs the node's program.

In a simulation the import never returns: the link runs the program itself, once for each incarnation.
Old interpreters must be able to parse this file, so that they are refused with a clear message.
"""

import os
import posix  # The link replaces functions in `os`, but not in `posix`.
import sys


def _refuse(reason):
    # type: (str) -> None
    text = reason.encode('utf-8', 'replace')
    frame = b'unsupported ' + str(len(text)).encode() + b'\n' + text
    posix.write(posix.open(os.environ['TOUCHSTONE_SIM_OUT'], os.O_WRONLY), frame)


def _run_link():
    # type: () -> None
    version = sys.version_info[:2]
    if version < (3, 15):
        _refuse('it runs on Python ' + sys.version.split()[0] + ', and the simulator needs 3.15 or newer')
        return
    sys.dont_write_bytecode = True
    from touchstone_link import server

    server.serve()


if os.environ.get('TOUCHSTONE_SIM_IN'):
    try:
        _run_link()
    except BaseException as error:
        import traceback

        _refuse('the Python link failed: ' + repr(error))
        posix.write(2, traceback.format_exc().encode())
    finally:
        # If this import ended, even with an exception, the interpreter would run the node without the link.
        posix._exit(1)
