"""Ceph's part in a change of address. Its own nodes are refused, so only the port filter knows the old one."""

from nasclustergui.core.job import Job
from nasclustergui.machines.references import ServiceFiles
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.addresses import AddressChange, ChangeStage, ChangeSteps
from nasclustergui.subsystems.ceph.safeguards.rules import RULES_FILE, UNIT


def read_address_steps(_cluster: Cluster, _change: AddressChange, _job: Job) -> ChangeSteps:
    return ChangeSteps(ChangeStage.STORAGE, services=[ServiceFiles((RULES_FILE,), (UNIT.removesuffix(".service"),))])
