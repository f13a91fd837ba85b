"""Verify the folders of `bench_verify` with a process for each agent. Each process prints its peak memory in KiB."""

import os
import socket
import sys
from contextlib import suppress
from pathlib import Path

from tests.support.replica_folders import FolderReplicas


class ForkedReplicas(FolderReplicas):
    def start_agent(self, connection: socket.socket, position: int) -> None:
        if os.fork() == 0:
            os.dup2(connection.fileno(), 0)
            os.closerange(3, 100)
            self.serve(socket.socket(fileno=0), position)
            print_peak_memory()
            os._exit(0)
        connection.close()


def print_peak_memory() -> None:
    os.write(1, Path("/proc/self/status").read_bytes().partition(b"VmHWM:")[2].split()[0] + b"\n")


if __name__ == "__main__":
    assert not ForkedReplicas(Path(sys.argv[1])).verify().differences
    print_peak_memory()
    with suppress(ChildProcessError):
        while True:
            os.wait()
