"""Runs a client of the provider, and then serves what it has printed."""
import subprocess
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

output = subprocess.check_output(sys.argv[1:])


class Api(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(output)


HTTPServer(("0.0.0.0", 80), Api).serve_forever()
