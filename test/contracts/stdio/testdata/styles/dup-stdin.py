# Keeps libraries from consuming messages.
import os

from kit import serve

source = os.fdopen(os.dup(0))
os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
assert os.read(0, 1) == b''
serve(source)
