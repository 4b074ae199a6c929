"""An echo node that reports its clocks."""

import json
import sys
import time

for line in sys.stdin:
    message = json.loads(line)
    node, body = message['dest'], message['body']
    uptimes = [time.monotonic_ns(), time.monotonic_ns()]
    print(json.dumps({'kind': 'clocks', 'at': node, 'wallMs': time.time() * 1000, 'uptimes': uptimes}))
    reply = {'type': body['type'] + '_ok', 'in_reply_to': body['msg_id'], 'echo': body.get('echo')}
    print(json.dumps({'src': node, 'dest': message['src'], 'body': reply}), flush=True)
