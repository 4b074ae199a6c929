"""The example node of paxos-bank, but it applies a transfer at prepare and rolls an abort back. The argument names the class."""
import asyncio, pathlib, sys
EXAMPLES = pathlib.Path(__file__).resolve().parents[4] / 'examples'
sys.path[:0] = [str(EXAMPLES), str(EXAMPLES / 'paxos-bank' / 'python')]
import link, node

class UndoLog(node.Node):
    def read_log(self):
        records = super().read_log()
        self.undo = dict(argument for kind, argument in records if kind == 'undo')  # the account's earlier state, by tx
        self.committed = {}  # the same by account, while the transfer is undecided
        return [record for record in records if record[0] != 'undo']

    def apply(self, transfer):
        if 'prepares' not in transfer:
            return super().apply(transfer)
        tx, [(account, change)] = transfer['tx'], self.changes(transfer).items()
        match transfer.get('decision'):
            case None:
                before = self.committed[account] = self.accounts[account]
                if tx not in self.undo:
                    self.undo[tx] = before
                    self.write('undo', [tx, before])
                self.accounts[account] = {'version': before['version'] + 1, 'balance': before['balance'] + change}
                self.outcomes[tx] = 'prepared', [{'account': account, 'previous': before['version'], **self.accounts[account]}]
                self.event('hold', tx=tx, account=account, change=change)
            case 'commit':
                del self.committed[account]
                self.outcomes[tx] = 'commit', [*self.outcomes[tx][1], *filter(None, [transfer.get('share')])]
                self.event('post', tx=tx, account=account, change=change, **self.accounts[account])
            case 'abort':
                del self.committed[account]
                self.accounts[account] = self.undo.pop(tx, self.accounts[account])
                self.outcomes[tx] = 'abort', None
                self.event('release', tx=tx, account=account)
        self.on_applied(transfer)

    # Reads and dumps must not show an undecided change.
    def has_seen_version(self, body):
        return body.get('account') not in self.committed and super().has_seen_version(body)
    def respond(self, request, **response):
        super().respond(request, **(self.as_committed(response) if response['type'] == 'balance_ok' else response))
    def reply(self, src, request, **response):
        if response['type'] == 'dump_ok':
            response['accounts'] = list(map(self.as_committed, response['accounts']))
        super().reply(src, request, **response)
    def as_committed(self, state):
        return {**state, **self.committed.get(state['account'], {})}

class ForgetsUndo(UndoLog):
    """Loses the undo records of the transfers that were undecided at a crash. It still reports `release`."""
    def init(self, *args):
        super().init(*args)
        self.undo.clear()

asyncio.run(link.main(globals()[sys.argv[1]]()))
