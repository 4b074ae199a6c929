"""A replicated ledger guarded by Lamport's mutual exclusion algorithm.

Usage: python3 client.py ID PORT1 PORT2 PORT3 ...

Clients are numbered from 1. Each owns one account and keeps a copy of the
whole ledger. The algorithm needs reliable, ordered channels, and it does not
tolerate the crash of a client.
"""

import json
import socket
import sys
import threading
import time

HOST = "127.0.0.1"
INITIAL_BALANCE = 10


class Client:
    def __init__(self, pid, ports):
        self.pid = pid
        self.ports = dict(enumerate(ports, start=1))
        self.peers = [p for p in self.ports if p != pid]
        self.ledger = {p: INITIAL_BALANCE for p in self.ports}
        self.clock = 0
        self.queue = []  # Pending requests as (clock, client), oldest first.
        self.replies = set()
        self.links = {}
        self.state = threading.Condition()  # Guards all of the fields above.

    def start(self):
        server = socket.create_server((HOST, self.ports[self.pid]))
        for peer in self.peers:
            self.links[peer] = self.connect(peer)
        threading.Thread(target=self.accept, args=(server,), daemon=True).start()
        print(f"Client {self.pid} is connected to all peers")

    def connect(self, peer):
        while True:
            try:
                return socket.create_connection((HOST, self.ports[peer]))
            except OSError:
                time.sleep(0.2)

    def accept(self, server):
        while True:
            conn, _ = server.accept()
            threading.Thread(target=self.listen, args=(conn,), daemon=True).start()

    def listen(self, conn):
        for line in conn.makefile():
            with self.state:
                self.receive(json.loads(line))
                self.state.notify_all()

    def send(self, peers, kind, **fields):
        """Send one message to each peer. The caller holds self.state."""
        self.clock += 1
        message = {"type": kind, "from": self.pid, "clock": self.clock, **fields}
        for peer in peers:
            print(f"[clock {self.clock}] Sending {kind} to client {peer}")
            self.links[peer].sendall(json.dumps(message).encode() + b"\n")

    def receive(self, message):
        kind, sender = message["type"], message["from"]
        self.clock = max(self.clock, message["clock"]) + 1
        print(f"[clock {self.clock}] Received {kind} from client {sender}")
        if kind == "REQUEST":
            self.queue.append((message["clock"], sender))
            self.queue.sort()
            self.send([sender], "REPLY")
        elif kind == "REPLY":
            self.replies.add(sender)
        elif kind == "RELEASE":
            self.apply(message["changes"])
            self.queue = [r for r in self.queue if r[1] != sender]

    def apply(self, changes):
        # Releases from different clients may arrive in either order, so they
        # carry differences instead of new balances.
        for account, change in changes.items():
            self.ledger[int(account)] += change

    def may_enter(self):
        return len(self.replies) == len(self.peers) and self.queue[0][1] == self.pid

    def acquire(self):
        with self.state:
            self.replies.clear()
            self.send(self.peers, "REQUEST")
            self.queue.append((self.clock, self.pid))
            self.queue.sort()
            self.state.wait_for(self.may_enter)
            self.clock += 1
            print(f"[clock {self.clock}] Entering critical section")

    def release(self, changes):
        with self.state:
            self.apply(changes)
            self.clock += 1
            print(f"[clock {self.clock}] Leaving critical section")
            self.queue = [r for r in self.queue if r[1] != self.pid]
            self.send(self.peers, "RELEASE", changes=changes)

    def transfer(self, target, amount):
        if target not in self.peers or amount <= 0:
            return "FAILED: invalid transfer"
        self.acquire()
        changes = {}
        if self.ledger[self.pid] >= amount:
            changes = {self.pid: -amount, target: amount}
        time.sleep(0.1)  # Stands for the work of recording the transfer.
        self.release(changes)
        if not changes:
            return "FAILED: insufficient funds"
        return f"SUCCESS: sent ${amount} to client {target}"

    def balance(self):
        self.acquire()
        balances = ", ".join(f"{p}=${v}" for p, v in self.ledger.items())
        self.release({})
        return f"Balances: {balances}"


def main():
    client = Client(int(sys.argv[1]), [int(port) for port in sys.argv[2:]])
    client.start()
    while True:
        try:
            words = input(f"client {client.pid}> ").split()
        except EOFError:
            return
        if words == ["quit"]:
            return
        if words == ["balance"]:
            result = client.balance()
        elif len(words) == 3 and words[0] == "transfer" and all(w.isdigit() for w in words[1:]):
            result = client.transfer(int(words[1]), int(words[2]))
        else:
            result = "Commands: transfer CLIENT AMOUNT, balance, quit"
        with client.state:  # Keep the line apart from those of other threads.
            print(result)


if __name__ == "__main__":
    main()
