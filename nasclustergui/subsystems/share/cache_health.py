"""The problems of volumes whose caches keep a change on one node from the clients of the others."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.subsystems.share.availability import is_share_disabled
from nasclustergui.subsystems.share.ctdb.health import show_nodes_action
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.volumes import MountOrigin, VolumeMount
from nasclustergui.subsystems.share.mounts import UNCACHED_OPTIONS
from nasclustergui.subsystems.share.volume_options import cache_corrections


def cache_problems(state: ShareState) -> Iterator[Problem]:
    for volume, action in volume_repair_actions(state).items():
        if corrections := cache_corrections(state, volume):
            settings = ", ".join(f"{name} = {value}" for name, value in corrections.items())
            yield Problem(
                key=f"share/volumes/{volume}/lookup-cache",
                severity=Severity.WARN,
                title=_("Clients can see missing or outdated files on volume {volume}").format(volume=volume),
                text=_("Its caches can hide a change that was made through another node."),
                advice=(_("Tune a share or export of the volume, which sets {settings}.").format(settings=settings),),
                action=action,
                subject=volume,
            )
    yield from _mount_problems(state)
    yield from _libgfapi_problems(state)


def caching_mounts(state: ShareState, node: ShareNode) -> list[VolumeMount]:
    """Return the node's mounts whose caches keep changes on other nodes from its SMB clients."""
    if len(state.clustered_nodes) < 2:
        return []
    shares = (share for share in state.shares if not share.uses_libgfapi and not is_share_disabled(share))
    used = {node.mount_of(share.path) for share in shares if node.name in share.nodes}
    stopped_volumes = {volume.name for volume in node.volumes if not volume.is_started}
    return [
        mount
        for mount in node.mounts
        if mount in used and mount.path in node.long_mount_caches and mount.volume not in stopped_volumes
    ]


def manual_remount_advice() -> str:
    text = _("Set the mount options {options}, then reboot one node at a time.")
    return text.format(options=", ".join(UNCACHED_OPTIONS))


def _mount_problems(state: ShareState) -> Iterator[Problem]:
    found = [(node, mount) for node in state.clustered_nodes for mount in caching_mounts(state, node)]
    if any(mount.origin is MountOrigin.OTHER for _node, mount in found):
        advice = manual_remount_advice()
        action = show_nodes_action()
    else:
        advice = _("Remount the volumes on the Shares page, or with “share remount”. It takes one node at a time.")
        action = Action("share.nodes.remount", subject="", label=_("Remount volumes…"))
    for volume in dict.fromkeys(mount.volume for _node, mount in found):
        paths = [(node, mount.path) for node, mount in found if mount.volume == volume]
        options = {node.name: node.long_mount_caches[path] for node, path in paths}
        first_node, first_path = paths[0]
        text = _(
            "Its mount on {nodes} has caches ({options}). Just after a change through another node, "
            "a client can read outdated data or overwrite a renamed file."
        )
        yield Problem(
            key=f"share/volumes/{volume}/mount-cache/{first_node.name}{first_path}",
            severity=Severity.WARN,
            title=_("SMB clients can read or overwrite the wrong file on volume {volume}").format(volume=volume),
            text=text.format(nodes=summarize_names(options), options="; ".join(dict.fromkeys(options.values()))),
            advice=(advice,),
            action=action,
            subject=volume,
        )


def _libgfapi_problems(state: ShareState) -> Iterator[Problem]:
    for share in state.shares:
        node_count = sum(node.name in share.nodes for node in state.clustered_nodes)
        if share.uses_libgfapi and node_count > 1 and not (share.is_read_only_for_all or is_share_disabled(share)):
            text = _(
                "Its module “glusterfs” caches names. "
                "After a rename through one node, saving under the old name through another can fail."
            )
            advice = _("Mount the volume on every node, and share the mount with the module “glusterfs_fuse”.")
            yield Problem(
                key=f"share/smb/{share.name}/libgfapi",
                severity=Severity.WARN,
                title=_("Clients can see outdated names in share {name}").format(name=share.name),
                text=text,
                advice=(advice,),
                action=Action("share.smb", subject=share.name, label=_("Show share")),
                subject=share.name,
            )


def volume_repair_actions(state: ShareState) -> dict[str, Action]:
    """Return an action for each volume that several nodes serve."""
    if len(state.clustered_nodes) < 2:
        return {}
    label = _("Tune for a workload…")
    actions: dict[str, Action] = {}
    for share in state.shares:
        if share.share_volume.supports(VolumeFeature.TUNING) and not is_share_disabled(share):
            actions.setdefault(share.volume, Action("share.smb.tune", subject=share.name, label=label))
    for export in state.nfs.node_exports:
        actions.setdefault(export.volume, Action("share.nfs.tune", subject=export.path, label=label))
    return actions
