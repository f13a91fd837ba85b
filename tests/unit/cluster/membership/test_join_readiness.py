"""A joining machine that lacks a client certificate for etcd, or whose glusterd would not start at boot."""

import datetime
import json
from dataclasses import replace
from pathlib import Path

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from nasclustergui.cluster.membership.join.client_certificate import (
    KEY_PATH,
    CertificateAuthority,
    issue_certificate_for,
    with_issued_certificate,
)
from nasclustergui.cluster.membership.join.model import JoinFacts
from nasclustergui.cluster.membership.join.plans import describe_missing_parts, plan_join
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.plan import Plan
from nasclustergui.core.plan_json import plan_data
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.local.certificates import is_signed_by, parse_certificate
from nasclustergui.machines.heartbeat.model import HeartbeatLogin
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.peers.model import NodeConfig
from tests.plans.lifecycle import examples
from tests.recorded.joining import LOGIN, NODES, inspection, machine, peer, verdict

WITHOUT_CERTIFICATE = inspection(
    heartbeat_login=HeartbeatLogin("/pki/ca.crt"), heartbeat_login_error=None, certificate_required=True
)


def make_authority(folder: Path, name: str) -> CertificateAuthority:
    key = ec.generate_private_key(ec.SECP256R1())
    subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name)])
    now = datetime.datetime.now(datetime.UTC)
    builder = x509.CertificateBuilder(subject, subject, key.public_key(), 1, now, now + datetime.timedelta(days=900))
    certificate = builder.add_extension(x509.BasicConstraints(ca=True, path_length=None), True).sign(
        key, hashes.SHA256()
    )
    pem = serialization.Encoding.PEM
    (folder / f"{name}.crt").write_bytes(certificate.public_bytes(pem))
    (folder / f"{name}.key").write_bytes(
        key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    )
    return CertificateAuthority(str(folder / f"{name}.crt"), str(folder / f"{name}.key"))


def join(facts: JoinFacts, login: HeartbeatLogin = LOGIN) -> Plan:
    return plan_join(verdict(facts), login, "lab", "stamp")


def test_missing_client_certificate_blocks_until_one_is_given() -> None:
    (obstacle,) = verdict(WITHOUT_CERTIFICATE).blocking_findings
    assert "--ca-key" in obstacle.hint
    with pytest.raises(InvalidInput, match="requires a client certificate"):
        join(WITHOUT_CERTIFICATE, WITHOUT_CERTIFICATE.heartbeat_login)
    assert join(WITHOUT_CERTIFICATE, LOGIN).steps
    assert verdict(replace(WITHOUT_CERTIFICATE, certificate_required=False)).blocking_findings == ()


def test_issued_certificate_is_installed_and_its_key_never_shown(tmp_path: Path) -> None:
    authority = make_authority(tmp_path, "ours")
    login = with_issued_certificate(WITHOUT_CERTIFICATE.heartbeat_login, authority)
    issued = issue_certificate_for(login, "node5", EtcdProfile(ca=authority.certificate_path))
    assert issued is not None
    assert is_signed_by(issued.certificate.encode(), Path(authority.certificate_path).read_bytes())
    assert parse_certificate(issued.certificate.encode()).usages == ("clientAuth",)

    plan = plan_join(verdict(WITHOUT_CERTIFICATE), login, "lab", "stamp", issued_certificate=issued)
    (key_step,) = (step for step in plan.steps if step.command.stdin == issued.key.encode())
    assert str(key_step.command).endswith(f"--mode 600 --backup .old {KEY_PATH}")
    assert any(f"ETCDCTL_KEY={KEY_PATH}".encode() in step.command.stdin for step in plan.steps)
    shown = repr(plan) + json.dumps(plan_data(plan)) + "".join(step.command_text for step in plan.steps)
    assert issued.key.splitlines()[1] not in shown


def test_untrusted_ca_is_rejected(tmp_path: Path) -> None:
    profile = EtcdProfile(ca=make_authority(tmp_path, "ours").certificate_path)
    with pytest.raises(InvalidInput, match="not the CA that the etcd members trust"):
        issue_certificate_for(with_issued_certificate(LOGIN, make_authority(tmp_path, "theirs")), "node5", profile)


@pytest.mark.parametrize(
    "situation",
    [
        {},
        {"glusterd_config": NodeConfig("node5", uuid="uuid-node1")},
        {"gluster": GlusterState((), tuple(map(peer, (*NODES, "node5"))), queried_node="node1")},
    ],
    ids=["new", "clone", "in the pool already"],
)
def test_a_running_glusterd_is_enabled(situation: dict[str, object]) -> None:
    facts = inspection(glusterd_enabled=False, **situation)
    assert describe_missing_parts(facts) != ("no heartbeat",)
    (step,) = (step for step in join(facts).steps if step.command.argv == ("systemctl", "enable", "glusterd"))
    assert [condition.description for condition in step.postconditions] == ["glusterd starts at boot"]
    assert step.title not in [each.title for each in join(replace(facts, glusterd_enabled=True)).steps]


def test_undoing_glusterd_start_keeps_it_enabled_if_it_was() -> None:
    facts = inspection(machine=machine("node5", unit_states={"glusterd": "inactive"}), glusterd_enabled=True)
    assert str(join(facts).steps[0].undo_command) == "systemctl stop glusterd"


def test_joining_and_leaving_verify_each_step() -> None:
    steps = [step for plan in examples() for step in plan.steps]
    assert len(steps) > 30
    assert [step.title for step in steps if not step.postconditions and not step.unverified_reason] == []
