"""Recommend a remedy for a diagnosed brick and build its plan. Shared by the window and the command line."""

from enum import StrEnum

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickDiagnosis, BrickFault, BrickStorageState
from nasclustergui.subsystems.gluster.disk_replacement.plans import (
    plan_heal_and_verify,
    plan_replace,
    plan_reset,
    plan_restart_brick,
    plan_unmount,
)
from nasclustergui.subsystems.gluster.disk_replacement.read import VolumeDiagnosis
from nasclustergui.subsystems.gluster.disk_replacement.validation import AcceptedRisks
from nasclustergui.subsystems.gluster.layout import BrickSpec

BrickDestination = tuple[BrickSpec, BrickStorageState]  # a new brick and the current state of its path


class BrickRemedy(StrEnum):
    """What to do about a brick. The values appear in JSON output and must not change."""

    RESTART = "take back"  # restart the brick with its existing data
    RESET_BRICK = "same place"  # reset-brick
    REPLACE_BRICK = "elsewhere"  # replace-brick
    HEAL_AND_VERIFY = "finish"
    UNMOUNT = "unmount"
    NOTHING = "nothing"


def recommend_remedy(findings: VolumeDiagnosis, diagnosis: BrickDiagnosis) -> BrickRemedy:
    if diagnosis.fault is BrickFault.PROCESS_DOWN or (diagnosis.fault is BrickFault.FULL and diagnosis.online is False):
        return BrickRemedy.RESTART
    if diagnosis.fault in (BrickFault.NONE, BrickFault.FULL):
        return BrickRemedy.HEAL_AND_VERIFY if findings.volume.heal_pending else BrickRemedy.NOTHING
    return BrickRemedy.REPLACE_BRICK if diagnosis.reset_blocking_reason else BrickRemedy.RESET_BRICK


def remedy_label(remedy: BrickRemedy) -> str:
    return {
        BrickRemedy.RESTART: _("Restart the brick with its existing data"),
        BrickRemedy.RESET_BRICK: _("Use a new disk at the same path"),
        BrickRemedy.REPLACE_BRICK: _("Use a disk at another location"),
        BrickRemedy.HEAL_AND_VERIFY: _("Run a full heal and verify"),
        BrickRemedy.UNMOUNT: _("Unmount the disk to swap it"),
        BrickRemedy.NOTHING: _("Nothing to do"),
    }[remedy]


def plan_remedy(
    findings: VolumeDiagnosis,
    diagnosis: BrickDiagnosis,
    remedy: BrickRemedy,
    cluster: str,
    *,
    destination: BrickDestination | None = None,
    accepted_risks: AcceptedRisks | None = None,
    replaces_disk: bool = False,
) -> Plan:
    """Build the plan for a remedy.

    Raises InvalidInput if it is impossible or unsafe. ELSEWHERE requires `destination`.
    """
    only_copy = findings.only_good_copy_by_brick.get(diagnosis.brick)
    match remedy:
        case BrickRemedy.RESTART:
            return plan_restart_brick(diagnosis, findings.pool_state, cluster)
        case BrickRemedy.RESET_BRICK:
            return plan_reset(
                diagnosis,
                findings.pool_state,
                cluster,
                only_good_copy=only_copy,
                accepted_risks=accepted_risks,
                replaces_disk=replaces_disk,
            )
        case BrickRemedy.REPLACE_BRICK if destination is not None:
            target, storage = destination
            return plan_replace(
                diagnosis,
                target,
                storage,
                findings.pool_state,
                cluster,
                only_good_copy=only_copy,
                accepted_risks=accepted_risks,
                replaces_disk=replaces_disk,
            )
        case BrickRemedy.UNMOUNT:
            return plan_unmount(
                diagnosis, findings.pool_state, cluster, only_good_copy=only_copy, accepted_risks=accepted_risks
            )
        case BrickRemedy.HEAL_AND_VERIFY:
            return plan_heal_and_verify(findings.volume, diagnosis.brick, findings.pool_state, cluster)
    raise InvalidInput(_("{brick} needs no action.").format(brick=diagnosis.brick), hint=diagnosis.advice)
