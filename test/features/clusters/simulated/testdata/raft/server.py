"""Raft with pre-votes, single-server membership changes and leadership transfers.

A member without a log first asks all others for their terms and logs. It then never votes in those terms, or for a shorter
log, which makes up for whatever it has forgotten.

--bug=even-quorum   half of an even number of voters counts as a quorum
--bug=stale-match   a leader never resends what a follower has once acknowledged
--bug=old-format    release 2 reads the entries of release 1 as if they had its own format
"""

import json
import os
import select
import signal
import socket
import sys
import time
import zlib

NAME, CLIENT_PORT, PEER_LIST, *FLAGS = sys.argv[1:]
BUG = FLAGS[0].split("=")[1]
IS_JOINING = "--join" in FLAGS
RELEASE = int(open("release").read())
ADDRESSES = {}
for peer in PEER_LIST.split(","):
    name, host, port = peer.replace("=", ":").split(":")
    ADDRESSES[name] = (host, int(port))
OTHERS = [name for name in ADDRESSES if name != NAME]
HEARTBEAT, ELECTION, BATCH = 0.1, 0.4, 200
EVENTS = open(os.environ["TOUCHSTONE_EVENTS"], "a", buffering=1)


def report(kind, **fields):
    EVENTS.write(json.dumps({"kind": kind, **fields}) + "\n")


def convert(command, release):
    """Converts to and from a release's format. Release 2 stores the value of a write before its key."""
    return [command[0], command[2], command[1]] if release == 2 and command[0] == "write" else command


def encode(record):
    text = json.dumps(record).encode()
    return b"%08x %s\n" % (zlib.crc32(text), text)


