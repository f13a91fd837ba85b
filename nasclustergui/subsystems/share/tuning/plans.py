"""Plan the tuning of a share. The change is a plan of its own between two benchmarks, so that it can be undone."""

from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.profile import Profile
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.subsystem.volume_options import VolumeOptions
from nasclustergui.subsystems.share.benchmark.plans import plan_benchmark_share
from nasclustergui.subsystems.share.benchmark.target import benchmark_target, share_volume
from nasclustergui.subsystems.share.config import workloads as profiles
from nasclustergui.subsystems.share.config.workloads import WorkloadProfile
from nasclustergui.subsystems.share.guards import require_admin_node, require_registry_share
from nasclustergui.subsystems.share.model.benchmark import BenchmarkPhase, ShareBenchmarkSettings
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.samba.steps import share_parameter_step
from nasclustergui.subsystems.share.smb.unsafe_parameters import ParameterCorrection, parameter_corrections
from nasclustergui.subsystems.share.storage.lookup import storage_named
from nasclustergui.subsystems.share.volume_options import SPEED_OPTIONS, cache_corrections


@dataclass(frozen=True)
class TuningSpec:
    """`name` is an SMB share or an NFS export. Without `benchmark`, nothing is measured."""

    name: str
    workload: WorkloadProfile
    benchmark: ShareBenchmarkSettings | None = field(default_factory=ShareBenchmarkSettings)


def tunable_volume(state: ShareState, name: str) -> str:
    """Return the volume of a share or export. Raises InvalidInput if it has no options, or NotFound."""
    volume = share_volume(state, name)
    if reason := storage_named(state, volume).share_volume.missing_feature_reason(VolumeFeature.TUNING):
        raise InvalidInput(reason, hint=_("“share benchmark” measures it."))
    return volume


@rebuildable_from_fresh_state
def plan_tune_share(state: ShareState, spec: TuningSpec, options: VolumeOptions, profile: Profile) -> Plan:
    """`options` are those of the share's volume. Raises AlreadyInEffect, InvalidInput or NotFound."""
    tunable_volume(state, spec.name)
    if spec.benchmark is None:
        return _plan_change(state, spec, options, profile)
    # Both measurements must run on the same node.
    settings = replace(spec.benchmark, node=benchmark_target(state, spec.name, spec.benchmark.node).node)
    change = _plan_change(state, replace(spec, benchmark=settings), options, profile)
    before = plan_benchmark_share(state, spec.name, settings, profile, BenchmarkPhase.BEFORE)
    return replace(
        before,
        title=_("Measure and tune share {name}").format(name=spec.name),
        consequences=sort_by_severity((*change.consequences, *before.consequences)),
        undo_text=change.undo_text,
        cancel_effect_text=_("If you cancel, the test files are removed. Once all settings are changed, they stay."),
        icon=change.icon,
        follow_up_recipe=change.rebuild_recipe,
    )


@rebuildable_from_fresh_state
def _plan_change(state: ShareState, spec: TuningSpec, options: VolumeOptions, profile: Profile) -> Plan:
    volume = share_volume(state, spec.name)
    values = {**cache_corrections(state, volume), **SPEED_OPTIONS, **profiles.volume_options(spec.workload)}
    volume_change = options.change_plan(values)
    share_steps = tuple(_share_steps(state, spec))
    if volume_change is None and not share_steps:
        raise AlreadyInEffect(_("The share already has these settings."))
    consequences = list(_share_consequences(state, spec)) if share_steps else []
    if volume_change:
        title = _("The options of volume {volume} change for all of its clients").format(volume=volume)
        consequences += (Consequence(Severity.INFO, title), *volume_change.consequences)
    after = spec.benchmark and plan_benchmark_share(state, spec.name, spec.benchmark, profile, BenchmarkPhase.AFTER)
    title = _("Tune share {name}: {workload}").format(name=spec.name, workload=profiles.profile_title(spec.workload))
    return Plan(
        title=title,
        cluster=profile.name,
        steps=(*(volume_change.steps if volume_change else ()), *share_steps),
        consequences=sort_by_severity(consequences),
        undo_text=_("Undo “{title}” in the audit log.").format(title=title),
        confirmation_name=spec.name,
        locked_resources=("share/smb", f"gluster/{volume}/settings"),
        icon="sliders-horizontal",
        rollback_on_failure=True,
        follow_up_recipe=after.rebuild_recipe if after else None,
    )


def _share_steps(state: ShareState, spec: TuningSpec) -> Iterator[Step]:
    if state.find_share(spec.name) is None:
        return
    share = require_registry_share(state, spec.name)
    node = require_admin_node(state).name
    corrections = {correction.name: correction.value for correction in _corrections(state, spec)}
    for name, value in {**profiles.share_parameters(spec.workload), **corrections}.items():
        if value != share.parameters.get(name):
            yield share_parameter_step(node, share, name, value)


def _corrections(state: ShareState, spec: TuningSpec) -> list[ParameterCorrection]:
    corrections = parameter_corrections(state, state.require_share(spec.name))
    return [correction for correction in corrections if not correction.lacks_module]


def _share_consequences(state: ShareState, spec: TuningSpec) -> Iterator[Consequence]:
    if any(correction.changes_file_ids for correction in _corrections(state, spec)):
        title = _("Clients that are connected now do not share their locks with new ones")
        yield Consequence(Severity.WARN, title, _("Have all clients of the share reconnect afterwards."))
    yield Consequence(Severity.INFO, _("SMB clients get the new settings when they reconnect"))
    if profiles.share_parameters(spec.workload)[profiles.EA_SUPPORT] == "no":
        text = _(
            "Stored ones are kept. Few programs use them, but copying a file that has some can fail. "
            "Permissions, DOS attributes and macOS metadata are not affected."
        )
        yield Consequence(Severity.WARN, _("SMB clients can no longer use extended attributes"), text)
