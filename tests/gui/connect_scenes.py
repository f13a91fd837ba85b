"""The connect dialog in each of its steps, without connecting to anything."""

from collections.abc import Callable, Iterator

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.discovery.crawl import DiscoveredMachine, NodeCandidate
from nasclustergui.cluster.discovery.survey import DiscoveryResult, build_discovery_result
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown, NasError, Unreachable
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.prompts import LoginPrompt, PromptKind
from nasclustergui.local.secret_store import SecretStore
from nasclustergui.machines.daemons.catalog import ETCD, GLUSTERFS
from nasclustergui.machines.daemons.detection import ServiceDetection
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.remote.ssh.host_keys import fingerprint
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.window.connect.dialog import ConnectDialog

NODES = [NodeProfile(f"node{n}", f"10.0.0.{n}") for n in (1, 2, 3)]


def unknown_key(node: NodeProfile) -> HostKeyUnknown:
    return HostKeyUnknown(node.name, node.host, "ssh-ed25519", fingerprint(node.host.encode()), "AAAA")


def discovery_result(errors: list[NasError], *, etcd_uses_tls: bool) -> DiscoveryResult:
    """Return what is found from the first node if the other two fail with these errors."""
    scan = NodeDaemons((Daemon(GLUSTERFS.id, "glusterd"), Daemon(ETCD.id, "etcd")))
    scheme = "https" if etcd_uses_tls else "http"
    etcd = ServiceDetection(settings={"endpoints": f"{scheme}://10.0.0.1:2379", "ca_file": "/etc/etcd/ca.crt"})
    first = DiscoveredMachine(NODES[0], hostname="node1", daemon_scan=scan, detections={"etcd": etcd})
    others = [
        DiscoveredMachine(node, error, NodeCandidate((node.host,), "GlusterFS"))
        for node, error in zip(NODES[1:], errors, strict=True)
    ]
    return build_discovery_result(Profile("node1-cluster", (NODES[0],)), [first, *others])


def connect_dialogs(window: QWidget, jobs: JobRunner, changed: HostKeyChanged) -> Iterator[ConnectDialog]:
    """Yield a dialog for each step, with the step's name as its object name."""
    text = _("sudo password for {user} on {host}").format(user="admin", host="10.0.0.1")
    question = LoginPrompt(PromptKind.SUDO_PASSWORD, text, "admin@10.0.0.1", can_remember=True)
    unknown = discovery_result([unknown_key(node) for node in NODES[1:]], etcd_uses_tls=False)
    troubled = discovery_result([Unreachable("node2"), unknown_key(NODES[2])], etcd_uses_tls=True)
    scenes: dict[str, Callable[[ConnectDialog], object]] = {
        "address": lambda dialog: dialog.address_step.address.setText("admin@10.0.0.1"),
        "unreachable": lambda dialog: dialog._show_failure(Unreachable("node1", details="ETIMEDOUT")),
        "unknown-key": lambda dialog: dialog._show_failure(unknown_key(NODES[0])),
        "changed-key": lambda dialog: dialog._show_failure(changed),
        "prompt": lambda dialog: dialog._show_prompt(question),
        "found": lambda dialog: dialog._show_result(unknown),
        "troubled": lambda dialog: dialog._show_result(troubled),
    }
    for name, show in scenes.items():
        dialog = ConnectDialog(jobs, SecretStore(lambda: None), window)
        dialog.setObjectName(name)
        show(dialog)
        yield dialog
