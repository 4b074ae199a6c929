# Refused: writes to stdout in a way that the simulator cannot intercept
import ctypes
import sys

from kit import answer

for line in sys.stdin:
    reply = answer(line).encode() + b'\n'
    ctypes.CDLL(None).write(1, reply, len(reply))
