"""Drift of the NFS version from the central configuration, and of Ganesha's file and the volumes from the exports."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.drift import Drift
from nasclustergui.core.events import Action
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.keyvalue.central_config import NFS_VERSION_KEY, read_central_config
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.config import CONFIG_FILE, render_config
from nasclustergui.subsystems.share.nfs.plans import plan_set_volume_options
from nasclustergui.subsystems.share.nfs.version import normalize_version, plan_set_nfs_version


def drifts(state: ShareState | None, _manager: object, cluster: Cluster, job: Job) -> Iterator[Drift]:
    if state is None or (config := state.nfs.config) is None:
        return
    for server in state.nfs.servers:
        if server.config_text and server.config_text != render_config(config):
            yield Drift(
                key=f"share/nfs/config/{server.node}",
                setting=CONFIG_FILE,
                node=server.node,
                explanation=_("The file was edited by hand, or the node missed a change."),
                repair_action=Action("share.nfs.setup", subject="", label=_("Set up NFS…")),
            )
    caching = {volume: server.node for server in state.nfs.servers for volume in server.caching_volumes}
    for volume in sorted(caching.keys() & {export.volume for export in config.node_exports}):
        yield Drift(
            key=f"share/nfs/volume/{volume}",
            setting=_("write-behind or quick-read on volume {volume}").format(volume=volume),
            desired_value="off",
            running_value="on",
            explanation=_("NFS clients can read files that are cut short or outdated."),
            enforce_plan_factory=partial(plan_set_volume_options, volume, caching[volume]),
        )
    central = read_central_config(cluster, job)
    version = central.value(NFS_VERSION_KEY)
    if version and normalize_version(version) != config.highest_version:
        yield Drift(
            key="share/nfs/version",
            setting=_("NFS version"),
            desired_value=version,
            file_value=config.highest_version,
            explanation=_("Clients are offered other NFS versions than intended."),
            enforce_plan_factory=partial(plan_set_nfs_version, state, version),
            adopt_plan_factory=central.write_plan_factory(NFS_VERSION_KEY, config.highest_version),
        )
