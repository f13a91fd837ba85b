"""Plans that import a CA, add an administrator or run a single certificate step."""

import os
import re
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import AccessEffect, Consequence, Plan, Step, bullet_list
from nasclustergui.core.profile import Profile
from nasclustergui.local.paths import cluster_folder_name
from nasclustergui.session import certificate_steps as steps
from nasclustergui.session.certificate_checks import EtcdAcceptsWorkstation
from nasclustergui.session.certificate_driver import ADMIN_PROFILE_FILENAME
from nasclustergui.subsystems.etcd.planning import etcd_plan

CERTIFICATES_RESOURCE = "etcd/certificates"
GLUSTER_CLIENT_COMMANDS = (
    "install -m 600 glusterfs.* /etc/ssl/",
    "ln -sf /etc/ssl/glusterfs.* /usr/lib/ssl/",
    "install -D -m 644 /dev/null /var/lib/glusterd/secure-access",
)
_MAX_CLIENT_NAME = 56  # A common name has at most 64 characters, including its prefix.
_NAME_PATTERN = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.@-]{0,63}")


def plan_single_step(profile: Profile, step: Step, consequences: Iterable[Consequence] = ()) -> Plan:
    """Plan a single certificate step. It takes no cluster lock, since it has to work without etcd."""
    return etcd_plan(
        profile.name,
        step,
        consequences,
        icon="key-round",
        locked_resources=(CERTIFICATES_RESOURCE,),
        takes_cluster_lock=False,
    )


def plan_import_authority(profile: Profile, certificate: str, key: str, *, is_certificate_lost: bool = False) -> Plan:
    """Plan storing a CA from a backup, or one that was created with other tools.

    A workstation that has no certificate for etcd also gets one.
    """
    if not certificate or not key:
        raise InvalidInput(_("Select the CA certificate and key."))
    text = _("If the CA key has no passphrase yet, you are asked to choose one. The original files are not changed.")
    encrypted = Consequence(Severity.INFO, _("The key is stored encrypted"), text)
    plan = plan_single_step(profile, steps.import_authority(_absolute(certificate), _absolute(key)), [encrypted])
    etcd = profile.etcd
    lacks_certificate = not etcd.cert and not etcd.user and any(url.startswith("https://") for url in etcd.endpoints)
    if not etcd.endpoints or not (lacks_certificate or is_certificate_lost):
        return plan
    accepted = EtcdAcceptsWorkstation().as_postcondition(_("etcd accepts this workstation's certificate"))
    connect = steps.add_etcd_to_profile(etcd.endpoints).with_postconditions(accepted)
    text = _("If the cluster is open in the window, open it again afterwards.")
    issued = Consequence(Severity.INFO, _("This workstation gets a new certificate for etcd"), text)
    return replace(
        plan,
        steps=(*plan.steps, steps.issue_workstation_certificate(profile), connect),
        consequences=(encrypted, issued),
    )


def plan_add_administrator(profile: Profile, name: str, folder: str) -> Plan:
    """Plan creating a new folder with a profile and a client certificate for another administrator."""
    if not _NAME_PATTERN.fullmatch(name):
        text = _("Enter a name of up to 64 characters: A to Z, digits, and . _ @ - after the first.")
        raise InvalidInput(text, field="name")
    path = Path(_absolute(folder))
    handover = _(
        "{name} puts the folder in their home directory and opens {file}. They also need SSH access to the nodes."
    )
    consequences = [
        Consequence(
            Severity.WARN,
            _("The folder contains a private key"),
            _(
                "The key gives access to etcd for two years and cannot be revoked. "
                "Hand the folder over securely, then delete your copy."
            ),
        ),
        Consequence(
            Severity.INFO,
            _("Give {folder} to {name}").format(folder=path, name=name),
            handover.format(name=name, file=f"~/{path.name}/{ADMIN_PROFILE_FILENAME}"),
        ),
    ]
    return plan_single_step(profile, steps.add_administrator(profile, name, path), consequences)


def plan_add_gluster_client(profile: Profile, name: str, folder: str) -> Plan:
    """Plan creating a new folder with the files that a machine needs to mount volumes over TLS."""
    if not _NAME_PATTERN.fullmatch(name) or len(name) > _MAX_CLIENT_NAME:
        text = _("Enter a name of up to {n} characters: A to Z, digits, and . _ @ - after the first.")
        raise InvalidInput(text.format(n=_MAX_CLIENT_NAME), field="name")
    path = Path(_absolute(folder))
    access = _(
        "From an address in a volume's auth.allow, it gives access to all files. It is valid for two years, is not "
        "renewed automatically, and only replacing the CA revokes it."
    )
    consequences = [
        Consequence(Severity.WARN, _("The folder contains a private key"), access, access_effect=AccessEffect.WIDENS),
        Consequence(Severity.INFO, gluster_client_instruction(name, folder), bullet_list(GLUSTER_CLIENT_COMMANDS)),
    ]
    return plan_single_step(profile, steps.add_gluster_client(name, path), consequences)


def gluster_client_instruction(name: str, folder: str) -> str:
    return _("Move {folder} to {name}, and run these commands in it as root").format(folder=folder, name=name)


def administrator_folder_name(profile: Profile, name: str) -> str:
    return f"{cluster_folder_name(profile.name)}-{name}"


def _absolute(path: str) -> str:
    return os.path.abspath(os.path.expanduser(path))


def require_nodes(profile: Profile, nodes: Iterable[str]) -> None:
    for node in nodes:
        if profile.node(node) is None:
            text = _("The profile {cluster} has no node “{node}”.")
            raise InvalidInput(text.format(cluster=profile.name, node=node), field="node")
