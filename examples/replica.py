"""A replica of one cluster's accounts, shared by paxos-bank and shard-bank.

A subclass sets read_modes, and implements on_message(src, body), after_message() and on_applied(transfer).
"""

import json
import os
import zlib
import link
import paxos

PAGE_SIZE = 1000  # accounts in one reply to dump
TRANSFER_FIELDS = ('tx', 'from', 'to', 'amount')
CHECKSUM_PREFIX_BYTES = 9  # eight hex digits and a space


class Replica(link.Node):
    def __init__(self):
        super().__init__()
        self.node_ids = []  # the nodes of all clusters
        self.groups = {}  # clusters, by name
        self.group_of = {}  # the cluster's name, by account
        self.accounts = {}  # only those of this cluster
        self.outcomes = {}  # (state, details), by tx
        self.paxos = None  # until the log has been replayed at startup
        self.disk = open(os.path.join(os.environ['TOUCHSTONE_DATA_DIR'], 'log'), 'a+b', buffering=0)
        self.is_synced = False  # writes from before a restart may not have reached the disk yet

    def init(self, node_ids, config):
        self.node_ids = node_ids
        self.groups = config['groups']
        for name, group in self.groups.items():
            for account_range in group['accounts']:
                first, last = account_range.split('..')
                for account in range(int(first), int(last) + 1):
                    self.group_of[str(account)] = name
        own = [account for account in self.group_of if self.id in self.holders(account)]
        self.accounts = {account: {'version': 0, 'balance': config['initialBalance']} for account in own}
        self.timeout = config['patienceMs'] / 1000
        self.paxos = paxos.Paxos(self, self.holders(own[0]), config)

    def holders(self, account):
        return self.groups[self.group_of[account]]['nodes']

    def hear(self, src, body):
        kind = body['type']
        if kind == 'init':
            if not self.node_ids:  # init may be delivered more than once
                self.init(body['node_ids'], body['config'])
            self.reply(src, body, type='init_ok')
        elif kind == 'dump':
            self.reply(src, body, **self.dump(body))
        elif kind == 'outcome' and 'tx' in body:
            tx = body['tx']
            outcome = {'commit': 'applied', 'abort': 'never'}.get(self.state(tx), 'unknown')
            self.reply(src, body, type='outcome_ok', tx=tx, outcome=outcome)
        elif kind in paxos.MESSAGES:
            self.paxos.handle(src, body)
        else:
            self.on_message(src, body)
        self.after_message()

    def dump(self, body):
        names = list(self.accounts)
        if 'after' in body:
            names = names[names.index(body['after']) + 1 :]
        page = [{'account': name, **self.accounts[name]} for name in names[:PAGE_SIZE]]
        held = []
        for transfer in self.paxos.open.values():
            for account, change in self.changes(transfer).items():
                held.append({'tx': transfer['tx'], 'account': account, 'change': change})
        return {'type': 'dump_ok', 'accounts': page, 'more': len(names) > PAGE_SIZE, 'held': held}

    # Inspecting requests.
    def is_valid_request(self, body):
        if body['type'] == 'balance':
            return body.get('account') in self.accounts and body.get('read') in self.read_modes
        tx, sender, receiver, amount = map(body.get, TRANSFER_FIELDS)
        has_valid_accounts = sender != receiver and sender in self.group_of and receiver in self.group_of
        has_tx = type(tx) is str and tx != ''
        is_positive = type(amount) is int and amount > 0
        return has_valid_accounts and has_tx and is_positive

    def state(self, tx):
        """Returns 'prepared', 'commit', 'abort', or None if nothing is chosen."""
        state, _details = self.outcomes.get(tx, (None, None))
        return state

    def changes(self, transfer):
        """Returns the changes that a transfer makes in this cluster, by account."""
        changes = {transfer['from']: -transfer['amount'], transfer['to']: transfer['amount']}
        return {account: change for account, change in changes.items() if account in self.accounts}

    def would_overdraw(self, transfer):
        changes = self.changes(transfer)
        return any(self.accounts[account]['balance'] + change < 0 for account, change in changes.items())

    # Applies a chosen entry or decision to the accounts.
    def apply(self, transfer):
        tx = transfer['tx']
        changes = self.changes(transfer)
        legs = []
        for account, change in changes.items():
            version = self.accounts[account]['version']
            balance = self.accounts[account]['balance']
            legs.append({'account': account, 'previous': version, 'version': version + 1, 'balance': balance + change})
        if transfer.get('never') == 'allowed':  # insufficient funds
            sender = transfer['from']
            self.outcomes[tx] = 'abort', {'account': sender, **self.accounts[sender]}
        elif transfer.get('never') == 'prepared':  # aborted before any prepare
            self.outcomes[tx] = 'abort', None
        elif transfer.get('decision') == 'abort':
            self.outcomes[tx] = 'abort', None
            self.event('release', tx=tx, account=legs[0]['account'])
        elif transfer.get('prepares') and 'decision' not in transfer:
            self.outcomes[tx] = 'prepared', legs
            for account, change in changes.items():
                self.event('hold', tx=tx, account=account, change=change)
        else:
            other_cluster_legs = [transfer['share']] if transfer.get('share') else []
            self.outcomes[tx] = 'commit', legs + other_cluster_legs
            for leg in legs:
                account = leg['account']
                self.accounts[account] = {'version': leg['version'], 'balance': leg['balance']}
                self.event('post', tx=tx, account=account, change=changes[account], **self.accounts[account])
        self.on_applied(transfer)

    # The log has one record per line. publish() syncs it first, so no message leaves before its state is on disk.
    def write(self, *record):
        self.disk.write(log_line(json.dumps(record).encode()))
        self.is_synced = False

    def read_log(self):
        """Returns the records before the first damaged one, and discards the rest. No message depended on them."""
        self.disk.seek(0)
        records = []
        intact_bytes = 0
        for line in self.disk.read().splitlines(keepends=True):
            text = line[CHECKSUM_PREFIX_BYTES:-1]
            if line != log_line(text):
                break
            records.append(json.loads(text))
            intact_bytes += len(line)
        self.disk.truncate(intact_bytes)
        return records

    def publish(self, subject, content):
        if not self.is_synced:
            os.fdatasync(self.disk.fileno())  # an error ends the process, because a retry would not write the data
            self.is_synced = True
        super().publish(subject, content)


def log_line(text):
    return b'%08x %s\n' % (zlib.crc32(text), text)


def transfer_of(body):
    return {field: body[field] for field in TRANSFER_FIELDS}
