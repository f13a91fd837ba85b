"""DRBD states, built by the application's parser from recorded outputs of DRBD 8.4 and synthetic ones of DRBD 9."""

import json
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Result
from nasclustergui.core.profile import ServiceProfile
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.drbd.merge import build_state
from nasclustergui.subsystems.drbd.model import DrbdNode, DrbdState
from nasclustergui.subsystems.drbd.parse import NodeSnapshot, parse_snapshot
from tests.recorded.states import having
from tests.support import cluster_scenes

FOLDER = Path(__file__).parent / "drbd"
RECORDINGS = {path.stem.partition("-")[2]: path for path in sorted((FOLDER / "states").glob("*.json"))}
BOOTED_AT = 1_798_000_000
SECRET = "correct-horse"
CONFIGURATION = f"""\
resource r0 {{
  device /dev/drbd0; disk /dev/vdb; meta-disk internal;
  net {{ verify-alg crc32c; cram-hmac-alg sha256; shared-secret "{SECRET}"; }}
  on node1 {{ address 10.77.0.11:7788; }}
  on node2 {{ address 10.77.0.12:7788; }}
}}
"""
MOUNTED = {"mount": ["40 20 147:0 / /srv/data rw,noatime shared:1 - ext4 /dev/drbd0 rw"]}
_POWERED_OFF = {"primary-lost": "node1", "survivor-promoted": "node1"}

Tags = dict[str, list[str]]


def files(**resources: str) -> Tags:
    """Return the tags for these files in /etc/drbd.d."""
    texts = {"/etc/drbd.conf": 'include "drbd.d/*.res";'}
    texts |= {f"/etc/drbd.d/{name}.res": text for name, text in resources.items()}
    return {"file": [f"{path.encode().hex()} {text.encode().hex()}" for path, text in texts.items()]}


def snapshot_output(node: str, tags: Tags) -> str:
    defaults = {
        "hostname": [node],
        "address": [f"10.77.0.1{node[-1]}"],
        "booted": [str(BOOTED_AT)],
        "version": ["8.4.11"],
        "utils": ["/usr/sbin/drbdsetup"],
        "enabled": ["/etc/systemd/system/multi-user.target.wants/drbd.service"],
        "event": ["exists -"],
        **files(r0=CONFIGURATION),
    }
    return "".join(f"@{tag} {line}\n" for tag, lines in (defaults | tags).items() for line in lines) + "@end\n"


def state_of(**nodes: Tags | None) -> DrbdState:
    """Return the state of nodes that report these tags. None stands for a node that does not respond."""
    snapshots = [
        NodeSnapshot(DrbdNode(node, error="No response."))
        if tags is None
        else parse_snapshot(node, Result(0, snapshot_output(node, tags)))
        for node, tags in nodes.items()
    ]
    return build_state(snapshots)


def recorded_tags(name: str) -> dict[str, Tags]:
    """Return the recorded outputs by node, with the files and mounts that the nodes had."""
    nodes = {"node1": {}, "node2": {}} | json.loads(RECORDINGS[name].read_text("utf-8"))
    if name == "nothing-configured":
        return {node: tags | files() for node, tags in nodes.items()}
    if name == "mounted":
        nodes["node1"] |= MOUNTED
    if name == "another-file-is-broken":
        nodes["node1"] = recorded_tags("reconnect-of-two-secondaries")["node1"]
        nodes["node2"] |= files(bad="resource bad { on node1 {", r0=CONFIGURATION)
    return nodes


def recorded(name: str, *, offline: str = "", **changes: Tags) -> DrbdState:
    """Return a recorded state, such as "split-brain". `changes` replace tags of the named nodes."""
    unreachable = (offline, _POWERED_OFF.get(name))
    nodes = recorded_tags(name).items()
    return state_of(**{node: None if node in unreachable else tags | changes.get(node, {}) for node, tags in nodes})


def with_new_volume() -> DrbdState:
    """Return a healthy resource to which a second volume has just been added on both nodes."""
    nodes = recorded_tags("primary-secondary")
    for tags in nodes.values():
        *lines, end = tags["event"]
        added = (
            line.replace("volume:0", "volume:1").replace("minor:0", "minor:1") for line in lines if "volume:0" in line
        )
        tags["event"] = [*lines, *(line.replace("UpToDate", "Inconsistent") for line in added), end]
        tags["proc"] = [*tags["proc"], " 1: cs:Connected ro:Secondary/Secondary ds:Inconsistent/Inconsistent C r-----"]
    return state_of(**nodes)


def synthetic_version_9(node: str) -> Tags:
    """Return one node's view of a healthy resource with quorum, in which node3 is a diskless client."""
    roles = {"node1": "Primary", "node2": "Secondary", "node3": "Secondary"}
    disks = {"node1": "UpToDate", "node2": "UpToDate", "node3": "Diskless"}
    client = "backing_dev:none client:yes" if node == "node3" else "backing_dev:/dev/sdb client:no"
    lines = [
        f"exists resource name:three role:{roles[node]} suspended:no may_promote:no promotion_score:10102",
        f"exists device name:three volume:0 minor:7 disk:{disks[node]} {client} quorum:yes size:1048576",
    ]
    for node_id, peer in enumerate(roles):
        connection = f"name:three peer-node-id:{node_id} conn-name:{peer}"
        if peer != node:
            lines += [
                f"exists connection {connection} connection:Connected role:{roles[peer]}",
                f"exists path {connection} local:ipv4:10.77.0.1{node[-1]}:7797 established:yes",
                f"exists peer-device {connection} volume:0 replication:Established peer-disk:{disks[peer]}",
            ]
    configuration = (FOLDER / "configs/6-mesh/drbd.conf").read_text("utf-8")
    return {"version": ["9.2.14"], "event": [*lines, "exists -"], **files(three=configuration)}


def cluster_with(state: DrbdState) -> ClusterState:
    cluster = having(cluster_scenes.healthy(), drbd=state)
    profile = replace(cluster.profile, drbd=ServiceProfile(tuple(node.name for node in state.nodes)))
    return replace(cluster, profile=profile, read_at=dict.fromkeys(cluster.states_by_subsystem, wall_time()))


def troubles() -> Iterator[tuple[str, ClusterState]]:
    for name in (
        "up-without-metadata",
        "sync-paused",
        "primary-lost",
        "split-brain",
        "disconnected-manually",
        "primary-diskless",
        "another-file-is-broken",
    ):
        yield f"DRBD: {name}", cluster_with(recorded(name))
    yield "DRBD: new volume", cluster_with(with_new_volume())
    for name, tags in {
        "ext4 errors": {"ext4_errors": ["0 3"]},
        "read-only mount": {"mount": [MOUNTED["mount"][0].replace("rw", "ro")]},
        "interrupted verification": {"kernel": ["[ 9.0] block drbd0: Online Verify reached sector 4040"]},
    }.items():
        yield f"DRBD: {name}", cluster_with(recorded("mounted", node1=tags))
