"""Configuration drift: scaling engines that differ from the version shipped with the application."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.drift import Drift
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.scaling.commands import shipped_version
from nasclustergui.subsystems.scaling.model import ScalingState
from nasclustergui.subsystems.scaling.plans import plan_install_engine


def drifts(state: ScalingState, _manager: object, _cluster: Cluster, _job: Job) -> Iterator[Drift]:
    """Yield a drift for each outdated or modified engine. An engine from a newer release is not a drift."""
    reason = _("This scaling engine may make different decisions from those described on the Scaling tab.")
    version_text = _("version {number}")
    for engine in state.engines:
        if engine.installed_version and engine.needs_update:
            desired, installed = (version_text.format(number=n) for n in (shipped_version(), engine.installed_version))
            installed = installed if installed != desired else _("modified manually")
            if engine.store is not state.store:
                installed = _("Still uses {store}").format(store=engine.store.label)
            running = "" if engine.running else _("Stopped")
            enforce = partial(plan_install_engine, state, (engine.node,))
            key = f"scaling/engine/{engine.node}"
            title = _("Scaling engine")
            yield Drift(
                key=key,
                setting=title,
                node=engine.node,
                desired_value=desired,
                file_value=installed,
                running_value=running,
                explanation=reason,
                severity=Severity.INFO,
                enforce_plan_factory=enforce,
            )
