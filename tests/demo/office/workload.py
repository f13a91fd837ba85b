"""A background workload: file access on every volume and HTTP requests to the virtual IP."""

import subprocess
from collections.abc import Iterator
from contextlib import contextmanager

from tests.demo.office.names import MEDIA
from tests.demo.office.setup import ADDRESS, MOUNTS, WORK_FOLDERS, write
from tests.lab.cluster import Lab
from tests.lab.inside import hub_command, node_command

CLIENT = """
import glob, os, random, sys, time
top, writes, *folders = sys.argv[1:]
dice, number = random.Random(top), 0
while os.getppid() != 1:
    time.sleep(dice.expovariate(0.4))
    busy = 3 if int(time.time() / 50) % 3 == 0 else 1  # now and then somebody copies a lot
    for _ in range(dice.randint(1, 3 * busy)):
        number = (number + 1) % 80
        path = f"{top}/{dice.choice(folders)}/sheet-{number:03}.ods"
        try:
            if dice.random() < float(writes):
                with open(path, "wb") as file:
                    file.write(os.urandom(dice.randint(2_000, 150_000)))
            with open(dice.choice(glob.glob(f"{top}/{dice.choice(folders)}/*.od?")), "rb") as file:
                file.read()
        except (OSError, IndexError):  # no files are found while the volume is unavailable
            time.sleep(1)
"""
BROWSER = """
import http.client, os, random, sys, time
while os.getppid() != 1:
    time.sleep(random.expovariate(6))
    try:
        server = http.client.HTTPConnection(sys.argv[1], random.choice((80, 80, 8081)), timeout=3)
        server.request("GET", "/")
        server.getresponse().read()
        server.close()
    except (OSError, http.client.HTTPException):
        time.sleep(0.5)
"""


@contextmanager
def run_workload(lab: Lab) -> Iterator[None]:
    """Run the workload for the duration of the block."""
    python = ("/usr/bin/python3", "-c")
    commands = []
    for name, n in MOUNTS.items():
        write(lab, name, count=60, size=60_000)
        writes = "0" if name == MEDIA else "0.7"  # On a dispersed volume, each write looks like a pending heal.
        client = [*python, CLIENT, f"/mnt/{name}", writes, *WORK_FOLDERS[name]]
        commands.append(node_command(lab.spec, n, client))
    commands.append(hub_command(lab.paths, [*python, BROWSER, ADDRESS]))
    running = [subprocess.Popen(command, stdin=subprocess.DEVNULL) for command in commands]
    try:
        yield
    finally:
        for process in running:
            process.terminate()
        for process in running:
            process.wait(10)
