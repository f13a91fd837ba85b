"""A mock S3 server on loopback, with as much of the protocol as restic uses. It can refuse or cut off downloads."""

import socket
import struct
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs, urlsplit


class MockS3Server(ThreadingHTTPServer):
    """Serves a directory as a bucket.

    Attributes:
        refusals: The status, error code and message with which the download of a file is answered.
        resets: The files whose next download is cut off.
    """

    def __init__(self, directory: Path) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.directory = directory
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.refusals: dict[Path, tuple[int, str, str]] = {}
        self.resets: set[Path] = set()


@contextmanager
def running_mock_s3(directory: Path) -> Iterator[MockS3Server]:
    with MockS3Server(directory) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()


class _Handler(BaseHTTPRequestHandler):
    server: MockS3Server

    @property
    def file(self) -> Path:
        return self.server.directory.joinpath(*urlsplit(self.path).path.split("/")[2:])

    def do_GET(self) -> None:
        if self.file == self.server.directory:
            self._list(parse_qs(urlsplit(self.path).query).get("prefix", [""])[0])
        elif self.file in self.server.refusals:
            self._refuse(*self.server.refusals[self.file])
        elif not self.file.is_file():
            self._refuse(404, "NoSuchKey", "The specified key does not exist.")
        else:
            first, last = self.headers.get("Range", "0-").removeprefix("bytes=").split("-")
            self._answer(200, self.file.read_bytes()[int(first) : int(last) + 1 if last else None])

    def do_HEAD(self) -> None:
        self.do_GET()

    def do_PUT(self) -> None:
        content = b""
        while size := int(self.rfile.readline().split(b";")[0], 16):  # Each chunk has a signature.
            content += self.rfile.read(size)
            self.rfile.readline()
        self.rfile.readline()
        self.file.write_bytes(content)
        self._answer(200)

    def do_DELETE(self) -> None:
        self.file.unlink(missing_ok=True)
        self._answer(204)

    def log_message(self, *_arguments: object) -> None:
        """Stay silent."""

    def _list(self, prefix: str) -> None:
        root = self.server.directory
        entries = "".join(
            f"<Contents><Key>{file.relative_to(root)}</Key><Size>{file.stat().st_size}</Size></Contents>"
            for file in (root / prefix).rglob("*")
            if file.is_file()
        )
        self._answer(200, f"<ListBucketResult>{entries}</ListBucketResult>".encode())

    def _refuse(self, status: int, code: str, message: str) -> None:
        self._answer(status, f"<Error><Code>{code}</Code><Message>{message}</Message></Error>".encode())

    def _answer(self, status: int, body: bytes = b"") -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Last-Modified", self.date_time_string())
        self.end_headers()
        if self.command == "HEAD":
            return
        if self.file in self.server.resets:
            self.server.resets.remove(self.file)
            self.wfile.write(body[: len(body) // 2])
            self.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            self.connection.close()
        else:
            self.wfile.write(body)
