# Bug: a deposit reads the balance from an SQLite file and writes it back. Only the final read shows that file.
# Fix: the read and the write are in one immediate transaction.
import json
import os
import sqlite3
from contextlib import closing
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer

FIXED = os.environ["FIXED"] == "true"


def connect():
    return closing(sqlite3.connect("bank.db", isolation_level=None))


def read_balance(db):
    return db.execute("SELECT balance FROM accounts WHERE id = 1").fetchall()[0][0]


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        with connect() as db:
            self.reply({"balance": read_balance(db)})

    def do_POST(self):
        amount = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["amount"]
        with connect() as db:
            if FIXED:
                db.execute("BEGIN IMMEDIATE")
            balance = read_balance(db) + amount
            db.execute("UPDATE accounts SET balance = ? WHERE id = 1", (balance,))
            db.commit()
        self.reply({"balance": balance})

    def reply(self, value):
        body = json.dumps(value).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


with connect() as db:
    db.execute("CREATE TABLE IF NOT EXISTS accounts (id int PRIMARY KEY, balance int NOT NULL)")
    db.execute("INSERT OR IGNORE INTO accounts VALUES (1, 100)")

ThreadingTCPServer.allow_reuse_address = True
ThreadingTCPServer(("", int(os.environ["PORT"])), Handler).serve_forever()
