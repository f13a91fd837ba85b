"""What the setup of clustered SMB means for clients, and for the Samba servers that are there already."""

from collections import Counter
from collections.abc import Iterator, Sequence

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystems.share.setup.model import SmbClusterSpec, SmbNodeFacts, SmbSetupFacts
from nasclustergui.subsystems.share.volume_options import volume_options_consequence


def setup_consequences(
    facts: SmbSetupFacts, spec: SmbClusterSpec, joining: Sequence[SmbNodeFacts]
) -> Iterator[Consequence]:
    if running := [node.name for node in joining if "smbd" in node.active_units]:
        title = _("Samba restarts on {nodes}").format(nodes=summarize_names(running))
        text = _(
            "SMB clients are disconnected for about a minute. "
            "The server is then named {name} in the workgroup {workgroup}."
        )
        yield Consequence(Severity.WARN, title, text.format(name=spec.name, workgroup=spec.workgroup))
    if shares := [f"{node.name}: {', '.join(node.samba.shares)}" for node in joining if node.samba.shares]:
        text = _("{shares}. Their files do not fail over, so use the node's own address for them.")
        yield Consequence(Severity.INFO, _("Existing shares are kept"), text.format(shares="; ".join(shares)))
    yield from _user_consequences(facts, joining)
    if facts.ctdb_members:
        title = _("Floating addresses may move to {nodes}").format(nodes=summarize_names(node.name for node in joining))
        yield Consequence(Severity.INFO, title, _("Their clients reconnect."))
        return
    if spec.has_lock_in_ceph:
        text = _("It holds CTDB's cluster lock, without which Samba does not start.")
        yield Consequence(Severity.INFO, _("All shares depend on Ceph"), text)
        return
    if len(joining) < 2 or not facts.volumes[spec.volume].tolerates_failure:
        text = _("Fail-over needs two or more nodes, and a replica 3, arbiter or dispersed volume.")
        yield Consequence(Severity.WARN, _("The failure of one node can stop all shares"), text)
    title = _("All shares depend on volume {volume}").format(volume=spec.volume)
    yield Consequence(
        Severity.INFO, title, _("The volume holds CTDB's cluster lock, without which Samba does not start.")
    )
    yield volume_options_consequence(spec.volume)


def _user_consequences(facts: SmbSetupFacts, joining: Sequence[SmbNodeFacts]) -> Iterator[Consequence]:
    users = sorted({user for node in joining for user in node.samba.users})
    if not users:
        return
    text = _("{users}. They keep their passwords but get new SIDs, so check any Windows ACLs and group mappings.")
    yield Consequence(Severity.INFO, _("Existing Samba users are kept"), text.format(users=", ".join(users)))
    databases = (*facts.ctdb_members[:1], *joining)
    counts = Counter(user for node in databases for user in node.samba.users)
    if repeated := [user for user in users if counts[user] > 1]:
        title = _("Only one password remains for {users}").format(users=summarize_names(repeated))
        text = _("The password is taken from the first of these nodes that has the user: {nodes}.")
        yield Consequence(Severity.WARN, title, text.format(nodes=", ".join(node.name for node in databases)))
    if uneven := [user for user in users if len({node.user_id(user) for node in databases}) > 1]:
        title = _("These users do not have the same UID on all nodes: {users}").format(users=summarize_names(uneven))
        yield Consequence(
            Severity.WARN, title, _("Align the UIDs before these users connect to the floating addresses.")
        )
