"""Replace the credentials of a cluster that was set up by hand: passwords, sudo, and a CA whose key is lost."""

from contextlib import closing
from dataclasses import replace

import pytest

from nasclustergui.cluster.credentials.model import ReplacementSpec
from nasclustergui.cluster.credentials.plans import plan_replace_credentials
from nasclustergui.cluster.credentials.read import read_credential_facts
from nasclustergui.core.command import Secret
from nasclustergui.core.job import Job
from nasclustergui.local import profiles
from nasclustergui.local.authority import PASSPHRASE_VARIABLE
from nasclustergui.session.session import Session
from tests.lab.cluster import Lab
from tests.lab.etcd_login import EtcdPassword
from tests.lab.netns import on_hub
from tests.lab.services.etcd import PKI
from tests.lab.spec import ADMIN_PASSWORD, ADMIN_USER
from tests.lab.test_replace_credentials import etcd_accepts, ssh_accepts
from tests.support.authority import PASSPHRASE

LAB = {"nodes": 4, "disks": 0, "etcd_auth": True, "peer": False}
pytestmark = [pytest.mark.long, pytest.mark.lab]


class Passwords(EtcdPassword):
    def password(self, user: str, host: str) -> Secret:
        return Secret(ADMIN_PASSWORD)

    sudo_password = password


def test_a_workstation_without_the_stolen_key(cluster: Lab, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(PASSPHRASE_VARIABLE, PASSPHRASE)
    profile = profiles.load_profile(cluster.profile_path)
    profile = replace(profile, ssh=replace(profile.ssh, user=ADMIN_USER, identity_files=(), agent=False))
    with on_hub(cluster.name), closing(Session(profile, Passwords(cluster))) as session:
        session.file = profiles.save_profile(profile)
        facts = read_credential_facts(session, Job("read"))
        assert facts.authority, (facts.unreadable, facts.authority_error)
        assert facts.authority.other_uses == [f"node{n}:/etc/default/nas-agent" for n in cluster.spec.numbers]
        spec = ReplacementSpec(revoke=tuple(facts.keys_by_fingerprint), ignore_other_uses=True)
        session.executor.run(plan_replace_credentials(facts, spec), Job("run"))
    for n in cluster.spec.numbers:
        assert ssh_accepts(cluster, session.profile.ssh.identity_files[0], n, ADMIN_USER)
        assert not ssh_accepts(cluster, cluster.ssh_key, n)
    assert not etcd_accepts(cluster, cluster.paths.pki, 1, 2379)
    login = (f"--cacert={PKI}/ca.crt", f"--cert={PKI}/node.crt", f"--key={PKI}/node.key")
    cluster.exec(4, "etcdctl", f"--endpoints={profile.etcd.endpoints[0]}", *login, "endpoint", "health")
