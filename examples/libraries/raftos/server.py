"""A key-value store on raftos that reports Raft's invariants to Touchstone. raftos needs Python 3.7 or older."""
import asyncio, json, os, selectors, sys
import raftos
from raftos.exceptions import NotALeaderException
from raftos.serializers import JSONSerializer

# Clients use TCP and raftos uses UDP, so one address serves both.
me, peers, missed_heartbeats = sys.argv[1:]
events, reported = open(os.environ['TOUCHSTONE_EVENTS'], 'a', buffering=1), {}

def report(topic, **event):
    """Writes an event, unless it repeats the last one on its topic."""
    if reported.get(topic) != event:
        reported[topic] = event
        events.write(json.dumps(event) + '\n')

def report_state(state):
    log, term, leads = state.log, state.storage.term, raftos.get_leader() == me
    report('term', kind='monotonic', key='term', value=term)
    report('commit', kind='monotonic', key='commit', value=log.commit_index, volatile=True)
    # There is no hook for applying an entry. These are the ones that the next message applies.
    for index in range(log.last_applied + 1, min(log.commit_index, len(log)) + 1):
        report(index, kind='agree', key=f'apply/{index}', value=log[index]['command'])
    report('role', kind='lead' if leads else 'resign')
    if leads:
        report('leader', kind='agree', key=f'leader/{term}', value=me)
        for peer, match in log.match_index.items():
            report(peer, kind='monotonic', key=f'match/{peer}', value=[term, match], volatile=True)

class ReportingSelector(selectors.DefaultSelector):
    """Reports between the iterations of the event loop, each of which handles at most one message."""
    state = None

    def select(self, timeout=None):
        if self.state: report_state(self.state)
        return super().select(timeout)

async def execute(request):
    """raftos has only `get` and `set`, and one `set` at a time. The lock makes a `cas` atomic."""
    async with lock:
        if raftos.get_leader() != me: return {'error': 'failed', 'text': 'not the leader'}
        register = raftos.Replicated(f'key {request["key"]}')
        if request['type'] == 'write':
            await register.set(request['value'])
            return {}
        # `get` reads the local state, which is current only after this leader has committed a new entry.
        await raftos.Replicated('barrier').set(me)
        value = await register.get()
        if value is None: return {'error': 20}
        if request['type'] == 'read': return {'value': value}
        if value != request['from']: return {'error': 22}
        await register.set(request['to'])
        return {}

async def forward(request, leader):
    reader, writer = await asyncio.open_connection(*leader.split(':'))
    try:
        writer.write(json.dumps({**request, 'forwarded': True}).encode() + b'\n')
        return json.loads(await reader.readuntil())
    finally:
        writer.close()

async def serve(reader, writer):
    async for line in reader:
        request, leader = json.loads(line), raftos.get_leader()
        is_local = leader in (me, None) or 'forwarded' in request
        try:
            reply = await asyncio.wait_for(execute(request) if is_local else forward(request, leader), 2)
        except (NotALeaderException, asyncio.TimeoutError, EOFError, OSError) as error:
            reply = {'error': 'unknown', 'text': repr(error)}
        writer.write(json.dumps(reply).encode() + b'\n')
    writer.close()

selector = ReportingSelector()
loop = asyncio.SelectorEventLoop(selector)
asyncio.set_event_loop(loop)
lock = asyncio.Lock()
raftos.configure({
    'log_path': './',
    'serializer': JSONSerializer,  # with the default, msgpack, raftos cannot read its own log
    'step_down_missed_heartbeats': int(missed_heartbeats),
})
loop.run_until_complete(raftos.register(me, cluster=peers.split(',')))
selector.state = raftos.server.Node.nodes[0].state  # raftos has no public view of its term and log
loop.run_until_complete(asyncio.start_server(serve, *me.split(':')))
loop.run_forever()
