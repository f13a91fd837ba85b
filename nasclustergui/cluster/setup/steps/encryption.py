"""TLS for GlusterFS on the new machines, and what stays unencrypted."""

from collections.abc import Iterator

from nasclustergui.cluster.gluster_tls.consequences import unencrypted_consequence
from nasclustergui.cluster.setup.model import SetupFacts, SetupPart
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step, bullet_list
from nasclustergui.subsystems.gluster.tls.node_steps import (
    certificate_steps,
    new_node_steps,
    require_tls_step,
    serves_tls,
)


def reject_late_tls(facts: SetupFacts) -> None:
    """Refuse to turn TLS on in a pool that is in use, since that interrupts its clients."""
    system = facts.pool_member.system
    is_in_use = facts.cluster_exists or system.volumes - system.never_started_volumes
    if facts.description.storage.tls and is_in_use and not system.requires_gluster_tls:
        hint = _("Choose “TLS for GlusterFS…” in the Cluster menu, or run “cluster gluster-tls enable”.")
        raise InvalidInput(_("The setup does not turn on TLS in an existing pool."), field="storage.tls", hint=hint)


def tls_steps(facts: SetupFacts) -> Iterator[Step]:
    if not facts.uses_gluster_tls:
        return
    for machine in facts.machines_needing(SetupPart.BASE):
        if facts.cluster_exists:
            yield from new_node_steps(facts.gluster_tls, machine.name)
            continue
        yield from certificate_steps(facts.gluster_tls, machine.name)
        if not machine.system.requires_gluster_tls:
            step = require_tls_step(machine.name, restarts_glusterd=True)
            yield step.with_postconditions(serves_tls(machine.name)) if machine.is_storage else step


def encryption_consequences(facts: SetupFacts) -> Iterator[Consequence]:
    if facts.cluster_exists:
        return
    if not facts.description.uses_gluster:
        items = (
            _("Ceph, and so all files between the nodes, even those of encrypted shares"),
            _("The disks"),
            _("SMB, unless the share or the client requires encryption"),
            _("CTDB, metrics and collected logs between the nodes"),
        )
        yield Consequence(Severity.INFO, _("What is not encrypted"), bullet_list(items))
        return
    if facts.uses_gluster_tls:
        text = _("Only machines with a certificate from the cluster's CA can mount a volume.")
        yield Consequence(Severity.OK, _("GlusterFS uses TLS"), text)
    yield unencrypted_consequence(has_gluster_tls=facts.uses_gluster_tls)
