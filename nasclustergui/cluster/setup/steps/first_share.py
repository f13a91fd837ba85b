"""Steps that create the first share, with a recycle bin and, where the volume has snapshots, previous versions."""

from dataclasses import replace

from nasclustergui.cluster.setup.model import SetupFacts
from nasclustergui.cluster.setup.steps.disks import all_disks_are_thin, thin_lvm_obstacle
from nasclustergui.cluster.setup.steps.snapshots import schedules_snapshots
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.share.model.share_spec import SUGGESTED_RECYCLE_DAYS, SharePurpose
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.setup.model import SmbSetupFacts
from nasclustergui.subsystems.share.setup.prediction import state_after_setup
from nasclustergui.subsystems.share.smb.plans import plan_create_share
from nasclustergui.subsystems.share.smb.presets import preset_spec


def first_share_steps(facts: SetupFacts) -> LifecycleSteps:
    """Plan for the CTDB cluster that the earlier steps will produce, or that an interrupted run has left."""
    services = facts.description.services
    if facts.smb is None or not facts.needs_first_share:
        return LifecycleSteps()
    if facts.smb.share_state and facts.smb.share_state.find_share(services.share):
        return LifecycleSteps()
    state = replace(_share_state(facts, facts.smb), uses_round_trips=facts.uses_round_trips)
    obstacle = _previous_versions_obstacle(facts)
    spec = replace(
        preset_spec(state, SharePurpose.TEAM, name=services.share, volume=services.volume),
        audit=services.log_changes,
        recycle_bin=True,
        recycle_days=SUGGESTED_RECYCLE_DAYS,
        previous_versions=not obstacle,
    )
    plan = plan_create_share(state, spec, facts.description.name)
    title = _("Share {name} has no previous versions").format(name=spec.name)
    notes = [Consequence(Severity.WARN, title, obstacle)] if obstacle else []
    return LifecycleSteps(plan.steps, (*notes, *plan.consequences))


def _share_state(facts: SetupFacts, smb: SmbSetupFacts) -> ShareState:
    nodes = [smb.nodes[machine.name] for machine in facts.storage_machines]
    if smb.share_state and all(node.is_ctdb_member for node in nodes):
        return smb.share_state
    return state_after_setup(nodes, facts.description.services.volume)


def _previous_versions_obstacle(facts: SetupFacts) -> str:
    if schedules_snapshots(facts) and not facts.cluster_exists:
        return ""
    if all_disks_are_thin(facts):
        return _("Schedule snapshots of the volume, then turn them on in the share's settings.")
    return join_sentences(_("They need snapshots, and those need thin LVM."), thin_lvm_obstacle(facts))
