"""Save and restore Network UPS Tools with the shutdown scripts."""

from dataclasses import replace

from nasclustergui.cluster.power.ups.checks import node_is_protected
from nasclustergui.cluster.power.ups.files import SCRIPT_DIRECTORY
from nasclustergui.cluster.power.ups.steps import driver_steps
from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.machines.service_catalog import NUT
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.backup import BackupService, RestoreSteps, RestoreTarget
from nasclustergui.subsystem.rebuild import RebuildStage

# The packages enable their units even without a configuration, so those cannot tell whether a node uses NUT.
_FACTS = r"""printf '@unit %s\n' nut.target nut-monitor.service nut-server.service
! grep -qs '^\s*\[' /etc/nut/ups.conf || echo @driver
grep -hsE '^\s*(SHUTDOWNCMD|NOTIFYCMD|CMDSCRIPT)' /etc/nut/*.conf |
  grep -oE '/(etc|opt|root|usr/local)/[A-Za-z0-9_./-]+' | sed 's/^/@path /'"""
_TIMEOUT = 120.0


def ups_backup_service() -> BackupService:
    return BackupService(
        key="nut",
        title="Network UPS Tools",
        stage=RebuildStage.MONITORING,
        paths=("/etc/nut", SCRIPT_DIRECTORY),
        packages=("nut-client", "nut-server", "nut-snmp", "nut-xml", "nut-ipmi", "nut-modbus"),
        ports=(NUT,),
        presence_test=r"grep '^\s*MONITOR' /etc/nut/upsmon.conf || grep '^\s*\[' /etc/nut/ups.conf",
        facts_script=_FACTS,
        read_steps=_restore_steps,
    )


def _restore_steps(_cluster: Cluster, target: RestoreTarget, _job: Job) -> RestoreSteps:
    nodes = target.saved.items()
    return RestoreSteps(
        before_start=tuple(step for node, saved in nodes if "driver" in saved.facts for step in driver_steps(node)),
        after_start=tuple(_wait_step(node) for node, saved in nodes if "nut-monitor.service" in saved.active_units),
    )


def _wait_step(node: str) -> Step:
    step = Step(_("Wait for the UPS"), node, Command(("true",), needs_root=False), driver="nodes")
    return step.with_postconditions(replace(node_is_protected(node), timeout=_TIMEOUT))
