"""Multi-Paxos for paxos-bank and shard-bank: the nodes of a cluster agree on a log and execute it.

A Paxos instance is identified by a slot (`number` in messages) and a phase. The 'entry' phase holds a transfer. If
the entry only prepares the transfer, the 'decision' phase of the same slot holds its commit or abort.
"""
import asyncio, itertools, random
MAX_BATCH = 1000  # instances per message; a message is limited to 1 MiB
MESSAGES = {'PREPARE', 'ACK', 'NACK', 'NEW-VIEW', 'ACCEPT', 'ACCEPTED', 'COMMIT', 'HEARTBEAT', 'HEARTBEAT_OK', 'CATCH-UP',
    'CHECKPOINT'}

class Paxos:
    def __init__(self, node, members, config):
        self.node, self.members, self.quorum = node, members, len(members) // 2 + 1
        self.heartbeat_interval, self.election_timeout = config['heartbeatMs'] / 1000, config['patienceMs'] / 1000
        # Acceptor state: the promised ballot [number, node], the accepted proposals, their highest slot, what is chosen.
        self.promised, self.accepted, self.last_slot, self.chosen = [0, ''], {}, 0, set()
        # Execution state: the last executed slot, undecided prepared transfers, the last slot to change each account.
        self.executed, self.open, self.changed_by = 0, {}, {}
        # Candidate and leader state. It belongs to the promised ballot; promising a higher ballot ends either role.
        self.acks, self.is_leader, self.votes, self.round, self.rounds = None, False, {}, 0, {}
        self.last_requests = {}  # the highest forwarded msg_id, by client
        self.write = lambda *record: None
        for method, argument in node.read_log():  # recover the state from before a restart
            getattr(self, method)(argument)
        self.write = node.write
        self.reset_deadline()
        self.tick()

    def send(self, dest, type, **body):
        if dest == self.node.id:
            self.handle(dest, {'type': type, **body})
        else:
            self.node.send(dest, type=type, **body)
    def broadcast(self, type, **body):
        for member in self.members:
            self.send(member, type, **body)

    def handle(self, src, body):
        match body:
            case {'type': 'PREPARE' | 'NEW-VIEW' | 'ACCEPT' | 'HEARTBEAT', 'ballot': ballot} if ballot < self.promised:
                self.send(src, 'NACK', ballot=self.promised)
            case {'type': 'NACK', 'ballot': ballot}:
                self.promise(ballot)
            case {'type': 'PREPARE', 'ballot': ballot, 'progress': progress}:
                self.on_prepare(src, ballot, progress)
            case {'type': 'NEW-VIEW' | 'ACCEPT', 'ballot': ballot, 'entries': entries}:
                self.on_accept(src, ballot, entries)
            case {'type': 'COMMIT', 'ballot': ballot, 'committed': committed}:
                self.on_commit(ballot, map(instance_of, committed))
            case {'type': 'CATCH-UP', 'chosen': chosen}:
                self.accept(chosen)
                self.choose(map(instance_of, chosen))
            case {'type': 'HEARTBEAT', 'ballot': ballot, 'round': round}:
                self.follow(src, ballot)
                self.send(src, 'HEARTBEAT_OK', ballot=ballot, round=round, progress=self.progress())
            case {'type': 'ACK', 'ballot': self.promised, 'accepted': accepted} if self.acks is not None:
                self.on_ack(src, accepted)
            case {'type': 'ACCEPTED', 'ballot': self.promised, 'accepted': accepted} if self.is_leader:
                self.on_accepted(src, accepted)
            case {'type': 'HEARTBEAT_OK', 'ballot': self.promised, 'round': round, 'progress': progress} if self.is_leader:
                self.catch_up(src, progress)
                self.on_heartbeat_ok(src, round)

    def record_request(self, request):
        """Logs a forwarded request. Returns False if this node has seen it, or a later one of its client."""
        client, msg_id = request
        if is_new := msg_id > self.last_requests.get(client, -1):
            self.last_requests[client] = msg_id
            self.write('record_request', request)
        return is_new

    # Phase 1: a candidate collects promises and learns which values have been accepted.
    def campaign(self):
        self.promise([self.promised[0] + 1, self.node.id])
        self.reset_deadline()
        self.acks = {}
        self.broadcast('PREPARE', ballot=self.promised, progress=self.progress())

    def follow(self, leader, ballot):
        self.promise(ballot)
        if leader != self.node.id:  # a leader that hears only itself must time out
            self.reset_deadline()
    def promise(self, ballot):
        if ballot > self.promised:
            if self.is_leader:
                self.node.event('resign')
            self.promised, self.acks, self.is_leader = ballot, None, False
            self.write('promise', ballot)

    def on_prepare(self, src, ballot, progress):
        if progress['executed'] + MAX_BATCH < self.executed:
            return self.catch_up(src, progress)  # too far behind for one ACK; the candidate will retry
        self.follow(src, ballot)
        self.send(src, 'ACK', ballot=ballot, accepted=self.accepted_after(progress))

    def on_ack(self, src, accepted):
        self.acks[src] = accepted
        if len(self.acks) == self.quorum:
            known = sorted(itertools.chain(*self.acks.values()), key=lambda proposal: proposal['ballot'])
            self.become_leader({instance_of(proposal): proposal['value'] for proposal in known})  # the highest ballot wins

    def become_leader(self, values):
        """Re-proposes every value that may have been chosen, and fills slots without an entry with no-ops."""
        self.acks, self.is_leader, self.votes, self.rounds = None, True, {}, {}
        self.view_end = max([self.executed, *(number for number, phase in values)])
        no_ops = {(number, 'entry'): None for number in range(self.executed + 1, self.view_end + 1)}
        self.node.event('lead', ballot=self.promised)
        self.propose('NEW-VIEW', {**no_ops, **values})

    @property
    def is_serving(self):  # the leader has executed everything that earlier leaders may have committed
        return self.is_leader and self.executed >= self.view_end

    # Phase 2: the leader proposes, the acceptors vote, and a value accepted by a quorum is chosen.
    def propose(self, type, values):
        for instance in values:
            self.votes.setdefault(instance, set())
        entries = [{'number': number, 'phase': phase, 'value': value} for (number, phase), value in values.items()]
        self.broadcast(type, ballot=self.promised, entries=entries)

    def on_accept(self, src, ballot, entries):
        self.follow(src, ballot)
        self.accept([{**entry, 'ballot': ballot} for entry in entries])
        votes = [{'number': e['number'], 'phase': e['phase'], 'tx': e['value'] and e['value']['tx']} for e in entries]
        if src == self.node.id:  # the leader's own vote is not a message, so report it
            self.node.event('accepted', ballot=ballot, accepted=votes)
        self.send(src, 'ACCEPTED', ballot=ballot, accepted=votes)

    def accept(self, accepted):
        if added := [proposal for proposal in accepted if self.accepted.get(instance_of(proposal)) != proposal]:
            self.accepted.update({instance_of(proposal): proposal for proposal in added})
            self.last_slot = max(self.last_slot, *(proposal['number'] for proposal in added))
            self.write('accept', added)

    def on_accepted(self, src, accepted):
        for instance in map(instance_of, accepted):
            self.votes.get(instance, set()).add(src)
        if chosen := [instance for instance, voters in self.votes.items() if len(voters) >= self.quorum]:
            for instance in chosen:
                del self.votes[instance]
            committed = [{'number': number, 'phase': phase} for number, phase in chosen]
            self.broadcast('COMMIT', ballot=self.promised, committed=committed)

    def on_commit(self, ballot, instances):
        # A value accepted here in this ballot or a later one is the chosen value. One from an earlier ballot may differ.
        known = [instance for instance in instances if instance in self.accepted]
        self.choose([instance for instance in known if self.accepted[instance]['ballot'] >= ballot])

    # Heartbeats, and catch-up for lagging nodes.
    def reset_deadline(self):  # a follower resets it on a message from the leader, a leader when a quorum replies
        self.deadline = asyncio.get_running_loop().time() + self.election_timeout * (1 + random.random())

    def tick(self):
        loop = asyncio.get_running_loop()
        loop.call_later(self.heartbeat_interval, self.tick)
        if loop.time() > self.deadline:
            self.campaign()
        elif self.is_leader:
            self.confirm_leadership(self.reset_deadline)
            if self.votes:  # resend, because a proposal or a vote may have been lost
                self.propose('ACCEPT', {instance: self.accepted[instance]['value'] for instance in self.votes})

    def confirm_leadership(self, action):
        """Runs `action` once a quorum confirms that it still follows this leader, so no other leader exists yet."""
        self.round += 1
        self.rounds[self.round] = set(), action
        self.broadcast('HEARTBEAT', ballot=self.promised, round=self.round)

    def on_heartbeat_ok(self, src, round):
        followers, action = self.rounds.get(round, (set(), None))
        followers.add(src)
        if action and len(followers) >= self.quorum:
            del self.rounds[round]
            action()

    def progress(self):
        return {'executed': self.executed, 'open': list(self.open)}
    def accepted_after(self, progress):
        """Returns the proposals accepted here that a node with the given progress may lack."""
        numbers = range(progress['executed'] + 1, self.last_slot + 1)
        missing = [(n, 'entry') for n in numbers] + [(n, 'decision') for n in (*progress['open'], *numbers)]
        return [self.accepted[instance] for instance in missing if instance in self.accepted]
    def catch_up(self, dest, progress):
        if chosen := [proposal for proposal in self.accepted_after(progress) if instance_of(proposal) in self.chosen]:
            self.send(dest, 'CATCH-UP', chosen=chosen[:MAX_BATCH])

    # Execution: chosen entries run in slot order, and chosen decisions run immediately.
    def choose(self, instances):
        if added := set(map(tuple, instances)) - self.chosen:
            self.chosen |= added
            self.write('choose', list(added))
            while instance := self.next_instance():
                self.execute(*instance)

    def next_instance(self):
        for number in self.open:
            if (number, 'decision') in self.chosen:
                return number, 'decision'
        entry = self.executed + 1, 'entry'
        if entry in self.chosen:
            value = self.accepted[entry]['value']
            if value is None or not self.open.keys() & value['on'].values():  # else it waits for a decision
                return entry

    def execute(self, number, phase):
        value = self.accepted[number, phase]['value']
        if phase == 'decision':
            value = {**self.open.pop(number), **value}
        else:
            self.executed = number
            if value is None or value['tx'] in self.node.outcomes or value['on'] != self.last_changes(value['on']):
                return  # a no-op, a duplicate, or an entry from a deposed leader whose accounts have changed since
            self.changed_by.update(dict.fromkeys(value['on'], number))
            if 'prepares' in value:
                self.open[number] = value
        self.node.event('execute', number=number, phase=phase, tx=value['tx'])
        self.node.apply(value)

    # Call the following only while this node is serving.
    def submit(self, transfer, accounts):
        self.propose('ACCEPT', {(self.last_slot + 1, 'entry'): {**transfer, 'on': self.last_changes(accounts)}})
    def last_changes(self, accounts):
        return {account: self.changed_by.get(account, 0) for account in accounts}
    def decide(self, tx, **decision):
        instance = next(number for number, transfer in self.open.items() if transfer['tx'] == tx), 'decision'
        if instance not in self.votes:  # a leader may propose only one value per instance in a ballot
            self.propose('ACCEPT', {instance: {'tx': tx, **decision}})
    def in_progress(self):
        """Returns the transfers that are prepared but undecided, or proposed but not yet executed."""
        proposed = [self.accepted[number, 'entry']['value'] for number in range(self.executed + 1, self.last_slot + 1)]
        return [*self.open.values(), *proposed]

def instance_of(proposal):
    return proposal['number'], proposal['phase']
