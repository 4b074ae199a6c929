"""An order ships after a second, and can be cancelled until then. With BUG, `cancel` swallows a failed refund."""
import os, threading
from tiny import Refusal, redis, serve

CANCEL = "if redis.call('SETNX', KEYS[1], 'cancelled') == 0 then return 0 end redis.call('SET', KEYS[2], 10) return 1"

def ship():
    try: redis('SETNX', 'fate:1', 'shipped')
    except OSError: threading.Timer(1, ship).start()

def order():
    threading.Timer(1, ship_if_placed).start()
    redis('SET', 'order:1', 'placed')
    return {'id': 1}

def ship_if_placed():
    try:
        if redis('EXISTS', 'order:1') == '1': ship()
    except OSError: threading.Timer(1, ship_if_placed).start()

def cancel():
    if not os.environ['BUG']:
        if redis('EVAL', CANCEL, 2, 'fate:1', 'refund:1') == '0': raise Refusal()
    elif redis('SETNX', 'fate:1', 'cancelled') == '0': raise Refusal()
    else:
        try: redis('SET', 'refund:1', 10)
        except OSError: pass
    return {}

def handle(method, path, body):
    if method == 'GET': return {'fate': redis('GET', 'fate:1'), 'refund': redis('GET', 'refund:1')}
    return order() if path == ['orders'] else cancel()

ship_if_placed()  # after a crash
serve(handle)
