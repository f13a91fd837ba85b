"""What turning TLS on or off means for clients, and what it leaves unencrypted."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import AccessEffect, Consequence, bullet_list
from nasclustergui.subsystems.gluster.client_access import mount_access_consequences
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.tls.model import SECURE_ACCESS_FILE, TLS_OPTIONS, is_encrypted


def unencrypted_consequence(*, has_gluster_tls: bool) -> Consequence:
    items = [
        _("The disks"),
        _("NFS, and SMB unless the share or the client requires encryption"),
        _("CTDB, metrics and collected logs between the nodes"),
    ]
    if not has_gluster_tls:
        items.insert(0, _("GlusterFS, and so all files between the nodes, even those of encrypted shares"))
    return Consequence(Severity.INFO, _("What is not encrypted"), bullet_list(items))


def enabling_consequences(pool: GlusterState) -> Iterator[Consequence]:
    text = _(
        "Unmount the volumes there first. Each needs a certificate (“certificates add-gluster-client”) to mount again. "
        "SMB and NFS clients need none."
    )
    title = _("GlusterFS clients outside the cluster are cut off")
    yield Consequence(Severity.WARN, title, text, access_effect=AccessEffect.DISCONNECTS)
    if names := [volume.name for volume in pool.volumes if volume.snapshot_count and not is_encrypted(volume.options)]:
        title = _("The existing snapshots of {volumes} do not use TLS").format(volumes=summarize_names(names))
        yield Consequence(Severity.WARN, title, _("After restoring or cloning one, turn on TLS again."))
    yield Consequence(Severity.INFO, _("Reading and writing take more processor time"))
    yield unencrypted_consequence(has_gluster_tls=True)


def disabling_consequences(pool: GlusterState) -> Iterator[Consequence]:
    text = _("Unmount the volumes there first, and delete {file} before mounting again.")
    title = _("GlusterFS clients outside the cluster are cut off")
    yield Consequence(Severity.WARN, title, text.format(file=SECURE_ACCESS_FILE))
    for volume in pool.volumes:
        plain = replace(volume, options={**volume.options, **dict.fromkeys(TLS_OPTIONS, "off")})
        yield from mount_access_consequences(volume, plain)
    yield replace(unencrypted_consequence(has_gluster_tls=False), severity=Severity.WARN)
