import sched
import sys

from kit import answer

scheduler = sched.scheduler()
for line in sys.stdin:
    scheduler.enter(0.002, 1, print, [answer(line)], {'flush': True})
    scheduler.run()
