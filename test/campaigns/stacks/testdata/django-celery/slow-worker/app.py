"""A correct service: each request queues one task, which counts it atomically."""

import os

import celery
import redis

jobs = celery.Celery(broker=os.environ["REDIS_URL"])
store = redis.from_url(os.environ["REDIS_URL"])


@jobs.task(name="count")
def count():
    store.incr("visits")


def web(_environ, start):
    count.delay()
    start("202 Accepted", [("Content-Length", "0")])
    return []
