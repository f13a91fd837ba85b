"""States of a small office's NFS exports."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.machines.packages import PackageFacts, PackageManager
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.share.model.nfs import NfsConfig, NfsExport, NfsServer, NfsState, UnmanagedExport
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.config import render_config
from nasclustergui.subsystems.share.nfs.facts import PACKAGES, NfsNodeFacts, NfsSetupFacts
from tests.recorded.states import having
from tests.support import cluster_scenes
from tests.support.shares import NODES, OFFICE, PROFILE

BUILDS = NfsExport("builds", "files", "builds", read_write=("10.20.0.0/24",), read_only=("10.20.0.57",), id=1)
CONFIG = NfsConfig((BUILDS,), revision=1)
NOT_SET_UP = replace(OFFICE, nfs=NfsState(tuple(map(NfsServer, NODES))))


def with_servers(state: ShareState, *nodes: str, **changes: Any) -> ShareState:
    servers = (replace(server, **changes) if server.node in nodes else server for server in state.nfs.servers)
    return replace(state, nfs=NfsState(tuple(servers)))


def setup_facts(codename: str = "trixie", release: str = "6.5-5") -> NfsSetupFacts:
    packages = PackageFacts(PackageManager.APT, dict.fromkeys(PACKAGES, release))
    return NfsSetupFacts(tuple(NfsNodeFacts(node, packages, FirewallFacts(), codename) for node in NODES))


SERVING = with_servers(
    NOT_SET_UP,
    *NODES,
    config=CONFIG,
    config_text=render_config(CONFIG),
    starts_at_boot=True,
    responds=True,
    loaded_export_ids=(1,),
)
NFS3_CONFIG = replace(CONFIG, exports=(replace(BUILDS, versions=(3,)),))
SERVING_NFS3 = with_servers(SERVING, *NODES, config=NFS3_CONFIG, config_text=render_config(NFS3_CONFIG))
# Each state by the title of its problem.
TROUBLES = {
    "The status of the NFS server on node2 cannot be read": with_servers(
        SERVING, "node2", error="No route.", responds=False
    ),
    "node2 does not have the current NFS exports": with_servers(SERVING, "node2", config=None),
    "NFS-Ganesha on node2 does not respond": with_servers(SERVING, "node2", responds=False),
    "node2 does not serve all NFS exports": with_servers(SERVING, "node2", loaded_export_ids=()),
    "NFS-Ganesha on node2 was restarted after 2 crashes": with_servers(SERVING, "node2", restarts=2),
    "NFS export /builds is unavailable": with_servers(SERVING, *NODES, unavailable_export_ids=(1,)),
    "node2 exports a directory that has been replaced": with_servers(SERVING, "node2", replaced_dir_export_ids=(1,)),
    "NFS exports were changed by hand on node2": with_servers(SERVING, "node2", edited_export_ids=(1,)),
    "NFS 3 clients cannot mount from node2": with_servers(SERVING_NFS3, "node2", has_mount_service=False),
    "NFS-Ganesha or its CTDB event script is disabled on node2": with_servers(SERVING, "node2", starts_at_boot=False),
    "The NFS-Ganesha configuration on node2 has a syntax error": with_servers(SERVING, "node2", syntax_error_line=7),
    "NFS-Ganesha on node2 has not loaded these exports: /scans": with_servers(
        NOT_SET_UP, "node2", unmanaged_exports=(UnmanagedExport("/scans", is_unloaded=True),)
    ),
    "NFS-Ganesha on node2 has failed": with_servers(NOT_SET_UP, "node2", has_failed_unmanaged_server=True),
}


def troubles() -> Iterator[tuple[str, ClusterState]]:
    cluster = replace(cluster_scenes.healthy(), profile=PROFILE)
    return ((title, having(cluster, share=state)) for title, state in TROUBLES.items())
