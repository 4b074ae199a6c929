"""A replica of one cluster's accounts, shared by paxos-bank and shard-bank.

A subclass sets read_modes, and implements on_message(src, body), after_message() and on_applied(transfer).
"""
import itertools, json, os, zlib
import link, paxos

class Replica(link.Node):
    def __init__(self):
        super().__init__()
        self.names, self.groups, self.group_of = [], {}, {}  # all nodes; clusters by name; cluster by account
        self.accounts, self.outcomes = {}, {}  # this cluster's accounts; (state, details) by tx
        self.paxos = None  # until the log has been replayed at startup
        self.disk = open(os.path.join(os.environ['TOUCHSTONE_DATA_DIR'], 'log'), 'a+b', buffering=0)
        self.is_synced = False  # writes from before a restart may not have reached the disk yet

    def init(self, names, config):
        self.names, self.groups = names, config['groups']
        for name, group in self.groups.items():
            for first, last in (span.split('..') for span in group['accounts']):
                self.group_of.update({str(account): name for account in range(int(first), int(last) + 1)})
        own = [account for account in self.group_of if self.id in self.holders(account)]
        self.accounts = {account: {'version': 0, 'balance': config['initialBalance']} for account in own}
        self.timeout = config['patienceMs'] / 1000
        self.paxos = paxos.Paxos(self, self.holders(own[0]), config)

    def holders(self, account):
        return self.groups[self.group_of[account]]['nodes']

    def hear(self, src, body):
        match body:
            case {'type': 'init', 'node_ids': names, 'config': config}:
                if not self.names:  # init may be delivered more than once
                    self.init(names, config)
                self.reply(src, body, type='init_ok')
            case {'type': 'dump'}:
                rest = list(self.accounts)
                rest = rest[rest.index(body['after']) + 1:] if 'after' in body else rest
                held = [{'tx': transfer['tx'], 'account': account, 'change': change}
                    for transfer in self.paxos.open.values() for account, change in self.changes(transfer).items()]
                page = [{'account': account, **self.accounts[account]} for account in rest[:1000]]
                self.reply(src, body, type='dump_ok', accounts=page, more=len(rest) > 1000, held=held)
            case {'type': 'outcome', 'tx': tx}:
                outcome = {'commit': 'applied', 'abort': 'never'}.get(self.state(tx), 'unknown')
                self.reply(src, body, type='outcome_ok', tx=tx, outcome=outcome)
            case {'type': type} if type in paxos.MESSAGES:
                self.paxos.handle(src, body)
            case _:
                self.on_message(src, body)
        self.after_message()

    # Inspecting requests.
    def is_valid_request(self, body):
        if body['type'] == 'balance':
            return body.get('account') in self.accounts and body.get('read') in self.read_modes
        tx, sender, receiver, amount = map(body.get, TRANSFER_FIELDS)
        has_valid_accounts = sender != receiver and sender in self.group_of and receiver in self.group_of
        return has_valid_accounts and type(tx) is str and tx != '' and type(amount) is int and amount > 0
    def state(self, tx):
        return self.outcomes.get(tx, (None, None))[0]
    def changes(self, transfer):
        """Returns the changes that a transfer makes in this cluster, by account."""
        changes = {transfer['from']: -transfer['amount'], transfer['to']: transfer['amount']}
        return {account: change for account, change in changes.items() if account in self.accounts}
    def would_overdraw(self, transfer):
        return any(self.accounts[account]['balance'] + change < 0 for account, change in self.changes(transfer).items())

    # Applies a chosen entry or decision to the accounts.
    def apply(self, transfer):
        tx, changes, legs = transfer['tx'], self.changes(transfer), []
        for account, change in changes.items():
            version, balance = self.accounts[account].values()
            legs.append({'account': account, 'previous': version, 'version': version + 1, 'balance': balance + change})
        match transfer:
            case {'never': 'allowed', 'from': sender}:
                self.outcomes[tx] = 'abort', {'account': sender, **self.accounts[sender]}
            case {'never': 'prepared'}:
                self.outcomes[tx] = 'abort', None
            case {'decision': 'abort'}:
                self.outcomes[tx] = 'abort', None
                self.event('release', tx=tx, account=legs[0]['account'])
            case {'prepares': True} if 'decision' not in transfer:
                self.outcomes[tx] = 'prepared', legs
                for account, change in changes.items():
                    self.event('hold', tx=tx, account=account, change=change)
            case _:
                self.outcomes[tx] = 'commit', [*legs, *filter(None, [transfer.get('share')])]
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
        lines = self.disk.read().splitlines(keepends=True)
        intact = list(itertools.takewhile(lambda line: line == log_line(line[9:-1]), lines))
        self.disk.truncate(sum(map(len, intact)))
        return [json.loads(line[9:]) for line in intact]
    def publish(self, subject, content):
        if not self.is_synced:
            os.fdatasync(self.disk.fileno())  # an error ends the process, because a retry would not write the data
            self.is_synced = True
        super().publish(subject, content)

def log_line(text):
    return b'%08x %s\n' % (zlib.crc32(text), text)

TRANSFER_FIELDS = ('tx', 'from', 'to', 'amount')
def transfer_of(body):
    return {field: body[field] for field in TRANSFER_FIELDS}
