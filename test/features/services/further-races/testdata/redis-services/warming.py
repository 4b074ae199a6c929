"""A queue that listens at once, but answers 503 for its first minute."""
import time
from tiny import redis, serve

START = time.monotonic()

def handle(method, path, body):
    if time.monotonic() - START < 60: raise OSError('warming up')
    if path == ['push']:
        redis('RPUSH', 'jobs', body['value'])
        return {}
    value = redis('LPOP', 'jobs')
    return {'value': value and int(value)}

serve(handle)