class Server:
    def __init__(self):
        self.term, self.vote, self.floor = 0, None, None
        self.log = [[0, ["config", sorted(ADDRESSES)]]]
        self.load()
        self.voters = self.find_voters()
        self.role, self.leader, self.heard_at = "follower", None, 0
        self.commit, self.data, self.waiting, self.answers = 0, {}, {}, {}
        self.nonce = os.urandom(8).hex()
        self.peers = socket.socket(type=socket.SOCK_DGRAM)
        self.peers.bind(ADDRESSES[NAME])
        self.deadline = 0

    def load(self):
        release = RELEASE
        for line in open("log", "rb") if os.path.exists("log") else []:
            if line[:8] != b"%08x" % zlib.crc32(line[9:-1]):
                break
            kind, *fields = json.loads(line[9:])
            if kind == "release" and BUG != "old-format":
                release = fields[0]
            elif kind == "state":
                self.term, self.vote, self.floor = fields
            elif kind == "entry":
                self.log[fields[0] :] = [[fields[1], convert(fields[2], release)]]
        # After a failed sync, the file may have data that is only in the page cache.
        self.file = os.open("log.new", os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
        self.store([["release", RELEASE], self.state_record(), *self.entry_records(1)])
        os.rename("log.new", "log")
        os.fsync(os.open(".", os.O_RDONLY))

    def state_record(self):
        return ["state", self.term, self.vote, self.floor]

    def entry_records(self, first):
        return [["entry", i, term, convert(command, RELEASE)] for i, (term, command) in enumerate(self.log[first:], first)]

    def store(self, records):
        data = b"".join(map(encode, records))
        while data:
            data = data[os.write(self.file, data) :]
        os.fsync(self.file)

    def set_term(self, term, vote):
        self.term, self.vote = term, vote
        self.store([self.state_record()])
        report("monotonic", key="term", value=term)

    def append(self, first, entries):
        self.log[first:] = entries
        self.store(self.entry_records(first))
        self.voters = self.find_voters()

    def find_config(self):
        return next(i for i in range(len(self.log) - 1, -1, -1) if self.log[i][1][0] == "config")

    def find_voters(self):
        return self.log[self.find_config()][1][1]

    def position(self):
        return [self.log[-1][0], len(self.log) - 1]

    def is_quorum(self, names):
        count = sum(name in self.voters for name in names)
        return 2 * count >= len(self.voters) if BUG == "even-quorum" else 2 * count > len(self.voters)

    def send(self, to, kind, **fields):
        try:
            self.peers.sendto(json.dumps({"kind": kind, "src": NAME, "term": self.term, **fields}).encode(), ADDRESSES[to])
        except OSError:
            pass

    def reset_timer(self):
        self.deadline = time.monotonic() + ELECTION * (1 + os.urandom(1)[0] / 256)

    def on_timer(self):
        if self.floor is None:
            self.deadline = time.monotonic() + HEARTBEAT
            for name in OTHERS:
                self.send(name, "recover", nonce=self.nonce)
        elif self.role == "leader":
            self.replicate()
        elif self.deadline == 0:
            self.reset_timer()
        else:
            self.campaign("pre-candidate")

    def campaign(self, role):
        self.reset_timer()
        # A member whose removal is not committed may be needed to commit it.
        if self.position() < self.floor or (NAME not in self.voters and self.find_config() <= self.commit):
            return
        self.role, self.leader, self.votes = role, None, set()
        if role == "candidate":
            self.set_term(self.term + 1, NAME)
        for name in OTHERS:
            self.send(name, "ask", role=role, position=self.position())
        self.count_vote(NAME)

    def count_vote(self, name):
        self.votes.add(name)
        if not self.is_quorum(self.votes):
            return
        if self.role == "pre-candidate":
            return self.campaign("candidate")
        self.role, self.leader = "leader", NAME
        self.next, self.match = dict.fromkeys(OTHERS, len(self.log)), dict.fromkeys(OTHERS, 0)
        self.propose(["noop"])

    def propose(self, command, client=None):
        self.append(len(self.log), [[self.term, command]])
        if client is not None:
            self.waiting[len(self.log) - 1] = (self.term, client)
        self.replicate()
        self.advance()

    def replicate(self):
        self.deadline = time.monotonic() + HEARTBEAT
        for name in OTHERS:
            if name in self.voters:
                self.send_entries(name)

    def send_entries(self, name):
        first = self.next[name]
        entries = self.log[first : first + BATCH]
        self.send(name, "append", first=first, previous=self.log[first - 1][0], entries=entries, commit=self.commit)

    def advance(self):
        for index in range(len(self.log) - 1, self.commit, -1):
            holders = [NAME, *(name for name in OTHERS if self.match[name] >= index)]
            if self.log[index][0] == self.term and self.is_quorum(holders):
                self.apply(index)
                break
        if NAME not in self.voters and self.find_config() <= self.commit:
            self.role, self.leader = "follower", None
            if not IS_JOINING:
                sys.exit("removed from the cluster")

    def apply(self, commit):
        if commit <= self.commit:
            return
        for index in range(self.commit + 1, commit + 1):
            reply = self.execute(*self.log[index][1])
            term, client = self.waiting.pop(index, (None, None))
            if client is not None:
                answer(client, reply if term == self.log[index][0] else {"error": "unknown", "text": "deposed"})
            if index % 8 == 0:
                report("agree", key=index, value=zlib.crc32(json.dumps(self.data).encode()))
        self.commit = commit
        report("monotonic", key="commit", value=commit, volatile=True, converges=True)

    def execute(self, kind, key=None, *values):
        if kind in ("read", "cas") and key not in self.data:
            return {"error": 20}
        if kind == "cas" and self.data[key] != values[0]:
            return {"error": 22}
        if kind in ("write", "cas"):
            self.data[key] = values[-1]
        return {"value": self.data[key]} if kind == "read" else {}

    def on_message(self, kind, src, term, **fields):
        if kind == "recover":
            return self.send(src, "recovery", position=max(self.position(), self.floor or [0, 0]), **fields)
        if kind == "recovery":
            return self.on_recovery(src, term, **fields)
        if self.floor is None:
            return
        if term > self.term:
            self.role, self.leader = "follower", None
            self.set_term(term, None)
        if term == self.term:
            getattr(self, "on_" + kind)(src, **fields)
        elif kind in ("append", "ask"):
            self.send(src, "outdated")

    def on_recovery(self, src, term, nonce, position):
        if self.floor is not None or nonce != self.nonce:
            return
        self.answers[src] = (term, position)
        if len(self.answers) == len(OTHERS):
            self.floor = max(position for _, position in self.answers.values())
            self.set_term(max(term for term, _ in self.answers.values()), NAME)
            self.reset_timer()

    def on_outdated(self, src):
        pass

    def on_ask(self, src, role, position):
        if position < max(self.position(), self.floor):
            return
        if role == "pre-candidate":
            if self.role != "leader" and time.monotonic() > self.heard_at + ELECTION / 2:
                self.send(src, "vote", role=role)
        elif self.vote in (None, src):
            self.set_term(self.term, src)
            self.reset_timer()
            self.send(src, "vote", role=role)

    def on_vote(self, src, role):
        if self.role == role:
            self.count_vote(src)

    def on_take_over(self, src):
        self.campaign("candidate")

    def on_append(self, src, first, previous, entries, commit):
        self.role, self.leader, self.heard_at = "follower", src, time.monotonic()
        self.reset_timer()
        if first > len(self.log) or self.log[first - 1][0] != previous:
            return self.send(src, "appended", ok=False, index=self.commit)
        for i, entry in enumerate(entries):
            if first + i == len(self.log) or self.log[first + i][0] != entry[0]:
                self.append(first + i, entries[i:])
                break
        last = first + len(entries) - 1
        self.apply(min(commit, last))
        self.send(src, "appended", ok=True, index=last)

    def on_appended(self, src, ok, index):
        if self.role != "leader":
            return
        if ok:
            self.match[src] = max(self.match[src], index)
            self.next[src] = self.match[src] + 1
            self.advance()
        elif BUG == "stale-match":
            self.next[src] = max(self.match[src], index) + 1
        else:
            self.match[src], self.next[src] = min(self.match[src], index), index + 1

    def on_request(self, client, request):
        kind, member = request["type"], request.get("member")
        if kind == "status":
            status = {"name": NAME, "term": self.term, "commit": self.commit, "voters": len(self.voters)}
            answer(client, {**status, "isLeader": self.role == "leader" and self.log[self.commit][0] == self.term})
        elif self.role != "leader":
            answer(client, {"error": "failed", "text": "not the leader", "leader": self.leader})
        elif kind == "transfer":
            if member != NAME:
                self.send(member, "take_over")
            answer(client, {})
        elif kind not in ("add", "remove"):
            self.propose([kind, *(request[key] for key in ("key", "value", "from", "to") if key in request)], client)
        elif self.find_config() > self.commit or self.log[self.commit][0] != self.term:
            answer(client, {"error": "failed", "text": "another change is in progress"})
        else:
            voters = {*self.voters, member} if kind == "add" else {*self.voters} - {member}
            if member in self.match and member not in self.voters:
                self.match[member] = 0
            self.propose(["config", sorted(voters)], client)


def answer(client, reply):
    try:
        client.sendall(json.dumps(reply).encode())
    except OSError:
        pass
    client.close()


def shut_down(*_):
    report("reached", name="clean shutdown")
    sys.exit(0)


def main():
    signal.signal(signal.SIGTERM, shut_down)
    server = Server()
    listener = socket.create_server((ADDRESSES[NAME][0], int(CLIENT_PORT)))
    clients = {}
    while True:
        if time.monotonic() >= server.deadline:
            server.on_timer()
        timeout = max(0, server.deadline - time.monotonic())
        for ready in select.select([listener, server.peers, *clients], [], [], timeout)[0]:
            if ready is server.peers:
                server.on_message(**json.loads(ready.recv(65536)))
            elif ready is listener:
                clients[listener.accept()[0]] = b""
            else:
                try:
                    data = ready.recv(4096)
                except OSError:
                    data = b""
                clients[ready] += data
                if data.endswith(b"\n"):
                    server.on_request(ready, json.loads(clients.pop(ready)))
                elif not data:
                    del clients[ready]
                    ready.close()


main()
