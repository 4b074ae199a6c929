import os
import time

from kit import serve

start = os.times().elapsed
time.sleep(0.1)
assert os.times().elapsed - start > 0.07
serve()
