"""Read the nodes' authorised keys, and what this workstation has missed of the node list. Runs in worker threads."""

from collections.abc import Sequence
from functools import partial

from nasclustergui.cluster.administrators.keys import KeyFacts, admit_administrators
from nasclustergui.cluster.administrators.model import KeyAdmission
from nasclustergui.cluster.credentials.authorized_keys import read_logins
from nasclustergui.cluster.credentials.model import NodeLogins
from nasclustergui.cluster.credentials.workstation import Replacement
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.local.credentials import Credentials
from nasclustergui.remote.ssh.host_keys import fingerprint
from nasclustergui.session.node_list.changes import NodeChange, find_changes
from nasclustergui.session.node_list.model import agreed_list
from nasclustergui.session.node_list.read import read_copies
from nasclustergui.session.session import Session


def read_key_facts(session: Session, names: Sequence[str], job: Job) -> KeyFacts:
    from nasclustergui.remote.ssh.key_probe import offered_keys  # Imports paramiko.

    nodes = session.nodes
    results = gather_outcomes({name: partial(read_logins, nodes, name) for name in names}, job)
    logins = {name: result for name, result in results.items() if isinstance(result, NodeLogins)}
    hops = {name: nodes.route(name).target for name in logins}
    credentials = session.credentials or Credentials()
    revoked = {key for node in logins.values() for key in node.revoked}
    if replacement := Replacement.find(session.profile):
        revoked.update(replacement.record.revoked)
    return KeyFacts(
        logins=logins,
        users={name: hop.user for name, hop in hops.items()},
        own_keys=frozenset(fingerprint(key) for hop in hops.values() for key in offered_keys(hop, credentials)),
        revoked=frozenset(revoked),
        errors={name: str(result) for name, result in results.items() if isinstance(result, NasError)},
    )


def read_key_admission(session: Session, new_nodes: Sequence[str], job: Job) -> KeyAdmission:
    """Return what the new nodes lack of the other administrators' SSH keys."""
    if session.playback is not None:
        return KeyAdmission()
    return admit_administrators(read_key_facts(session, list(session.nodes), job), new_nodes)


def read_node_changes(session: Session, names: Sequence[str], job: Job) -> tuple[NodeChange, ...]:
    """Compare the stored profile with the list that these nodes agree on. Raises NasError if none can be read."""
    copies = read_copies(session.nodes, names, job)
    if not copies:
        hint = _("At least one node must be reachable, have a trusted host key, and accept your login.")
        raise NasError(_("The node list cannot be read on any node."), hint=hint)
    node_list = agreed_list([copy.node_list for copy in copies.values()])
    return find_changes(session.nodes, session.read_stored_profile(), node_list)
