"""Stops the program in pdb, for `replay --inspect`."""

import io
import os
import posix
import sys
import sysconfig
from types import FrameType


def stop_in_program(terminal: bytes) -> None:
    """Starts pdb on this terminal when a function of the program is next called or resumed."""
    import pdb

    device = posix.open(terminal, os.O_RDWR | os.O_NOCTTY)
    reader = io.TextIOWrapper(io.FileIO(device, 'r', closefd=False), encoding='utf-8')
    writer = io.TextIOWrapper(io.FileIO(device, 'w', closefd=False), encoding='utf-8', write_through=True)
    debugger = pdb.Pdb(stdin=reader, stdout=writer, nosigint=True, readrc=False)
    paths = sysconfig.get_paths()
    foreign = ('<', os.path.dirname(os.path.dirname(__file__)), paths['stdlib'], paths['purelib'])

    def on_call(frame: FrameType, *_: object) -> None:
        if not frame.f_code.co_filename.startswith(foreign):
            debugger.set_trace(frame)

    sys.settrace(on_call)
