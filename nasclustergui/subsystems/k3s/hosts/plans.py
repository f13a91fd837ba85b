"""Plan the renewal of certificates and snapshots of the datastore."""

import posixpath
import time

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.command import Command
from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.program_path import with_program_on_path
from nasclustergui.core.recipe import plan_time, rebuildable_from_fresh_state
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import K3S_API_PORT
from nasclustergui.machines.units import UnitVerb, unit_command
from nasclustergui.subsystems.k3s.commands import DRIVER, kubectl_command
from nasclustergui.subsystems.k3s.hosts.checks import CertificatesRenewed, KubeletResponds, OtherServersReady
from nasclustergui.subsystems.k3s.hosts.datastore import missing_datastore_effect
from nasclustergui.subsystems.k3s.hosts.model import CERT_RENEWAL_WINDOW_SECONDS, Datastore, HostSurvey, K3sHost

START_TIMEOUT_SECONDS = 300.0
_LOOPBACK = "127.0.0.1"
_ARCHIVE_IS_COMPLETE = """tar -xzOf "$1" token | cmp -s - "$2/server/token" &&
gzip -t "$1" && [ "$(tar -xzOf "$1" db | wc -c)" -gt 0 ]"""


def untested_plan_warning() -> Consequence:
    text = _("This plan follows the K3s documentation, but was tested only against a mock of K3s.")
    return Consequence(Severity.WARN, _("Not tested with a real K3s installation"), text)


def api_is_ready(server: str) -> Postcondition:
    description = _("The API server on {node} is ready").format(node=server)
    command = with_program_on_path(kubectl_command("get", "--raw=/readyz"))
    return command_succeeds(description, command, node=server, timeout=START_TIMEOUT_SECONDS)


@rebuildable_from_fresh_state
def plan_renew_certificates(survey: HostSurvey, cluster: str) -> Plan:
    """Restart K3s where certificates are due, one node at a time and servers first."""
    now = plan_time()
    due = [host for host in survey.hosts if host.cert_expires_before(now + CERT_RENEWAL_WINDOW_SECONDS)]
    unknown = [*survey.errors, *(host.profile_node for host in survey.hosts if host.cert_expires_at is None)]
    unknown_text = _("Could not be queried: {nodes}").format(nodes=summarize_names(unknown))
    if not due and unknown:
        raise InvalidInput(f"{unknown_text}.", hint=join_sentences(*survey.errors.values()))
    if not due:
        raise AlreadyInEffect(_("No certificate is due. K3s renews them only in their last 90 days."))
    for host in survey.servers:
        if host.lacks_datastore:
            effect = missing_datastore_effect(host.profile_node)
            raise InvalidInput(join_sentences(effect.title, effect.text), hint=effect.advice)
    # Servers with expired certificates cannot form a quorum until enough of them have been restarted.
    expired_servers = [host for host in survey.servers if host.cert_expires_before(now)]
    steps = [_restart_step(host) for host in expired_servers]
    if steps:
        conditions = [condition for host in expired_servers for condition in recovery_conditions(host)]
        steps[-1] = steps[-1].with_postconditions(*conditions)
    for host in due:
        if host not in expired_servers:
            step = _restart_step(host).with_postconditions(*recovery_conditions(host))
            step = step.with_daemon_stop(DaemonStop(host.unit.removesuffix(".service")))
            steps.append(with_preconditions(step, OtherServersReady()) if host.is_server else step)
    consequences = [untested_plan_warning()]
    if unknown:
        consequences.append(
            Consequence(Severity.WARN, unknown_text, _("The certificates of these nodes are not renewed."))
        )
    if any(host.is_server for host in due):
        if len(survey.servers) < 3:
            consequences.append(Consequence(Severity.WARN, _("The Kubernetes API may be unavailable for a moment")))
        text = _("Copies of this kubeconfig keep the old certificate. Replace them.")
        consequences.append(Consequence(Severity.INFO, _("/etc/rancher/k3s/k3s.yaml changes"), text))
    return Plan(
        title=_("Renew the K3s certificates of {nodes}").format(
            nodes=summarize_names(host.profile_node for host in due)
        ),
        cluster=cluster,
        steps=tuple(steps),
        consequences=(*consequences, Consequence(Severity.INFO, _("Pods keep running"))),
        locked_resources=(DRIVER, *(f"node/{host.profile_node}/system" for host in due)),
        cancel_effect_text=_("If you cancel, no further nodes are restarted."),
        icon="shield-check",
    )


