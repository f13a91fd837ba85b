"""A connection to PuTTY's SSH agent on Windows."""

import threading
from concurrent.futures import Future
from importlib import import_module


class Pageant:
    """Paramiko's connection to Pageant, with the interface of a socket. Raises FileNotFoundError if none runs."""

    def __init__(self, timeout: float) -> None:
        win_pageant = import_module("paramiko.win_pageant")  # It can only be imported on Windows.
        if not win_pageant.can_talk_to_agent():
            raise FileNotFoundError
        self._connection = win_pageant.PageantConnection()
        self._timeout = timeout

    def settimeout(self, seconds: float) -> None:
        self._timeout = seconds

    def sendall(self, data: bytes) -> None:
        """Send a request and wait for the reply. It is a window message without a time limit, so a thread sends it."""
        sent: Future[None] = Future()

        def send() -> None:
            try:
                sent.set_result(self._connection.send(data))
            except Exception as error:
                sent.set_exception(error)

        threading.Thread(target=send, name="pageant", daemon=True).start()
        sent.result(self._timeout)

    def recv(self, size: int) -> bytes:
        return self._connection.recv(size) or b""

    def close(self) -> None:
        self._connection.close()
