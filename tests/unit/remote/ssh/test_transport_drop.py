"""Dropping a connection from another thread than its reader."""

import socket
import threading

from nasclustergui.remote.ssh.transport import SshTransport


def test_reader_does_not_close_the_socket_during_its_shutdown():
    calls = []
    closed = threading.Event()

    class SlowSocket(socket.socket):
        def shutdown(self, how):
            super().shutdown(how)
            server.close()
            closed.wait(0.2)
            calls.append("shutdown")

        def close(self):
            calls.append("close")
            super().close()
            closed.set()

    client, server = socket.socketpair()
    transport = SshTransport(SlowSocket(fileno=client.detach()))
    transport.start_client(threading.Event())
    assert server.recv(100).startswith(b"SSH-2.0")
    transport.drop()
    transport.join(60)
    assert calls[:2] == ["shutdown", "close"]
