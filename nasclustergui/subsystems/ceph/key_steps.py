"""The step that deletes a key of a client or a daemon."""

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step
from nasclustergui.subsystems.ceph.cephfs.checks import KeyAbsent
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.steps import ceph_step


def delete_key_step(state: CephState, entity: str, *, risk: Risk = Risk.SAFE) -> Step:
    step = ceph_step(state, _("Delete the key {name}").format(name=entity), ("auth", "rm", entity), risk=risk)
    is_gone = KeyAbsent(entity).as_postcondition(_("{name} no longer exists").format(name=entity))
    return step.with_postconditions(is_gone)
