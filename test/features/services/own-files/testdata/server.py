"""A wallet in SQLite that commits twice for each deposit. With COUNTS, it also counts its requests in Redis."""

import os
import socket
import sqlite3
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlparse


def execute(*statements):
    with closing(sqlite3.connect("wallet.db", isolation_level=None, timeout=5)) as db:
        for statement in statements:
            db.execute(statement)


def count_request():
    url = urlparse(os.environ["REDIS_URL"])
    with socket.create_connection((url.hostname, url.port)) as redis:
        redis.sendall(b"*2\r\n$4\r\nINCR\r\n$6\r\nvisits\r\n")
        redis.recv(100)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers.get("content-length") or 0))
        execute("UPDATE wallets SET balance = balance - 7", "UPDATE wallets SET balance = balance + 17")
        if "COUNTS" in os.environ:
            count_request()
        self.send_response(204)
        self.end_headers()


execute(
    "CREATE TABLE IF NOT EXISTS wallets (id int PRIMARY KEY, balance int)",
    "INSERT OR IGNORE INTO wallets VALUES (1, 50)",
)
ThreadingHTTPServer((os.environ["HOST"], int(os.environ["PORT"])), Handler).serve_forever()
