"""A key-value store on PySyncObj that reports Raft's invariants to Touchstone."""
import json, os, socketserver, sys, threading
from pysyncobj import SyncObj, SyncObjConf, SyncObjConsumer, SyncObjException, replicated

host, port, me, peers = sys.argv[1:]
events, reported = open(os.environ['TOUCHSTONE_EVENTS'], 'a', buffering=1), {}

def report(topic, **event):
    """Writes an event, unless it repeats the last one on its topic."""
    if reported.get(topic) != event:
        reported[topic] = event
        events.write(json.dumps(event) + '\n')

class Store(SyncObjConsumer):
    def __init__(self):
        super().__init__()
        self.data = {}

    @replicated
    def execute(self, request):
        report('apply', kind='agree', key=f'apply/{self._syncObj.raftLastApplied + 1}', value=request)
        key = request['key']
        if request['type'] == 'write': self.data[key] = request['value']
        elif key not in self.data: return {'error': 20}
        elif request['type'] == 'read': return {'value': self.data[key]}
        elif self.data[key] != request['from']: return {'error': 22}
        else: self.data[key] = request['to']
        return {}

    def _deserialize(self, snapshot):
        print('loading a snapshot', flush=True)
        super()._deserialize(snapshot)

def report_state():
    """Runs in the library's thread between its steps, so it never sees half of a change."""
    status = raft.getStatus()
    term, leads = status['raft_term'], status['leader'] == status['self']
    report('term', kind='monotonic', key='term', value=term)
    report('commit', kind='monotonic', key='commit', value=status['commit_idx'], volatile=True)
    report('role', kind='lead' if leads else 'resign')
    if leads:
        report('leader', kind='agree', key=f'leader/{term}', value=me)
        for peer in peers.split(','):
            match = status[f'match_idx_server_{peer}']
            report(peer, kind='monotonic', key=f'match/{peer}', value=[term, match], volatile=True)

class Client(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            try:
                reply = store.execute(json.loads(line), sync=True, timeout=2)
            except SyncObjException as error:
                reply = {'error': 'unknown', 'text': f'SyncObjException: {error.errorCode}'}
            self.wfile.write(json.dumps(reply).encode() + b'\n')

def exit_on_error(failure):
    """Without the library's thread, the process would live on and do nothing."""
    print_error(failure)
    os._exit(1)

print_error, threading.excepthook = threading.excepthook, exit_on_error
store = Store()
raft = SyncObj(me, peers.split(','), SyncObjConf(**json.load(open('conf.json'))), consumers=[store])
raft.addOnTickCallback(report_state)
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer((host, int(port)), Client).serve_forever(poll_interval=None)