def _restart_step(host: K3sHost) -> Step:
    description = _("{node} has new certificates").format(node=host.profile_node)
    return Step(
        title=_("Restart K3s on {node}").format(node=host.profile_node),
        node=host.profile_node,
        command=unit_command(UnitVerb.RESTART, host.unit, wait=False),
        driver=DRIVER,
        risk=Risk.CAUTION,
        postconditions=(
            CertificatesRenewed(host.profile_node).as_postcondition(description, timeout=START_TIMEOUT_SECONDS),
        ),
    )


def recovery_conditions(host: K3sHost) -> list[Postcondition]:
    conditions = [api_is_ready(host.profile_node)] if host.is_server else []
    if host.kube_node_name:
        description = _("The kubelet on {node} responds").format(node=host.profile_node)
        conditions.append(
            KubeletResponds(host.kube_node_name).as_postcondition(description, timeout=START_TIMEOUT_SECONDS)
        )
    return conditions


@rebuildable_from_fresh_state
def plan_snapshot(survey: HostSurvey, node: str, folder: str, cluster: str) -> Plan:
    """Save the datastore and the token in a folder of a server, by default of the first that has them."""
    running = (host for host in survey.servers if host.is_running and node in ("", host.profile_node))
    host = min(running, key=lambda host: host.datastore is Datastore.OTHER_SERVERS, default=None)
    if host is None:
        text = _("No K3s server is running on {node}.").format(node=node) if node else _("No K3s server is ready.")
        raise InvalidInput(text, field="node", hint=join_sentences(*survey.errors.values()))
    if host.datastore is Datastore.OTHER_SERVERS:
        raise InvalidInput(
            _("{node} runs without etcd. Choose another server.").format(node=host.profile_node), field="node"
        )
    if host.datastore is Datastore.EXTERNAL:
        hint = _("Back up the datastore with its own tools, together with {file}.").format(
            file=f"{host.data_dir}/server/token"
        )
        raise InvalidInput(_("This cluster has an external datastore."), hint=hint)
    if not folder.startswith("/") or not folder.isprintable():
        raise InvalidInput(_("Enter an absolute path."), field="folder")
    archive = posixpath.join(folder, time.strftime("k3s-%Y%m%dT%H%M%SZ.tar.gz", time.gmtime(plan_time())))
    description = _("{file} contains the datastore and the token").format(file=archive)
    step = Step(
        title=_("Save a snapshot of the K3s datastore"),
        node=host.profile_node,
        command=snapshot_command(host, archive),
        driver="nodes",
        undo_text=_("Undo: delete the file"),
        postconditions=(
            command_succeeds(description, shell(_ARCHIVE_IS_COMPLETE, archive, host.data_dir, timeout=300)),
        ),
    )
    advice = _(
        "The archive holds the token and all secrets. Only root can read it. Copy it to a safe place off the node."
    )
    consequences = (
        untested_plan_warning(),
        Consequence(Severity.WARN, _("The archive gives full access to the cluster"), advice),
        Consequence(Severity.INFO, _("The data in volumes is not included")),
    )
    return Plan(
        step.title,
        cluster,
        (step,),
        consequences,
        locked_resources=(f"node/{host.profile_node}/system",),
        icon="camera",
    )


def snapshot_command(host: K3sHost, archive: str) -> Command:
    arguments = [host.datastore.value, host.data_dir, archive]
    if host.datastore is Datastore.EMBEDDED_ETCD:
        arguments.append(posixpath.normpath(posixpath.join(host.data_dir, "server", host.etcd_snapshot_dir)))
        if url := _custom_server_url(host):
            arguments.append(url)
    return shell(load_compact_script("k3s", "find_program.sh", "snapshot.sh"), *arguments, timeout=900)


def _custom_server_url(host: K3sHost) -> str:
    """Return "" if the server listens where `k3s etcd-snapshot` expects it. Older releases accept no URL."""
    address = _LOOPBACK if host.bind_address in ("", "0.0.0.0", "::") else host.bind_address
    if (address, host.api_port) == (_LOOPBACK, K3S_API_PORT):
        return ""
    return f"https://[{address}]:{host.api_port}" if ":" in address else f"https://{address}:{host.api_port}"
