"""Signed requests to object gateways. This is pasted in where a script imports it.

A user's key is read with a `radosgw-admin user info` command, and stays in this process. Certificates are not
verified: a signed request reveals no secret, and the contact probes check them.
"""

import base64
import hashlib
import hmac
import http.client
import json
import os
import socket
import ssl
import subprocess
import sys
import time
from urllib.parse import quote, urlencode, urlsplit
from xml.etree import ElementTree

REGION = "us-east-1"  # The gateway accepts a signature for any region.
TIMEOUT = 20  # Seconds for each request
ABANDONED_SECONDS = 60  # After this, a command hangs rather than being slow.
INCONCLUSIVE = 3  # The exit status of a failure that says nothing about the object store
CONNECTION_ERRORS = (OSError, http.client.HTTPException)


def split_arguments():
    """Return the script's own arguments, and the command after "--" that prints the user."""
    separator = sys.argv.index("--")
    return sys.argv[1:separator], sys.argv[separator + 1 :]


def run_admin_command(command, time_limit):
    """Return the output. A late command is left to finish by itself.

    radosgw-admin watches the gateways' control objects. If it is killed, every change of a bucket or user waits for its
    answer until the watches expire.
    """
    if time_limit is None:
        return subprocess.check_output(command, stdin=subprocess.DEVNULL)
    argv = ["timeout", "--signal=KILL", str(ABANDONED_SECONDS), *command]
    with open(os.memfd_create("user"), "rb") as output:
        process = subprocess.Popen(
            argv, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.DEVNULL, start_new_session=True
        )
        if process.wait(time_limit):
            raise subprocess.CalledProcessError(process.returncode, command)
        output.seek(0)
        return output.read()


def read_key(user_info_command, time_limit=None):
    try:
        output = run_admin_command(user_info_command, time_limit).decode("utf-8", "replace")
    except (OSError, subprocess.SubprocessError):
        exit_inconclusive("The key of the bucket's owner cannot be read.")
    user, _end = json.JSONDecoder().raw_decode(output, output.index("{"))
    for key in user["keys"]:
        if ":" not in key["user"] and key.get("active", True):  # A subuser may lack the permission.
            return key["access_key"], key["secret_key"]
    return exit_inconclusive("The bucket's owner has no access key.")


def exit_inconclusive(message):
    print(message, file=sys.stderr)
    sys.exit(INCONCLUSIVE)


def signed_headers(key, method, path, query, headers):
    """Return the headers with an AWS Signature Version 4."""
    key_id, secret = key
    timestamp = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    headers = dict(sorted({**headers, "x-amz-date": timestamp}.items()))
    names = ";".join(headers)
    lines = "".join(f"{name}:{value}\n" for name, value in headers.items())
    request = "\n".join((method, path, query, lines, names, headers["x-amz-content-sha256"]))
    scope = (timestamp[:8], REGION, "s3", "aws4_request")
    text = "\n".join(("AWS4-HMAC-SHA256", timestamp, "/".join(scope), hashlib.sha256(request.encode()).hexdigest()))
    signature = f"AWS4{secret}".encode()
    for part in (*scope, text):
        signature = hmac.digest(signature, part.encode(), "sha256")
    credential = "/".join((key_id, *scope))
    authorization = f"AWS4-HMAC-SHA256 Credential={credential}, SignedHeaders={names}, Signature={signature.hex()}"
    return {**headers, "authorization": authorization}


class GatewayConnection(http.client.HTTPConnection):
    """A connection to the URL's address. `server_name` replaces that address in TLS and in the Host header."""

    def __init__(self, url, server_name="", timeout=TIMEOUT):
        self.url = urlsplit(url)
        self.default_port = http.client.HTTPS_PORT if self.url.scheme == "https" else http.client.HTTP_PORT
        super().__init__(server_name or self.url.hostname, self.url.port or self.default_port, timeout)

    def connect(self):
        self.sock = socket.create_connection((self.url.hostname, self.port), self.timeout)
        self.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if self.url.scheme == "https":
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname = False
            context.verify_mode = ssl.CERT_NONE
            self.sock = context.wrap_socket(self.sock, server_hostname=self.host)

    def host_header(self):
        host = f"[{self.host}]" if ":" in self.host else self.host
        return host if self.port == self.default_port else f"{host}:{self.port}"


def send_signed(connection, key, method, path, parameters=(), body=b"", headers=()):
    """Return the status and the body of the response. Raises CONNECTION_ERRORS."""
    query = urlencode(sorted(dict(parameters).items()), quote_via=quote)
    headers = {
        **dict(headers),
        "host": connection.host_header(),
        "content-md5": base64.b64encode(hashlib.md5(body, usedforsecurity=False).digest()).decode(),
        "x-amz-content-sha256": hashlib.sha256(body).hexdigest(),
    }
    signed = signed_headers(key, method, path, query, headers)
    connection.request(method, f"{path}?{query}" if query else path, body, signed)
    response = connection.getresponse()
    return response.status, response.read()


def parse_xml(content):
    """Return the root element, without namespaces."""
    root = ElementTree.fromstring(content)
    for element in root.iter():
        element.tag = element.tag.rpartition("}")[2]
    return root


def describe(status, content):
    try:
        error = ElementTree.fromstring(content)
    except ElementTree.ParseError:
        return f"HTTP {status}"
    return " ".join(filter(None, (f"HTTP {status}", error.findtext("Code"), error.findtext("Message"))))
