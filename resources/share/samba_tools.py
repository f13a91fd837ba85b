"""Run Samba's tools, each with a time limit, because they block while CTDB recovers.

This is sent with `samba_status.py` or `snapshot.py`. It runs in every poll, so it does without `subprocess`, `json`,
`re` and `nascluster_node`, whose import takes several times as long as the start of Python.
"""

import os
import select
import sys
import time

TIMEOUT = float(sys.argv[2])
SIGKILL = 9
os.environ["PATH"] += ":/usr/sbin:/usr/local/samba/bin:/usr/local/samba/sbin"
os.environ["LC_ALL"] = "C.UTF-8"


def decode(data):
    return data.decode("utf-8", "surrogateescape").replace("\r\n", "\n").replace("\r", "\n")


def read_lines(path):
    try:
        with open(path, "rb", buffering=0) as file:
            return decode(file.read()).split("\n")
    except OSError:
        return []


def start(argv):
    """Return the process ID, and the pipes with its standard output and its standard error."""
    stdout, stdout_writer = os.pipe()
    stderr, stderr_writer = os.pipe()
    redirections = [(os.POSIX_SPAWN_DUP2, stdout_writer, 1), (os.POSIX_SPAWN_DUP2, stderr_writer, 2)]
    try:
        return os.posix_spawnp(argv[0], argv, os.environ, file_actions=redirections), stdout, stderr
    except OSError:
        os.close(stdout)
        os.close(stderr)
        raise
    finally:
        os.close(stdout_writer)
        os.close(stderr_writer)


def drain(pipes):
    """Read and close the pipes. Return the text of each, and those that did not end in time."""
    deadline = time.monotonic() + TIMEOUT
    outputs = {pipe: bytearray() for pipe in pipes}
    unfinished = set(pipes)
    while unfinished and (remaining := deadline - time.monotonic()) > 0:
        for pipe in select.select(list(unfinished), [], [], remaining)[0]:
            if block := os.read(pipe, 65536):
                outputs[pipe] += block
            else:
                unfinished.remove(pipe)
    for pipe in pipes:
        os.close(pipe)
    return {pipe: decode(output) for pipe, output in outputs.items()}, unfinished


def run_all(**lines):
    """Run the commands at the same time. The status of one that does not start or end is -1."""
    results = {}
    processes = {}
    for name, line in lines.items():
        try:
            processes[name] = start(line.split())
        except OSError as error:
            results[name] = {"status": -1, "stdout": "", "stderr": str(error)}
    texts, unfinished = drain([pipe for _pid, *pipes in processes.values() for pipe in pipes])
    for name, (pid, stdout, stderr) in processes.items():
        messages = texts[stderr][-1000:]
        if stdout in unfinished or stderr in unfinished:
            os.kill(pid, SIGKILL)
            os.waitpid(pid, 0)
            messages += f"\n{lines[name]}: timed out after {TIMEOUT:g} s"
            results[name] = {"status": -1, "stdout": "", "stderr": messages.lstrip()}
        else:
            status = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
            results[name] = {"status": status, "stdout": texts[stdout], "stderr": messages}
    return results


def run(line):
    return run_all(only=line)["only"]
