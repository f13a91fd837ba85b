"""The facts of freshly installed machines, and of machines that the setup has completed."""

from dataclasses import replace
from ipaddress import IPv4Interface
from typing import Any

from nasclustergui.cluster.setup.checks.model import CheckReport, MachineSurvey
from nasclustergui.cluster.setup.description import (
    ClusterDescription,
    FailoverVolumeDescription,
    MachineDescription,
    ServicesDescription,
)
from nasclustergui.cluster.setup.model import (
    SetupFacts,
    SetupMachineFacts,
    SystemFacts,
    chosen_parts,
    disk_completion_entry,
)
from nasclustergui.cluster.setup.profile import profile_from_description
from nasclustergui.core.profile import NodeRole
from nasclustergui.machines.block_devices.model import DiskFinding, DiskFindingKind, DiskSurvey, SurveyedDevice
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.machines.packages import PackageFacts, PackageManager
from nasclustergui.subsystems.balancer.model import BalancerState, HaproxyNode
from nasclustergui.subsystems.ceph.setup.model import CephSetupFacts, CephSetupNode
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.etcd.bootstrap.model import BootstrapFacts, EtcdNodeFacts, EtcdNodeSpec
from nasclustergui.subsystems.logs.collect.model import LogCollectionState, NodeLogSetup
from nasclustergui.subsystems.monitoring.model import MonitoringNode, MonitoringState
from nasclustergui.subsystems.share.holders.facts import HolderFacts
from nasclustergui.subsystems.share.setup.model import SmbNodeFacts, SmbSetupFacts

ALL_SERVICES = ServicesDescription("data", "10.0.0.100/24", swarm=True, prometheus=True, logs=True)
ONLY_VOLUME = ServicesDescription("data")
OFFICE = ServicesDescription(
    "data", prometheus=True, smb_addresses=("10.0.0.201",), share="files", notifications=True, disk_monitoring=True
)
FAILOVER_VOLUME = FailoverVolumeDescription("fast", "10.0.0.210")
BLANK_DISK = SurveyedDevice("/dev/sdb", 1 << 40, serial="S1", findings=(DiskFinding(DiskFindingKind.ZEROS),))


def fresh_facts(services: ServicesDescription = ONLY_VOLUME) -> SetupFacts:
    """Return the managers nas1 to nas3, the worker nas4 and the edge node nas5."""
    roles = (*[NodeRole.MANAGER] * 3, NodeRole.WORKER, NodeRole.EDGE)
    nodes = tuple(
        MachineDescription(f"nas{n}", f"10.0.0.{n}", role, disks=() if role is NodeRole.EDGE else ("/dev/sdb",))
        for n, role in enumerate(roles, 1)
    )
    description = ClusterDescription("office", nodes, services=services)
    etcd_nodes = tuple(EtcdNodeFacts(EtcdNodeSpec(node.name, node.host, node.role)) for node in nodes)
    balancer = BalancerState(
        hosts=tuple(HaproxyNode(node.name) for node in description.managers),
        keepalived_configs={node.name: b"" for node in description.managers},
        interface_addresses={node.name: {"eth0": (f"{node.host}/24",)} for node in description.managers},
    )
    monitoring = MonitoringState(nodes=tuple(MonitoringNode(node.name, host=node.host) for node in nodes))
    logs = LogCollectionState(tuple(NodeLogSetup(node.name, (node.host,)) for node in nodes))
    return SetupFacts(
        description,
        CheckReport(machines={node.name: MachineSurvey(node.name, node.host) for node in nodes}),
        machines=tuple(_fresh_machine(node, description) for node in nodes),
        etcd=BootstrapFacts(description.ssh_only_profile, etcd_nodes),
        balancer=balancer if services.virtual_ip else None,
        docker=DockerState() if services.swarm else None,
        monitoring=monitoring if services.prometheus else None,
        logs=logs if services.logs else None,
        smb=_fresh_smb(description) if services.smb_addresses else None,
    )


def failover_facts(volume: FailoverVolumeDescription = FAILOVER_VOLUME) -> SetupFacts:
    """Return the machines of `fresh_facts`, described with a failover volume."""
    facts = fresh_facts(ServicesDescription())
    description = replace(facts.description, failover_volume=volume)
    ceph_nodes = (
        CephSetupNode(node.name, node.host, hostname="debian", boot_id=node.name)
        for node in description.storage_machines
    )
    return replace(
        facts,
        description=description,
        machines=tuple(_fresh_machine(node, description) for node in description.machines),
        ceph=CephSetupFacts(tuple(ceph_nodes)),
        smb=_fresh_smb(description),
    )


def _fresh_smb(description: ClusterDescription) -> SmbSetupFacts:
    smb_nodes = {
        node.name: SmbNodeFacts(
            node.name,
            node.host,
            interfaces={IPv4Interface(f"{node.host}/24"): "eth0"},
            packages=PackageFacts(PackageManager.APT, {}),
            vfs_packages=("samba-vfs-glusterfs",),
            holder=HolderFacts("debian-13"),
        )
        for node in description.machines
    }
    return SmbSetupFacts(description.ssh_only_profile, smb_nodes)


def _fresh_machine(node: MachineDescription, description: ClusterDescription) -> SetupMachineFacts:
    return SetupMachineFacts(
        description=node,
        chosen_parts=chosen_parts(description, node.role),
        address=node.host,
        storage_address=node.host,
        system=SystemFacts(hostnames=frozenset({"debian"})),
        packages=PackageFacts(PackageManager.APT, {}),
        firewall=FirewallFacts(),
        disk_survey=DiskSurvey(node.name, (BLANK_DISK,)),
    )


def completed_facts(*, but: str = "") -> SetupFacts:
    """Return machines with a completion record, from which the administrator has since removed everything else."""
    facts = fresh_facts()
    machines = []
    for machine in facts.machines:
        system = replace(
            machine.system, completed_entries=frozenset({*machine.chosen_parts, disk_completion_entry("/dev/sdb")})
        )
        machines.append(machine if machine.name == but else replace(machine, system=system))
    return SetupFacts(
        facts.description, CheckReport(), tuple(machines), profile_from_description(facts.description, None)
    )


def with_thin_support(facts: SetupFacts, **first_disk: Any) -> SetupFacts:
    """Give all kernels thin LVM, and change the disk of the first machine."""
    machines = []
    for machine in facts.machines:
        disk = BLANK_DISK if machines else replace(BLANK_DISK, **first_disk)
        machines.append(replace(machine, disk_survey=DiskSurvey(machine.name, (disk,), supports_thin=True)))
    return replace(facts, machines=tuple(machines))
