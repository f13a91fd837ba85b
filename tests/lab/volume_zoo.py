"""Volumes of many types in one pool, and a client that uses all of them while nodes lose power."""

import json
from collections.abc import Collection, Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

from tests.lab.cluster import Lab
from tests.lab.paths import node_address, node_name
from tests.lab.procs import wait_until

# the client is not a peer, and also runs the thin arbiter
BRICK_NODES = (1, 2, 3, 4)
CLIENT = 5
STOP_FILE = "/run/enough"
THIN = "/var/thin-arbiter"
SCRIPT = (Path(__file__).parent / "scripts/write_and_look.py").read_text()
RECENT = 60  # files per volume that are re-read after each failure; all are re-read once the nodes are back
AccessResults = dict[str, dict[str, list[str]]]


class VolumeLayout(NamedTuple):
    """A volume's layout: the nodes of its bricks, the arguments of `volume create`, and its options."""

    nodes: tuple[int, ...]
    words: str = ""
    options: str = ""


AUTO = "cluster.quorum-type auto"
NONE = "cluster.quorum-type none"
FIXED = "cluster.quorum-type fixed cluster.quorum-count"
SERVER = "cluster.server-quorum-type server"
VOLUMES = {
    "three": VolumeLayout((1, 2, 3), "replica 3"),
    "threenone": VolumeLayout((2, 3, 4), "replica 3", NONE),
    "threeone": VolumeLayout((3, 4, 1), "replica 3", f"{FIXED} 1"),
    "threetwo": VolumeLayout((4, 1, 2), "replica 3", f"{FIXED} 2"),
    "threeall": VolumeLayout((1, 2, 4), "replica 3", f"{FIXED} 3"),
    "threedouble": VolumeLayout((1, 1, 2), "replica 3"),
    "threespread": VolumeLayout((1, 2, 3, 2, 3, 4), "replica 3"),
    "four": VolumeLayout((1, 2, 3, 4), "replica 4"),
    "five": VolumeLayout((1, 2, 3, 4, 4), "replica 5"),
    "two": VolumeLayout((2, 3), "replica 2"),
    "twofirst": VolumeLayout((3, 1), "replica 2", AUTO),
    "twoboth": VolumeLayout((1, 4), "replica 2", f"{FIXED} 2"),
    "twosame": VolumeLayout((3, 3), "replica 2"),
    "twochain": VolumeLayout((1, 2, 2, 3, 3, 4, 4, 1), "replica 2"),
    "judge": VolumeLayout((1, 2, 3), "replica 3 arbiter 1"),
    "judgenone": VolumeLayout((2, 3, 4), "replica 3 arbiter 1", NONE),
    "judgesame": VolumeLayout((1, 2, 2), "replica 3 arbiter 1"),
    "judgechain": VolumeLayout((1, 2, 3, 3, 4, 1), "replica 3 arbiter 1"),
    "witness": VolumeLayout((2, 4), "replica 2 thin-arbiter 1"),
    "parity": VolumeLayout((1, 2, 3), "disperse 3 redundancy 1"),
    "parityfour": VolumeLayout((1, 2, 3, 4), "disperse 4 redundancy 1"),
    "paritysix": VolumeLayout((1, 2, 3, 4, 1, 2), "disperse 6 redundancy 2"),
    "parityall": VolumeLayout((2, 3, 4), "disperse 3 redundancy 1", "disperse.quorum-count 3"),
    "spread": VolumeLayout((1, 2)),
    "single": VolumeLayout((3,)),
    "guard": VolumeLayout((1, 2, 3), "replica 3", SERVER),
    "guardtwo": VolumeLayout((2, 3), "replica 2", SERVER),
    "guardparity": VolumeLayout((2, 3, 4), "disperse 3 redundancy 1", SERVER),
}
# In these volumes, a brick is offline while clients write, and nothing heals before the next failure. Replica 2 is
# excluded because that would cause split-brain.
UNHEALED = {
    "latethree": VolumeLayout((1, 2, 3), "replica 3"),
    "latenone": VolumeLayout((2, 3, 4), "replica 3", NONE),
    "latejudge": VolumeLayout((4, 1, 2), "replica 3 arbiter 1"),
    "lateparity": VolumeLayout((1, 3, 4), "disperse 3 redundancy 1"),
    "logthree": VolumeLayout((3, 4, 1), "replica 3"),  # in the "log" volumes only file contents change, not names
    "logjudge": VolumeLayout((2, 3, 4), "replica 3 arbiter 1"),
    "logparity": VolumeLayout((4, 1, 2), "disperse 3 redundancy 1"),
}
ALL = VOLUMES | UNHEALED


def gluster(lab: Lab, *commands: str) -> None:
    """Run `gluster volume COMMAND` for each of the commands."""
    for words in commands:
        lab.exec(BRICK_NODES[0], "gluster", "--mode=script", "volume", *words.split(), timeout=120)


def brick(volume: str, number: int) -> str:
    return f"/bricks/d1/{volume}{number}"


