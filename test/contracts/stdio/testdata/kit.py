"""The parts of a node that do not depend on its style. It is a mutex-ledger node that can only read its balance."""
import json, os, sys

DATA = os.environ['TOUCHSTONE_DATA_DIR']

def answer(line):
    message = json.loads(line)
    request, me = message['body'], message['dest']
    body = {'init': {'type': 'init_ok'},
            'balance': {'type': 'balance_ok', 'result': 'read', 'account': me, 'version': 0, 'balance': 10},
           }.get(request['type'], {'type': 'error', 'code': 10})
    return json.dumps({'src': me, 'dest': message['src'], 'body': {**body, 'in_reply_to': request['msg_id']}})

def serve(source=sys.stdin, out=sys.stdout):
    for line in source:
        print(answer(line), file=out, flush=True)
