"""Replace a node's address or name in the settings of the log collection."""

from nasclustergui.core.job import Job
from nasclustergui.machines.references import ServiceFiles
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.addresses import AddressChange, ChangeSteps, NameChange

_SERVICES = (
    ServiceFiles(("/etc/nascluster/logs.conf",), ("nascluster-logs",)),
    ServiceFiles(("/etc/nascluster/loki.*", "/etc/systemd/system/nascluster-loki.service"), ("nascluster-loki",)),
    ServiceFiles(("/etc/nascluster/config.alloy",), ("nascluster-alloy",)),
    ServiceFiles(("/etc/nascluster/promtail.yml",), ("nascluster-promtail",)),
)


def read_address_steps(cluster: Cluster, change: AddressChange, job: Job) -> ChangeSteps:
    return ChangeSteps(services=_SERVICES)


def read_rename_steps(cluster: Cluster, change: NameChange, job: Job) -> ChangeSteps:
    substitutions = (
        change.substitution("<14>1 - ", " "),  # rsyslog's sender
        change.substitution('(?:node|host)(?:"?:| =) "', '"'),  # The labels in Loki, and its own node
        change.substitution('"', r'": \['),  # Loki's senders
    )
    return ChangeSteps(services=_SERVICES, name_substitution="; ".join(substitutions))
