import socket
import sys
import threading

guard = threading.Lock()
values = {}

def load(key):
    with guard:
        return values.get(key)

def save(key, value):
    with guard:
        values[key] = value

def apply(kind, key, value, expected):
    now = load(key)  # BUG: cas lets go of the lock between load and save
    if kind != "write" and now is None:
        return '{"error":20}'
    if kind == "read":
        return '{"value":%s}' % now
    if kind == "cas" and now != expected:
        return '{"error":22}'
    save(key, value)
    return "{}"

def serve(link):
    for line in link.makefile():
        link.sendall(apply(*line.split()).encode() + b"\n")

listener = socket.create_server(("", int(sys.argv[1])))
while True:
    threading.Thread(target=serve, args=listener.accept()[:1]).start()
