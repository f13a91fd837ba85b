"""Append each alert that Alertmanager posts to a file, as a line of JSON. Arguments: ADDRESS PORT FILE."""

import json
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path


class Webhook(BaseHTTPRequestHandler):
    timeout = 30  # The sender may lose power.

    def do_POST(self) -> None:
        notification = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        with file.open("a") as output:
            output.write("".join(f"{json.dumps(alert)}\n" for alert in notification["alerts"]))
        self.send_response(200)
        self.end_headers()


if __name__ == "__main__":
    address, port, path = sys.argv[1:]
    file = Path(path)
    file.touch()
    HTTPServer((address, int(port)), Webhook).serve_forever()
