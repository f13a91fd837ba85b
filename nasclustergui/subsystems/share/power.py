"""How SMB and NFS stop when a node or the whole cluster is shut down, and when they count as started."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import load_script
from nasclustergui.machines.shutdown_hooks import shutdown_hook_step
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystem.power import PowerStage, PowerTask
from nasclustergui.subsystems.share.checks import CtdbHasStarted
from nasclustergui.subsystems.share.model.failover import agent_unit
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.nfs.config import GRACE_SECONDS

_UNITS = tuple(f"{name}.service" for name in ("ctdb", "nfs-ganesha", "nfs-server", "smbd", "smb"))
_SUPPORTING_UNITS = ("winbind.service", "dbus.service")  # For logins, and for CTDB's calls to NFS-Ganesha


def node_shutdown_steps(state: ShareState, node: str) -> LifecycleSteps:
    """Hand over CTDB's duties while the node still serves its clients."""
    if state.ctdb is None or state.ctdb.member(node) is None or len(state.ctdb.members) == 1:
        return LifecycleSteps()
    step = shutdown_hook_step(
        _("Make {node} hand over its duties in CTDB when it shuts down").format(node=node),
        node,
        unit="nascluster-hand-over-ctdb.service",
        script=load_script("share", "hand_over.sh"),
        runs_before=(*_UNITS, *_SUPPORTING_UNITS),
    )
    return LifecycleSteps((step,), (pause_consequence(state),))


def pause_consequence(state: ShareState) -> Consequence:
    title = _("SMB shares pause briefly when a node leaves CTDB, and again when it returns")
    if not state.public_addresses:
        return Consequence(Severity.INFO, title)
    text = _(
        "When a floating address moves, its SMB clients lose their locks and must reopen their files. "
        "A copy in progress may fail. Addresses move again as soon as CTDB has restarted on the node, "
        "even if it was disabled before."
    )
    if state.nfs.node_exports:
        nfs_text = _("NFS 4 clients of all nodes then cannot open or lock files for about {seconds} seconds.")
        text = join_sentences(text, nfs_text.format(seconds=GRACE_SECONDS))
    return Consequence(Severity.INFO, title, text)


def power_tasks(profile: Profile) -> Iterator[PowerTask]:
    yield PowerTask(
        "shares",
        PowerStage.CLIENT_ACCESS,
        "SMB/NFS",
        units=(*_UNITS, agent_unit("*")),  # An agent ends once it has unmounted its volume.
        processes=("ctdbd", "ganesha.nfsd"),
    )


def start_postconditions(profile: Profile, without: tuple[str, ...]) -> Iterator[Postcondition]:
    for node in profile.share.nodes:
        if node not in without:
            description = _("CTDB is healthy on {node}, if it is in use").format(node=node)
            yield CtdbHasStarted(node).as_postcondition(description, driver=DRIVER)
