"""A stand-in on HTTPS. The arguments are its certificate and key."""
import ssl
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer


class Provider(BaseHTTPRequestHandler):
    def do_GET(self):
        body = b'{"id": "charged"}'
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(*sys.argv[1:])
server = HTTPServer(("0.0.0.0", 443), Provider)
server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()
