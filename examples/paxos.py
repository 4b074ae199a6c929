"""Multi-Paxos for paxos-bank and shard-bank: the nodes of a cluster agree on a log and execute it.

A Paxos instance is identified by a slot (`number` in messages) and a phase. The 'entry' phase holds a transfer. If
the entry only prepares the transfer, the 'decision' phase of the same slot holds its commit or abort.
"""

import asyncio
import itertools
import random

MAX_BATCH = 1000  # instances per message; a message is limited to 1 MiB
MESSAGES = {
    'PREPARE',
    'ACK',
    'NACK',
    'NEW-VIEW',
    'ACCEPT',
    'ACCEPTED',
    'COMMIT',
    'HEARTBEAT',
    'HEARTBEAT_OK',
    'CATCH-UP',
    'CHECKPOINT',
}


class Paxos:
    def __init__(self, node, members, config):
        self.node = node
        self.members = members
        self.quorum = len(members) // 2 + 1
        self.heartbeat_interval = config['heartbeatMs'] / 1000
        self.election_timeout = config['patienceMs'] / 1000

        # The acceptor's state.
        self.promised = [0, '']  # a ballot is [number, node]
        self.accepted = {}  # proposals, by instance
        self.last_slot = 0
        self.chosen = set()  # instances

        # The state of execution.
        self.executed = 0  # the last executed slot
        self.open = {}  # prepared transfers without a decision, by slot
        self.changed_by = {}  # the last slot to change each account

        # The state of a candidate or leader. It belongs to the promised ballot; a higher promise ends either role.
        self.acks = None  # by node; None unless this node is a candidate
        self.is_leader = False
        self.votes = {}  # the voters, by instance
        self.round = 0
        self.rounds = {}  # (followers, action), by unconfirmed heartbeat round

        self.last_requests = {}  # the highest forwarded msg_id, by client
        self.write = lambda *record: None  # records that are replayed must not be logged again
        for method, argument in node.read_log():  # recover the state from before a restart
            getattr(self, method)(argument)
        self.write = node.write
        self.reset_deadline()
        self.tick()

    def send(self, dest, message_type, **body):
        if dest == self.node.id:
            self.handle(dest, {'type': message_type, **body})
        else:
            self.node.send(dest, type=message_type, **body)

    def broadcast(self, message_type, **body):
        for member in self.members:
            self.send(member, message_type, **body)

    def handle(self, src, body):
        kind, ballot = body['type'], body.get('ballot')
        if kind in ('PREPARE', 'NEW-VIEW', 'ACCEPT', 'HEARTBEAT') and ballot < self.promised:
            self.send(src, 'NACK', ballot=self.promised)
        elif kind == 'NACK':
            self.promise(ballot)
        elif kind == 'PREPARE':
            self.on_prepare(src, ballot, body['progress'])
        elif kind in ('NEW-VIEW', 'ACCEPT'):
            self.on_accept(src, ballot, body['entries'])
        elif kind == 'COMMIT':
            self.on_commit(ballot, map(instance_of, body['committed']))
        elif kind == 'CATCH-UP':
            self.accept(body['chosen'])
            self.choose(map(instance_of, body['chosen']))
        elif kind == 'HEARTBEAT':
            self.follow(src, ballot)
            self.send(src, 'HEARTBEAT_OK', ballot=ballot, round=body['round'], progress=self.progress())
        elif kind == 'ACK' and ballot == self.promised and self.acks is not None:
            self.on_ack(src, body['accepted'])
        elif kind == 'ACCEPTED' and ballot == self.promised and self.is_leader:
            self.on_accepted(src, body['accepted'])
        elif kind == 'HEARTBEAT_OK' and ballot == self.promised and self.is_leader:
            self.catch_up(src, body['progress'])
            self.on_heartbeat_ok(src, body['round'])

    def record_request(self, request):
        """Logs a forwarded request. Returns False if this node has seen it, or a later one of its client."""
        client, msg_id = request
        if msg_id <= self.last_requests.get(client, -1):
            return False
        self.last_requests[client] = msg_id
        self.write('record_request', request)
        return True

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
            self.promised = ballot
            self.acks = None
            self.is_leader = False
            self.write('promise', ballot)

    def on_prepare(self, src, ballot, progress):
        if progress['executed'] + MAX_BATCH < self.executed:
            self.catch_up(src, progress)  # too far behind for one ACK; the candidate will retry
            return
        self.follow(src, ballot)
        self.send(src, 'ACK', ballot=ballot, accepted=self.accepted_after(progress))

    def on_ack(self, src, accepted):
        self.acks[src] = accepted
        if len(self.acks) == self.quorum:
            known = sorted(itertools.chain(*self.acks.values()), key=lambda proposal: proposal['ballot'])
            values = {instance_of(proposal): proposal['value'] for proposal in known}  # the highest ballot wins
            self.become_leader(values)

    def become_leader(self, values):
        """Re-proposes every value that may have been chosen, and fills slots without an entry with no-ops."""
        self.acks = None
        self.is_leader = True
        self.votes = {}
        self.rounds = {}
        reported_slots = [number for number, phase in values]
        self.view_end = max([self.executed, *reported_slots])
        no_ops = {(number, 'entry'): None for number in range(self.executed + 1, self.view_end + 1)}
        self.node.event('lead', ballot=self.promised)
        self.propose('NEW-VIEW', {**no_ops, **values})

    @property
    def is_serving(self):  # the leader has executed everything that earlier leaders may have committed
        return self.is_leader and self.executed >= self.view_end

    # Phase 2: the leader proposes, the acceptors vote, and a value accepted by a quorum is chosen.
    def propose(self, message_type, values):
        for instance in values:
            self.votes.setdefault(instance, set())
        entries = [{'number': number, 'phase': phase, 'value': value} for (number, phase), value in values.items()]
        self.broadcast(message_type, ballot=self.promised, entries=entries)

    def on_accept(self, src, ballot, entries):
        self.follow(src, ballot)
        self.accept([{**entry, 'ballot': ballot} for entry in entries])
        votes = []
        for entry in entries:
            tx = None if entry['value'] is None else entry['value']['tx']
            votes.append({'number': entry['number'], 'phase': entry['phase'], 'tx': tx})
        if src == self.node.id:  # the leader's own vote is not a message, so report it
            self.node.event('accepted', ballot=ballot, accepted=votes)
        self.send(src, 'ACCEPTED', ballot=ballot, accepted=votes)

    def accept(self, accepted):
        added = [proposal for proposal in accepted if self.accepted.get(instance_of(proposal)) != proposal]
        for proposal in added:
            self.accepted[instance_of(proposal)] = proposal
            self.last_slot = max(self.last_slot, proposal['number'])
        if added:
            self.write('accept', added)

    def on_accepted(self, src, accepted):
        for instance in map(instance_of, accepted):
            if instance in self.votes:
                self.votes[instance].add(src)
        chosen = [instance for instance, voters in self.votes.items() if len(voters) >= self.quorum]
        if chosen:
            for instance in chosen:
                del self.votes[instance]
            committed = [{'number': number, 'phase': phase} for number, phase in chosen]
            self.broadcast('COMMIT', ballot=self.promised, committed=committed)

    def on_commit(self, ballot, instances):
        # A value accepted here in this ballot or a later one is the chosen value. An earlier one may differ.
        known = [instance for instance in instances if instance in self.accepted]
        self.choose([instance for instance in known if self.accepted[instance]['ballot'] >= ballot])

    # Heartbeats, and catch-up for lagging nodes.
    def reset_deadline(self):
        """A follower resets it on a message from the leader, and a leader when a quorum replies."""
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
        if round not in self.rounds:
            return
        followers, action = self.rounds[round]
        followers.add(src)
        if len(followers) >= self.quorum:
            del self.rounds[round]
            action()

    def progress(self):
        return {'executed': self.executed, 'open': list(self.open)}

    def accepted_after(self, progress):
        """Returns the proposals accepted here that a node with the given progress may lack."""
        later_slots = range(progress['executed'] + 1, self.last_slot + 1)
        entries = [(slot, 'entry') for slot in later_slots]
        decisions = [(slot, 'decision') for slot in (*progress['open'], *later_slots)]
        return [self.accepted[instance] for instance in entries + decisions if instance in self.accepted]

    def catch_up(self, dest, progress):
        chosen = [proposal for proposal in self.accepted_after(progress) if instance_of(proposal) in self.chosen]
        if chosen:
            self.send(dest, 'CATCH-UP', chosen=chosen[:MAX_BATCH])

    # Execution: chosen entries run in slot order, and chosen decisions run immediately.
    def choose(self, instances):
        added = set(map(tuple, instances)) - self.chosen  # the log returns instances as lists
        if added:
            self.chosen |= added
            self.write('choose', list(added))
            while instance := self.next_instance():
                self.execute(*instance)

    def next_instance(self):
        for number in self.open:
            if (number, 'decision') in self.chosen:
                return number, 'decision'
        entry = self.executed + 1, 'entry'
        if entry not in self.chosen:
            return None
        value = self.accepted[entry]['value']
        waits_for_decision = value is not None and any(slot in self.open for slot in value['on'].values())
        return None if waits_for_decision else entry

    def execute(self, number, phase):
        value = self.accepted[number, phase]['value']
        if phase == 'decision':
            value = {**self.open.pop(number), **value}
        else:
            self.executed = number
            if value is None or value['tx'] in self.node.outcomes:
                return  # a no-op or a duplicate
            if value['on'] != self.last_changes(value['on']):
                return  # an entry from a deposed leader, whose accounts have changed since
            for account in value['on']:
                self.changed_by[account] = number
            if 'prepares' in value:
                self.open[number] = value
        self.node.event('execute', number=number, phase=phase, tx=value['tx'])
        self.node.apply(value)

    # Call the following only while this node is serving.
    def submit(self, transfer, accounts):
        instance = self.last_slot + 1, 'entry'
        value = {**transfer, 'on': self.last_changes(accounts)}
        self.propose('ACCEPT', {instance: value})

    def last_changes(self, accounts):
        return {account: self.changed_by.get(account, 0) for account in accounts}

    def decide(self, tx, **decision):
        slot = next(number for number, transfer in self.open.items() if transfer['tx'] == tx)
        instance = slot, 'decision'
        if instance not in self.votes:  # a leader may propose only one value per instance in a ballot
            self.propose('ACCEPT', {instance: {'tx': tx, **decision}})

    def in_progress(self):
        """Returns the transfers that are prepared but undecided, or proposed but not yet executed."""
        proposed = [self.accepted[number, 'entry']['value'] for number in range(self.executed + 1, self.last_slot + 1)]
        return [*self.open.values(), *proposed]


def instance_of(proposal):
    return proposal['number'], proposal['phase']
