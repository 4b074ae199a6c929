"""A Chandy-Lamport bank under one master. Usage: master.py MODE [SCRIPT [OUTPUT]].

Each node is a process, and each channel a pipe. In the mode `race`, a node acknowledges a Receive before it prints it.
"""
import multiprocessing as mp
import os
import sys
import time

mp.set_start_method("fork")  # The children use the closures and globals of this script.
mode = sys.argv[1]
script = [line.split() for line in (open(sys.argv[2]) if len(sys.argv) > 2 else sys.stdin) if line.strip()]
if len(sys.argv) > 3:
    sys.stdout = open(sys.argv[3], "w", buffering=1)
ids = [int(words[1]) for words in script if words[0] == "CreateNode"]
channels = {(a, b): mp.Pipe(duplex=False) for a in ids for b in ids if a != b}
MARKER = -1


def node(me, balance, master):
    recorded, open_channels, in_flight = None, set(), {}

    def record():
        nonlocal recorded, open_channels, in_flight
        recorded, open_channels = balance, set(ids) - {me}
        in_flight = dict.fromkeys(open_channels, 0)
        for peer in open_channels:
            channels[me, peer][1].send(MARKER)

    while True:
        command, *args = master.recv()
        reply = late = None
        if command == "Send" and args[1] > balance:
            print("ERR_SEND")
        elif command == "Send":
            balance -= args[1]
            channels[me, args[0]][1].send(args[1])
        elif command == "BeginSnapshot":
            record()
            print(f"Started by Node {me}")
        elif command == "Collect":
            reply, recorded = (recorded, in_flight), None
        elif command == "Receive":
            sender, is_silent = args
            amount = channels[sender, me][0].recv()
            if amount != MARKER:
                balance += amount
                if sender in open_channels:
                    in_flight[sender] += amount
            else:
                if recorded is None:
                    record()
                open_channels.discard(sender)
            if not is_silent:
                late = f"{sender} {'SnapshotToken' if amount == MARKER else 'Transfer'} {amount}"
        if late and mode != "race":
            print(late)
        master.send(reply)
        if late and mode == "race":
            print(late)


def ask(at, *request):
    nodes[at].send(request)
    return nodes[at].recv()


def waiting():
    return [pair for pair, (reader, _) in channels.items() if reader.poll()]


nodes = {}
print("a warning that is no part of the result", file=sys.stderr)
for command, *words in script:
    args = [int(word) for word in words]
    if command == "CreateNode":
        nodes[args[0]], theirs = mp.Pipe()
        mp.Process(target=node, args=(*args, theirs), daemon=True).start()
    elif command in ("Send", "BeginSnapshot"):
        ask(args[0], command, *args[1:])
    elif command == "Receive":
        senders = [a for a, b in waiting() if b == args[0] and args[1:] in ([], [a])]
        if senders:
            ask(args[0], command, senders[0], False)
    elif command == "ReceiveAll":
        while waiting():
            sender, at = waiting()[0]
            ask(at, "Receive", sender, True)
    elif command == "CollectState":
        assert mode != "crash", "no state to collect"
        while mode == "hang":
            time.sleep(10)
        states = {at: ask(at, "Collect") for at in ids}
    elif command == "PrintSnapshot":
        print("---Node states")
        for at in ids:
            print(f"node {at} = {states[at][0] + (mode == 'wrong')}")
        print("---Channel states")
        for a, b in channels:
            print(f"channel ({a} -> {b}) = {states[b][1][a]}")
if mode == "orphan":
    child = os.fork()
    if child == 0:
        time.sleep(600)
    print(f"orphan {child}", file=sys.stderr)
