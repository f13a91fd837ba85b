"""The services that can be added. Each needs a `ServiceInstaller` and an entry in INSTALLERS."""

from nasclustergui.cluster.add_service.ceph import CephInstaller
from nasclustergui.cluster.add_service.etcd import EtcdInstaller
from nasclustergui.cluster.add_service.installer import ServiceInstaller, start_steps
from nasclustergui.cluster.add_service.k3s import K3sInstaller
from nasclustergui.cluster.add_service.model import ServiceFacts
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.profile import Profile
from nasclustergui.machines.service_catalog import DOCKER, HAPROXY, KEEPALIVED
from nasclustergui.session.profile_driver import profile_step
from nasclustergui.subsystem import LifecycleSteps


class HaproxyInstaller(ServiceInstaller):
    service = HAPROXY
    subsystem = "balancer"
    summary = N_("Distributes client connections across the nodes. You can then create load balancers.")

    def default_nodes(self, profile: Profile) -> tuple[str, ...]:
        return profile.balancers or super().default_nodes(profile)[:2]

    def setup_steps(self, facts: ServiceFacts) -> LifecycleSteps:
        new_nodes = [name for name in facts.selected_names if name not in facts.profile.balancers]
        consequences = []
        if new_nodes and facts.profile.balancers:
            text = _("Copy the configuration to the new nodes on the Load balancer page.")
            consequences.append(Consequence(Severity.WARN, _("Existing load balancers are not copied"), text))
        steps = (*start_steps(facts, HAPROXY), *map(_add_balancer_to_profile, new_nodes))
        return LifecycleSteps(steps, tuple(consequences))


class KeepalivedInstaller(HaproxyInstaller):
    """Virtual IPs follow HAProxy, so it is set up as well. keepalived itself cannot start without a virtual IP."""

    service = KEEPALIVED
    required_services = (HAPROXY,)
    summary = N_("Moves virtual IPs between HAProxy nodes, and installs HAProxy too. Starts once you add a virtual IP.")


class DockerInstaller(ServiceInstaller):
    service = DOCKER
    subsystem = "docker"
    summary = N_("Runs containers. You can then create a swarm, or join the nodes to the existing one.")

    def setup_steps(self, facts: ServiceFacts) -> LifecycleSteps:
        text = _("Published container ports bypass the firewall, and other forwarded traffic may be dropped.")
        warning = Consequence(Severity.WARN, _("Docker adds its own packet filter rules"), text)
        return LifecycleSteps(start_steps(facts, DOCKER), (warning,))


INSTALLERS = {
    installer.service.key: installer
    for installer in (
        HaproxyInstaller(),
        KeepalivedInstaller(),
        DockerInstaller(),
        EtcdInstaller(),
        K3sInstaller(),
        CephInstaller(),
    )
}


_SHARE_SETUP_HINT = N_("Use “share setup”, which has options for the volume and the addresses.")
# Services that need more input than a list of nodes, and so have a command of their own
_OTHER_COMMAND_HINTS = {
    "grafana": N_("Use “monitoring grafana setup”, which has options for the source of the package."),
    "s3": N_("Use “ceph s3 setup”, which has options for the address and the certificate."),
    "smb": _SHARE_SETUP_HINT,
    "samba": _SHARE_SETUP_HINT,
    "ctdb": _SHARE_SETUP_HINT,
}


def find_installer(service: str) -> ServiceInstaller:
    """Return the installer for a service's name in any letter case. Raises InvalidInput."""
    if hint := _OTHER_COMMAND_HINTS.get(service.lower()):
        raise InvalidInput(_(hint), field="service")
    if service.lower() not in INSTALLERS:
        text = _("“{service}” cannot be installed.").format(service=service)
        hint = _("Choose one of these services: {services}.").format(services=", ".join(INSTALLERS))
        raise InvalidInput(text, field="service", hint=hint)
    return INSTALLERS[service.lower()]


def _add_balancer_to_profile(node: str) -> Step:
    title = _("List {node} as an HAProxy node in the profile").format(node=node)
    return profile_step(title, "balancer", "add", node)
