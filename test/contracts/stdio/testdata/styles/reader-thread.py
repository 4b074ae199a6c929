# Refused: starts a thread at reader-thread.py:6
import threading

from kit import serve

threading.Thread(target=serve).start()
