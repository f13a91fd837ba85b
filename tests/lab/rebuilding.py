"""Rebuild lab nodes from the command line, and judge the result as a client."""

import json
from pathlib import Path
from typing import Any

from tests.lab.cluster import Lab
from tests.lab.new_cluster import Workstation
from tests.lab.program import PROGRAM


def adopt_cluster(lab: Lab, folder: Path) -> Workstation:
    """Return a workstation that has the profile and the CA of a lab that is not bare."""
    workstation = Workstation(lab, folder)
    merge = workstation.command(*PROGRAM, "profile", "merge")
    lab.hub(*merge, text=lab.profile_path.read_text())
    if lab.spec.etcd:
        change(workstation, "certificates", "import-ca", str(lab.paths.pki / "ca.crt"), str(lab.paths.pki / "ca.key"))
    return workstation


def change(workstation: Workstation, *words: str, status: int = 0) -> dict[str, Any]:
    """Run a command, check its exit status, and return its JSON output."""
    result = workstation.run(*words, "--yes", "--json")
    data = json.loads(result.stdout or "{}")
    failure = "\n".join(data.get(key, "")[-2500:] for key in ("error", "hint", "details"))
    assert result.returncode == status, f"{result.stderr[-2500:]}\n{failure}"
    return data


def trust(lab: Lab, n: int) -> str:
    return f"--trust={lab.host_key_fingerprint(n)}"


def step_titles(result: dict[str, Any]) -> list[str]:
    return [step["title"] for step in result["steps"]]


class VolumeClient:
    """A FUSE client on node `n` that keeps a copy of what the volume has acknowledged."""

    def __init__(self, lab: Lab, n: int, volume: str) -> None:
        self._lab = lab
        self._n = n
        self._volume = volume
        self._round = 0

    def write(self, server: int) -> None:
        """Create, overwrite, rename and delete files, also in the top directory."""
        self._round += 1
        new, old = f"round{self._round}", f"round{self._round - 1}"
        script = f"""mkdir -p /root/{self._volume} /tmp/{new}
            for i in $(seq 12); do head -c 20k /dev/urandom >/tmp/{new}/$i; done
            for place in /root/{self._volume} /mnt; do (cd $place; cp -r /tmp/{new} .; cp {new}/1 top-{new}
                [ ! -e {old} ] || {{ cp {new}/[1-4] {old}; mv {old}/5 {old}/moved; rm {old}/[6-8] top-{old}; }})
            done"""
        self._run(server, script)

    def add_folder(self, server: int, name: str) -> None:
        """Create a folder with files, and change nothing else."""
        script = f"""mkdir /root/{self._volume}/{name}
            for i in 1 2 3; do head -c ${{i}}00k /dev/urandom >/root/{self._volume}/{name}/$i; done
            cp -r /root/{self._volume}/{name} /mnt"""
        self._run(server, script)

    def verify(self, server: int) -> None:
        self._run(server, f"diff -r -x '.*' /root/{self._volume} /mnt >&2")

    def _run(self, server: int, script: str) -> None:
        mount = f"mount -t glusterfs {self._lab.address(server)}:/{self._volume} /mnt; mountpoint /mnt"
        self._lab.sh(self._n, f"set -e; {mount}; trap 'umount /mnt' EXIT; {script}", timeout=300)


def brick_checksums(lab: Lab, n: int, path: str) -> str:
    """List a brick's files, without the link files of DHT."""
    script = f"cd {path} && find . -path './.*' -prune -o -type f ! -perm 1000 -exec md5sum {{}} + | sort -k 2"
    return lab.sh(n, script).stdout
