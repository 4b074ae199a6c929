"""A bank that takes Chandy-Lamport snapshots while transfers are in flight.

Usage: python3 master.py INPUT_FILE

The master starts one process for each node and runs the commands in the file.
Each ordered pair of nodes has a FIFO channel. A message stays in its channel
until a Receive or ReceiveAll command delivers it.
"""

import random
import sys
from multiprocessing import Pipe, Process


class Node:
    def __init__(self, node_id, balance):
        self.id = node_id
        self.balance = balance
        self.links = {}  # Peer ID -> this node's end of a two-way pipe.
        self.reset_snapshot()

    def reset_snapshot(self):
        self.saved_balance = None
        self.saved_channels = {}
        self.recording = set()

    def connect(self, peer, link):
        self.links[peer] = link

    def send(self, target, amount):
        if amount > self.balance:
            return False
        self.balance -= amount
        self.links[target].send(("Transfer", amount))
        return True

    def waiting(self):
        """Return the peers whose channels to this node hold a message."""
        return [peer for peer, link in self.links.items() if link.poll()]

    def receive(self, sender):
        kind, amount = self.links[sender].recv()
        if kind == "Transfer":
            self.balance += amount
            if sender in self.recording:
                self.saved_channels[sender] += amount
        else:
            self.begin_snapshot()
            self.recording.discard(sender)
        return f"{sender} {kind} {amount}"

    def begin_snapshot(self):
        if self.saved_balance is not None:
            return
        self.saved_balance = self.balance
        self.saved_channels = {peer: 0 for peer in self.links}
        self.recording = set(self.links)
        for link in self.links.values():
            link.send(("SnapshotToken", -1))

    def collect(self):
        state = (self.saved_balance, self.saved_channels)
        self.reset_snapshot()
        return state


def run_node(node_id, balance, control):
    node = Node(node_id, balance)
    while True:
        method, args = control.recv()
        if method == "stop":
            return
        control.send(getattr(node, method)(*args))


class Master:
    def __init__(self):
        self.controls = {}
        self.processes = []
        self.snapshot = {}

    def call(self, node_id, method, *args):
        self.controls[node_id].send((method, args))
        return self.controls[node_id].recv()

    def create_node(self, node_id, balance):
        control, node_end = Pipe()
        process = Process(target=run_node, args=(node_id, balance, node_end), daemon=True)
        process.start()
        self.processes.append(process)
        peers = list(self.controls)
        self.controls[node_id] = control
        for peer in peers:
            ours, theirs = Pipe()
            self.call(node_id, "connect", peer, ours)
            self.call(peer, "connect", node_id, theirs)

    def send(self, source, target, amount):
        if not self.call(source, "send", target, amount):
            print("ERR_SEND")

    def receive(self, target, sender=None):
        senders = [s for s in self.call(target, "waiting") if sender in (None, s)]
        if senders:
            print(self.call(target, "receive", random.choice(senders)))

    def receive_all(self):
        while True:
            channels = [(n, s) for n in self.controls for s in self.call(n, "waiting")]
            if not channels:
                return
            target, sender = random.choice(channels)
            self.call(target, "receive", sender)

    def begin_snapshot(self, node_id):
        self.call(node_id, "begin_snapshot")
        print(f"Started by Node {node_id}")

    def collect_state(self):
        self.snapshot = {n: self.call(n, "collect") for n in sorted(self.controls)}

    def print_snapshot(self):
        print("---Node states")
        for node_id, (balance, _) in self.snapshot.items():
            print(f"node {node_id} = {balance}")
        print("---Channel states")
        for source in self.snapshot:
            for target, (_, channels) in self.snapshot.items():
                if source != target:
                    print(f"channel ({source} -> {target}) = {channels.get(source, 0)}")

    def kill_all(self):
        for control in self.controls.values():
            control.send(("stop", ()))
        for process in self.processes:
            process.join()
        self.controls, self.processes = {}, []


def main():
    master = Master()
    commands = {
        "StartMaster": master.kill_all,
        "CreateNode": master.create_node,
        "Send": master.send,
        "Receive": master.receive,
        "ReceiveAll": master.receive_all,
        "BeginSnapshot": master.begin_snapshot,
        "CollectState": master.collect_state,
        "PrintSnapshot": master.print_snapshot,
        "KillAll": master.kill_all,
    }
    with open(sys.argv[1]) as lines:
        for line in lines:
            words = line.split()
            if words:
                commands[words[0]](*map(int, words[1:]))
    master.kill_all()


if __name__ == "__main__":
    main()
