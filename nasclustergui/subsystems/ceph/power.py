"""How Ceph stops when the whole cluster is shut down."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import load_compact_script
from nasclustergui.subsystem.power import PowerStage, PowerTask
from nasclustergui.subsystems.ceph import commands


def power_tasks(profile: Profile) -> Iterator[PowerTask]:
    """The flags "pause", "nodown" and "norecover" are not set, since they would block clients after the next boot."""
    if profile.ceph.nodes:
        yield PowerTask(
            "ceph-flags",
            PowerStage.AUTOMATION,
            "Ceph",
            script=load_compact_script("ceph", "power_flags.sh"),
            arguments=commands.ceph(profile.ceph).argv,
            nodes=profile.ceph.nodes,
            stop_title=_("Set Ceph's flags"),
            start_title=_("Unset the Ceph flags that the shutdown has set"),
        )
    # The units that cephadm creates have the second form.
    yield PowerTask("ceph-rgw", PowerStage.CLIENT_ACCESS, "radosgw", units=("ceph-radosgw@*", "ceph-*@rgw.*"))
    yield PowerTask(
        "ceph-mounts",
        PowerStage.MOUNTS,
        "CephFS/RBD",
        units=("rbdmap.service",),
        script=load_compact_script("ceph", "power_mounts.sh").with_prelude(load_compact_script("power", "mounts.sh")),
        stop_title=_("Unmount CephFS and the RBD images"),
        start_title=_("Mount CephFS and the RBD images"),
    )
    yield PowerTask("ceph-mds", PowerStage.METADATA, "ceph-mds", units=("ceph-mds@*", "ceph-*@mds.*"))
    yield PowerTask(
        "ceph-osd",
        PowerStage.STORAGE,
        "ceph-osd",
        units=("ceph-osd@*", "ceph-*@osd.*"),
        script=load_compact_script("ceph", "power_osds.sh"),
    )
    yield PowerTask(
        "ceph-mon",
        PowerStage.COORDINATION,
        "ceph-mgr/ceph-mon",
        units=("ceph-mgr@*", "ceph-*@mgr.*", "ceph-mon@*", "ceph-*@mon.*"),
    )
