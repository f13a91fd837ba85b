"""Create and remove the directory and the ordinary key with which round trips write to each file system."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.ceph.cephfs.client_plans import plan_create_key
from nasclustergui.subsystems.ceph.cephfs.directory_plans import plan_create_directory, plan_delete_directory
from nasclustergui.subsystems.ceph.cephfs.model import PROBE_DIRECTORY, CephFsDirectory, DirectoryQuota, probe_entity
from nasclustergui.subsystems.ceph.cephfs.validation import require_directories, require_keys
from nasclustergui.subsystems.ceph.key_steps import delete_key_step
from nasclustergui.subsystems.ceph.model import CephState


def setup_steps(state: CephState, *, enable: bool) -> LifecycleSteps:
    steps = [] if enable else list(_key_removal_steps(state))
    consequences = []
    for name in (file_system.name for file_system in state.file_systems):
        try:
            require_keys(state)
            steps += _creation_steps(state, name) if enable else _directory_removal_steps(state, name)
        except InvalidInput as error:
            if enable:
                title = _("The round trips of CephFS {name} get no ordinary key")
            else:
                title = _("Not all that the round trips of CephFS {name} used is removed")
            consequences.append(Consequence(Severity.WARN, title.format(name=name), error.message_with_hint))
    return LifecycleSteps(tuple(steps), tuple(consequences))


def _with_empty_directory(state: CephState, name: str) -> CephState:
    """Return the state with the directory listed. The deletion itself removes a file that a round trip has left."""
    directory = CephFsDirectory(name, PROBE_DIRECTORY, is_empty=True)
    contents = replace(require_directories(state, name), directories=(directory,))
    return replace(state, cephfs=replace(state.cephfs, contents=(contents,)))


def _creation_steps(state: CephState, name: str) -> list[Step]:
    location = f"{name}:{PROBE_DIRECTORY}"
    steps: list[Step] = []
    if require_directories(state, name).directory(PROBE_DIRECTORY) is None:
        steps += plan_create_directory(state, location, DirectoryQuota(), cluster="").steps
    if state.cephfs.key(probe_entity(name)) is None:
        steps += plan_create_key(_with_empty_directory(state, name), probe_entity(name), location, cluster="").steps
    return steps


def _key_removal_steps(state: CephState) -> Iterator[Step]:
    """A key outlasts its file system, so the keys themselves tell which ones there are."""
    for key in state.cephfs.keys:
        if any(key.entity == probe_entity(access.file_system) for access in key.access):
            yield delete_key_step(state, key.entity)


def _directory_removal_steps(state: CephState, name: str) -> list[Step]:
    if require_directories(state, name).directory(PROBE_DIRECTORY) is None:
        return []
    plan = plan_delete_directory(_with_empty_directory(state, name), f"{name}:{PROBE_DIRECTORY}", cluster="")
    return [replace(step, risk=Risk.SAFE) for step in plan.steps]
