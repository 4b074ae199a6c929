"""A counter in memory that loses concurrent updates once it has reached THRESHOLD: racy-member.py HOST PORT THRESHOLD."""

import json
import socketserver
import sys
import time

host, port, threshold = sys.argv[1:]
total = 0


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        global total
        request, seen = json.loads(self.rfile.readline()), total
        if request["type"] == "add":
            time.sleep(0.005)
            total = (seen if seen >= int(threshold) else total) + 1
        self.wfile.write(json.dumps({"value": seen} if request["type"] == "read" else {}).encode())


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer((host, int(port)), Handler).serve_forever()
