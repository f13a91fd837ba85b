"""A webhook and an SMTP server for Alertmanager to deliver to, on the loopback interface of a lab node."""

from __future__ import annotations

from tests.lab.cluster import Lab

WEBHOOK_URL = "http://127.0.0.1:9999/"
SMTP_SERVER = "127.0.0.1:2525"
_SERVERS = """
import http.server, socketserver, threading
class Hook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        open("/run/called", "ab").write(self.rfile.read(int(self.headers["Content-Length"])) + b"\\n")
        self.send_response(200)
        self.end_headers()
class Mail(socketserver.StreamRequestHandler):
    def handle(self):
        self.wfile.write(b"220 lab\\r\\n")
        for line in self.rfile:
            open("/run/mail", "ab").write(line)
            word = line[:4].upper().strip()
            said = {b"EHLO": "250-lab\\r\\n250 AUTH PLAIN", b"AUTH": "235 in", b"DATA": "354 go", b"QUIT": "221 bye"}
            self.wfile.write(said.get(word, "250 ok").encode() + b"\\r\\n")
            while word == b"DATA" and (part := self.rfile.readline()) != b".\\r\\n":
                open("/run/mail", "ab").write(part)
            if word == b"DATA":
                self.wfile.write(b"250 taken\\r\\n")
threading.Thread(target=socketserver.ThreadingTCPServer(("127.0.0.1", 2525), Mail).serve_forever).start()
http.server.HTTPServer(("127.0.0.1", 9999), Hook).serve_forever()
"""


def start_notification_servers(lab: Lab, node: int) -> None:
    """Start both servers. They append what they receive to /run/called and /run/mail."""
    lab.exec(node, "systemd-run", "--quiet", "--unit=hook", "python3", "-c", _SERVERS)