def create_volumes(lab: Lab, names: Collection[str]) -> None:
    """Create and mount these volumes."""
    hosts = "".join(f"{node_address(n)} {node_name(n)}\n" for n in BRICK_NODES)
    lab.exec(CLIENT, "tee", "-a", "/etc/hosts", text=hosts)
    if any("thin-arbiter" in ALL[name].words for name in names):
        _start_thin_arbiter(lab)
    for name in names:
        kind = ALL[name]
        bricks = [f"{node_name(n)}:{brick(name, number)}" for number, n in enumerate(kind.nodes)]
        if "thin-arbiter" in kind.words:
            bricks.append(f"{node_address(CLIENT)}:{THIN}")
        heals = "cluster.heal-timeout " + ("60" if "disperse" in kind.words else "5")
        gluster(
            lab,
            f"create {name} {kind.words} {' '.join(bricks)} force",
            f"set {name} network.ping-timeout 5 {heals} {kind.options}",
            f"start {name}",
        )
        servers = ":".join(node_name(n) for n in BRICK_NODES[1:])
        mount = f"mount -t glusterfs -o backup-volfile-servers={servers} node1:/{name} /mnt/{name}"
        lab.sh(CLIENT, f"mkdir -p /mnt/{name} && {mount}")


def _start_thin_arbiter(lab: Lab) -> None:
    """Start a thin arbiter as setup-thin-arbiter.sh would, since Debian omits its service. It takes
    glusterd's port.
    """
    port = "--brick-port 24007 --xlator-option ta-server.transport.socket.listen-port=24007"
    lab.sh(
        CLIENT,
        f"systemctl stop glusterd; mkdir -p {THIN}/.glusterfs/indices"
        f" && sed 's?/mnt/thin-arbiter?{THIN}?g' /etc/glusterfs/thin-arbiter.vol >/run/thin.vol"
        f" && systemd-run --unit=thin-arbiter glusterfsd -N --volfile-id ta -f /run/thin.vol {port}",
    )


class Clients:
    """Uses all volumes from a separate machine. `known` lists the files whose writes were acknowledged."""

    def __init__(self, lab: Lab, volumes: Iterable[str]) -> None:
        self.lab = lab
        self.known_files: dict[str, list[str]] = {volume: [] for volume in volumes}

    @contextmanager
    def writing(self, mark: str, volumes: Collection[str] = ()) -> Iterator[AccessResults]:
        """Write to the volumes during the block, then test their access. The results are in the yielded mapping
        afterwards.

        If `volumes` is given, only those are used, and those named "log…" only get appends.
        """
        access: AccessResults = {}
        self.lab.exec(CLIENT, "rm", "-f", STOP_FILE)
        known = {name: self.known_files[name][-RECENT:] for name in volumes or self.known_files}
        with ThreadPoolExecutor(1) as pool:
            writing = pool.submit(self._run, mark, known, [name for name in volumes if name.startswith("log")])
            try:
                yield access
            finally:
                self.stop_writing()
            access |= writing.result()

    def stop_writing(self) -> None:
        self.lab.exec(CLIENT, "touch", STOP_FILE)

    def lost(self) -> list[str]:
        """Return the acknowledged files that can't be read now."""
        self.stop_writing()
        return [name for results in self._run("look", self.known_files).values() for name in results["lost"]]

    def forget(self) -> None:
        """Keep only the newest files. The others have already been verified once."""
        self.known_files = {name: files[-RECENT:] for name, files in self.known_files.items()}

    def forget_logs(self, volumes: Collection[str]) -> None:
        """Stop tracking the logs of interrupted volumes, where a half-written fragment can corrupt earlier data next to
        it.
        """
        for name in volumes:
            self.known_files[name] = [file for file in self.known_files[name] if not file.endswith("-log")]

    def _run(self, mark: str, known: Mapping[str, list[str]], logs: Collection[str] = ()) -> AccessResults:
        """Run the client script. Existing logs are appended to only where that can't cause split-brain."""
        again = [name for name in known if "replica 2" not in ALL[name].words and NONE not in ALL[name].options]
        request = json.dumps({"known": known, "logs": logs, "again": again})
        results: AccessResults = json.loads(
            self.lab.exec(CLIENT, "/usr/bin/python3", "-c", SCRIPT, mark, text=request, timeout=400).stdout
        )
        for volume, access in results.items():
            self.known_files[volume] = list(dict.fromkeys(self.known_files[volume] + access["written"]))
        return results


def set_healing(lab: Lab, volumes: Iterable[str], on: bool) -> None:
    """Enable or disable healing. For dispersed volumes this includes the background heals that clients trigger."""
    for name in volumes:
        if "disperse" in ALL[name].words:
            gluster(lab, f"set {name} disperse.background-heals {8 if on else 0}")
        gluster(lab, f"heal {name} {'enable' if on else 'disable'}")


def kill_brick(lab: Lab, volume: str, number: int) -> None:
    node = ALL[volume].nodes[number]
    place = brick(volume, number).replace("/", "-")
    lab.sh(node, f"kill -9 $(cat /var/run/gluster/vols/{volume}/{node_name(node)}{place}.pid)")


def start_bricks(lab: Lab, volumes: Iterable[str]) -> None:
    """Start the offline bricks, retrying because this is refused briefly while peers connect."""
    for volume in volumes:
        words = ("gluster", "--mode=script", "volume", "start", volume, "force")
        assert wait_until(lambda: not lab.exec(BRICK_NODES[0], *words, check=False).returncode, 60, 1.0)  # noqa: B023
