"""The plan that replaces a disk, takes it out for a swap, or continues either. No I/O."""

from nasclustergui.cluster.storage.replace_disk.brick_work import brick_work
from nasclustergui.cluster.storage.replace_disk.facts import DiskReplacementFacts
from nasclustergui.cluster.storage.replace_disk.osd_work import osd_work
from nasclustergui.cluster.storage.replace_disk.steps import ReplacementWork
from nasclustergui.cluster.storage.replace_disk.text import identity_text
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.block_devices.model import SurveyedDevice
from nasclustergui.machines.block_devices.text import describe_device


@rebuildable_from_fresh_state
def plan_replace_data_disk(facts: DiskReplacementFacts, new_name: str, cluster: str) -> Plan:
    """Without `new_name`, plan to take the old disk out, unless a new one has its place already.

    Raises InvalidInput.
    """
    disk = facts.disk
    if disk.usage.is_shared:
        text = _("{use} on {node} does not have one disk to itself.").format(use=disk.usage.use, node=disk.node)
        hint = _("Replace a member of a RAID array with the array's tools. Otherwise, use the service's own page.")
        raise InvalidInput(text, hint=hint, field="old")
    new = _require_new_disk(facts, new_name) if new_name else None
    work = osd_work(facts, new) if facts.osd else brick_work(facts, new, cluster)
    names = {"disk": disk.label or disk.usage.use, "node": disk.node}
    title = _("Take disk {disk} of {node} out") if work.is_take_out else _("Replace disk {disk} of {node}")
    if work.is_take_out:
        undo = _("While the old disk is in its slot, it can be put back into service.")
    else:
        undo = _("The old disk is not erased, but the cluster no longer uses its data.")
    return Plan(
        title=title.format(**names),
        cluster=cluster,
        steps=work.steps,
        consequences=tuple(dict.fromkeys((*_disk_consequences(facts, new, work), *work.consequences))),
        undo_text=undo,
        cancel_effect_text=_("If you cancel, any copying goes on. Use “Replace disk…” again to continue."),
        confirmation_name=disk.node,
        locked_resources=work.locked_resources,
        effect=work.effect,
        icon="replace",
    )


def _require_new_disk(facts: DiskReplacementFacts, name: str) -> SurveyedDevice:
    new = facts.survey.require_device(name)
    if new.path == facts.disk.identity.path and new not in facts.candidates:
        raise InvalidInput(_("{disk} is the disk that is to be replaced.").format(disk=new.path), field="new")
    return new


def _disk_consequences(
    facts: DiskReplacementFacts, new: SurveyedDevice | None, work: ReplacementWork
) -> list[Consequence]:
    consequences = []
    if new is not None and new in facts.survey.blank_devices:
        title = _("Blank disks on {node} are formatted").format(node=facts.disk.node)
        consequences.append(Consequence(Severity.WARN, title, describe_device(new)))
    if facts.disk.identity.path or work.is_take_out:
        consequences.append(Consequence(Severity.INFO, _("Note which disk to pull"), identity_text(facts.disk)))
    return consequences
