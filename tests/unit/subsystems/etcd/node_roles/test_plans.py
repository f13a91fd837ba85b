"""Tests of a new member's settings, the preflight checks, and the promotion and demotion plans."""

from dataclasses import replace
from functools import partial
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.etcd.node_roles.model import (
    EtcdInstallation,
    FileUpload,
    PreflightFinding,
    PromotionCandidate,
    PromotionStage,
)
from nasclustergui.subsystems.etcd.node_roles.plans import DemotionCandidate, plan_demote, plan_promote, quorum_rows
from nasclustergui.subsystems.etcd.node_roles.preflight import minor_version, run_preflight_checks
from nasclustergui.subsystems.etcd.node_roles.probe import connect_command, parse_installation
from nasclustergui.subsystems.etcd.node_roles.read import assess_promotion, read_promotion_candidate, stage_of
from nasclustergui.subsystems.etcd.node_roles.settings import (
    choose_listen_host,
    derive_settings,
    effective_settings,
    format_environment_file,
    jwt_and_crl_files,
    key_pairs,
    parse_environment_file,
)
from tests.recorded.plan_text import to_json

TEMPLATE = {
    "ETCD_NAME": "node1",
    "ETCD_DATA_DIR": "/var/lib/etcd/node1.etcd",
    "ETCD_LISTEN_PEER_URLS": "https://10.0.0.1:2380",
    "ETCD_INITIAL_ADVERTISE_PEER_URLS": "https://10.0.0.1:2380",
    "ETCD_LISTEN_CLIENT_URLS": "https://10.0.0.1:2379,https://127.0.0.1:2379",
    "ETCD_ADVERTISE_CLIENT_URLS": "https://10.0.0.1:2379",
    "ETCD_LISTEN_METRICS_URLS": "http://0.0.0.0:2381",
    "ETCD_INITIAL_CLUSTER": "node1=https://10.0.0.1:2380",
    "ETCD_INITIAL_CLUSTER_STATE": "new",
    "ETCD_CERT_FILE": "/etc/etcd/node1.crt",
    "ETCD_KEY_FILE": "/etc/etcd/node1.key",
    "ETCD_TRUSTED_CA_FILE": "/etc/etcd/ca.crt",
    "ETCD_PEER_CERT_FILE": "/etc/etcd/node1.crt",
    "ETCD_PEER_KEY_FILE": "/etc/etcd/node1.key",
    "ETCD_PEER_TRUSTED_CA_FILE": "/etc/etcd/ca.crt",
    "ETCD_PRE_VOTE": "true",
}


# ---- Settings


def test_flags_override_the_environment() -> None:
    words = ("/usr/bin/etcd", "--name=a", "--client-cert-auth", "-listen-peer-urls", "http://x:1", "--pre-vote=false")
    found = effective_settings(words, ["ETCD_NAME=b", "ETCD_DATA_DIR=/d", "PATH=/bin"])
    assert found == {
        "ETCD_NAME": "a",
        "ETCD_DATA_DIR": "/d",
        "ETCD_CLIENT_CERT_AUTH": "true",
        "ETCD_LISTEN_PEER_URLS": "http://x:1",
        "ETCD_PRE_VOTE": "false",
    }


def test_environment_file_is_parsed_and_formatted() -> None:
    text = '# a comment\nETCD_NAME="node 1"\n\nDAEMON_ARGS=--x\nETCD_LOG_LEVEL=warn\nETCD_BAD="open\n'
    found = parse_environment_file(text)
    assert found == {"ETCD_NAME": "node 1", "ETCD_LOG_LEVEL": "warn", "ETCD_BAD": '"open'}
    assert format_environment_file({"ETCD_NAME": 'a "b" c', "ETCD_URL": "https://[fd00::1]:1"}) == (
        'ETCD_NAME="a \\"b\\" c"',
        "ETCD_URL=https://[fd00::1]:1",
    )


def test_new_member_copies_all_settings_except_name_and_addresses() -> None:
    made = derive_settings(
        TEMPLATE, "node4", "10.0.0.4", ("node1=https://10.0.0.1:2380", "node4=https://10.0.0.4:2380")
    )
    assert made["ETCD_NAME"] == "node4"
    assert made["ETCD_DATA_DIR"] == "/var/lib/etcd/node4.etcd"
    assert made["ETCD_LISTEN_CLIENT_URLS"] == "https://10.0.0.4:2379,https://127.0.0.1:2379"
    assert made["ETCD_LISTEN_METRICS_URLS"] == "http://0.0.0.0:2381"
    assert made["ETCD_CERT_FILE"] == "/etc/etcd/node4.crt"
    assert made["ETCD_TRUSTED_CA_FILE"] == "/etc/etcd/ca.crt"
    assert made["ETCD_INITIAL_CLUSTER_STATE"] == "existing"
    assert made["ETCD_PRE_VOTE"] == "true"
    assert "10.0.0.1" not in made["ETCD_ADVERTISE_CLIENT_URLS"]
    assert [pair.purpose for pair in key_pairs(made)] == ["both"]


def test_separate_server_and_peer_certificates() -> None:
    settings = TEMPLATE | {"ETCD_PEER_CERT_FILE": "/etc/etcd/peer.crt", "ETCD_PEER_KEY_FILE": "/etc/etcd/peer.key"}
    assert [(pair.purpose, pair.key) for pair in key_pairs(settings)] == [
        ("server", "/etc/etcd/node1.key"),
        ("peer", "/etc/etcd/peer.key"),
    ]
    assert key_pairs({}) == ()
    token = {"ETCD_AUTH_TOKEN": "jwt,pub-key=/k/a.pub,priv-key=/k/a.key,sign-method=RS256"}
    assert jwt_and_crl_files(token) == ("/k/a.pub", "/k/a.key")


@pytest.mark.parametrize(
    ("example", "addresses", "known_as", "expected"),
    [
        ("10.0.0.1", ("192.168.1.4/24", "10.0.0.4/24"), "192.168.1.4", "10.0.0.4"),
        ("10.0.0.1", ("10.0.0.4/24", "10.0.0.5/24"), "10.0.0.5", "10.0.0.5"),
        ("10.9.9.9", ("192.168.1.4/24",), "192.168.1.4", "192.168.1.4"),
        ("10.9.9.9", ("192.168.1.4/24",), "some.name", ""),
        ("node1.lan", (), "10.0.0.4", "node4.lan"),
        ("node1", (), "10.0.0.4", "node4"),
        ("store.example", (), "nas4.example", "nas4.example"),
    ],
)
def test_listen_host_of_a_new_member(example: str, addresses: tuple[str, ...], known_as: str, expected: str) -> None:
    assert choose_listen_host(example, "node1", "node4", addresses, known_as) == expected


# ---- Preflight checks


def member(n: int, name: str | None = None, **more: object) -> Member:
    urls = {"client_urls": (f"https://10.0.0.{n}:2379",), "peer_urls": (f"https://10.0.0.{n}:2380",)}
    known = {"healthy": True, "version": "3.4.23", "is_leader": n == 1, "db_size": 20 << 20, "raft_index": 10}
    return Member(n, f"node{n}" if name is None else name, f"node{n}", **(urls | known | more))  # type: ignore[arg-type]


STATE = EtcdState(tuple(member(n) for n in (1, 2, 3)))


INSTALLATION = EtcdInstallation(
    "3.4.23", load_state="loaded", free_bytes=8 << 30, clock_skew=0.0, has_perl=True, data_dir="/var/lib/etcd/default"
)
NEW_SETTINGS = derive_settings(TEMPLATE, "node4", "10.0.0.4", ())
SUITABLE = PromotionCandidate(
    "node4",
    STATE,
    installation_or_error_by_node={"node4": INSTALLATION, "node1": INSTALLATION},
    template_node="node1",
    listen_host="10.0.0.4",
    settings=NEW_SETTINGS,
    peer_url="https://10.0.0.4:2380",
    quorum_assessment=assess_promotion(STATE, "node4", None),
    port_errors={2380: "", 2379: ""},
    connect_errors_by_node={"node1": {"10.0.0.4:2380": "", "10.0.0.4:2379": ""}},
)


def blockers(seen: PromotionCandidate) -> list[PreflightFinding]:
    return [finding for finding in run_preflight_checks(seen) if finding.severity is Severity.CRITICAL]


def with_installation(**more: object) -> PromotionCandidate:
    return replace(
        SUITABLE, installation_or_error_by_node={"node4": replace(INSTALLATION, **more), "node1": INSTALLATION}
    )  # type: ignore[arg-type]


def test_suitable_node_passes() -> None:
    assert blockers(SUITABLE) == []
    assert all(finding.severity <= Severity.INFO for finding in run_preflight_checks(SUITABLE))


@pytest.mark.parametrize(
    ("seen", "said"),
    [
        (
            replace(SUITABLE, installation_or_error_by_node={"node4": "unreachable", "node1": INSTALLATION}),
            "node4 is not responding.",
        ),
        (replace(SUITABLE, template_node=""), "No member could be inspected, so there are no settings to copy."),
        (replace(SUITABLE, listen_host=""), "The listen address for node4 cannot be determined."),
        (
            replace(SUITABLE, connect_errors_by_node={"node1": {"10.0.0.4:2380": "timeout"}}),
            "node1 cannot reach 10.0.0.4:2380.",
        ),
        (
            replace(SUITABLE, missing_files=("/k/jwt.key",)),
            "node4 lacks the file /k/jwt.key, which etcd's settings refer to.",
        ),
        (with_installation(version="3.3.25"), "etcd 3.3.25 is installed, but the members run 3.4."),
        (with_installation(version=""), "etcd is not installed, and no package for it is available on the node."),
        (
            with_installation(version="", installable_version="3.5.9"),
            "etcd is not installed, and the node would install 3.5.9, but",
        ),
        (with_installation(load_state="masked"), "etcd.service is masked on the node."),
        (with_installation(load_state="not-found"), "node4 has no etcd.service unit."),
        (with_installation(listening_ports={2380: "perl"}), "Port 2380 is in use on node4."),
        (with_installation(free_bytes=200 << 20), "Only 200.0 MiB is free for /var/lib/etcd/default."),
        (with_installation(clock_skew=-300.0), "The clock differs from the members' clocks by 5 min."),
    ],
)
def test_blocking_findings(seen: PromotionCandidate, said: str) -> None:
    assert any(finding.text.replace("\xa0", " ").startswith(said) for finding in blockers(seen)), run_preflight_checks(
        seen
    )


@pytest.mark.parametrize("source", ["node1", "node4"])
def test_firewall_blocks_the_promotion_while_the_default_etcd_runs(
    source: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    default_etcd = replace(INSTALLATION, active_state="active", listening_ports={2379: "etcd", 2380: "etcd"})
    member_etcd = replace(INSTALLATION, settings=TEMPLATE)
    monkeypatch.setattr(
        "nasclustergui.subsystems.etcd.node_roles.read.read_installation",
        lambda _store, node, _job: default_etcd if node == "node4" else member_etcd,
    )

    def run(node: str, command: Command, _job: Job) -> Result:
        is_blocked = node == source and command.argv[:3] == connect_command([]).argv[:3]
        return Result(0, f"no {command.argv[-1]} timeout" if is_blocked else "")

    nodes = {f"node{n}": Mock(run=partial(run, f"node{n}")) for n in (1, 2, 3, 4)}
    candidate = read_promotion_candidate(
        Mock(nodes=nodes, read_state=lambda _job: STATE), "node4", Job("read"), host="10.0.0.4"
    )
    (finding,) = blockers(candidate)
    assert finding.text.startswith(f"{source} cannot reach")
    assert "firewall" in finding.details


def test_wrong_version_suggests_the_install_command() -> None:
    assert "apt-get install 'etcd-server=3.4*'" in blockers(with_installation(version="3.5.1"))[0].details
    assert [minor_version(text) for text in ("3.4.23-4+b4", "1:3.5.1", "none")] == ["3.4", "3.5", ""]


def test_member_with_a_configuration_file_cannot_be_the_template() -> None:
    there = replace(INSTALLATION, settings={"ETCD_CONFIG_FILE": "/etc/etcd.yml"})
    assert (
        "/etc/etcd.yml"
        in blockers(replace(SUITABLE, installation_or_error_by_node={"node4": INSTALLATION, "node1": there}))[0].text
    )


def test_only_one_new_member_at_a_time() -> None:
    announced = replace(STATE, members=(*STATE.members, Member(9, "", peer_urls=("https://10.0.0.9:2380",))))
    assert "was added but never started" in blockers(replace(SUITABLE, state=announced))[0].text
    learner = replace(STATE, members=(*STATE.members, member(9, is_learner=True)))
    assert blockers(replace(SUITABLE, state=learner))[0].text == "node9 is still a learner."


def test_promotion_needs_quorum() -> None:
    alone = EtcdState((member(1), member(2, healthy=False), member(3, healthy=False)))
    seen = replace(SUITABLE, state=alone, quorum_assessment=assess_promotion(alone, "node4", None))
    assert "etcd has no quorum" in blockers(seen)[0].text


def test_old_data_and_a_stray_etcd_are_only_warnings() -> None:
    texts = [
        f.text
        for f in run_preflight_checks(with_installation(active_state="active", data_dir_entries=("member",)))
        if f.severity is Severity.WARN
    ]
    assert "etcd is running on node4 but is not a member of this cluster." in texts
    assert "/var/lib/etcd/default contains old etcd data." in texts


# ---- Plans

PROFILE = Profile(
    "lab",
    tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in range(1, 6)),
    etcd=EtcdProfile(tuple(f"https://10.0.0.{n}:2379" for n in (1, 2, 3))),
)
CANDIDATE = PromotionCandidate(
    "node4",
    STATE,
    installation=INSTALLATION,
    listen_host="10.0.0.4",
    settings=NEW_SETTINGS,
    peer_url="https://10.0.0.4:2380",
    client_url="https://10.0.0.4:2379",
    quorum_assessment=assess_promotion(STATE, "node4", None),
)
WORKER = "worker"


def command_names(plan: Plan) -> list[str]:
    """Return the first words of each step's command."""
    return [" ".join(step.command.argv[: 3 if step.command.argv[0] == "etcdctl" else 1]) for step in plan.steps]


def test_full_promotion() -> None:
    plan = plan_promote(CANDIDATE, WORKER, PROFILE)
    assert command_names(plan) == [
        "install",
        "sh",
        "etcdctl member add",
        "systemctl",
        "sh",
        "etcdctl put --ignore-lease",
        "nasclustergui",
    ]
    assert "--learner" in plan.steps[2].command.argv
    assert plan.steps[2].undo_command is not None
    assert plan.steps[3].background_task == "roles.joined"
    assert plan.consequences[0].severity is Severity.WARN  # four voting members tolerate no more failures than three
    assert plan.risk is Risk.CAUTION
    assert not plan.rollback_on_failure


def test_installation_and_certificates_come_first() -> None:
    key = FileUpload("/etc/etcd/node4.key", b"-----BEGIN PRIVATE KEY-----", True, "Lay its key")
    installation = replace(INSTALLATION, version="", installable_version="3.4.23-4", data_dir_entries=())
    plan = plan_promote(
        replace(CANDIDATE, installation=installation, uploads=(key,), inaccessible_paths=("/etc/etcd",)),
        WORKER,
        PROFILE,
    )
    assert plan.steps[0].command.argv[-1] == "etcd-server=3.4.23-4"
    assert [step.title for step in plan.steps[1:3]] == ["Stop and disable etcd", "Rename the etcd data directory"]
    laid = next(step for step in plan.steps if step.command.stdin.startswith(b"-----"))
    assert "0600" in laid.command.argv
    assert "PRIVATE" not in to_json(plan)
    assert "PRIVATE" not in repr(plan)
    assert [step.command.argv[0] for step in plan.steps if "/etc/etcd" in step.command.argv] == ["chgrp", "chmod"]


@pytest.mark.parametrize(
    ("own", "running", "expected"),
    [
        (
            member(4, name="", is_learner=True, healthy=False),
            False,
            ["install", "sh", "systemctl", "etcdctl member promote"],
        ),
        (member(4, is_learner=True), True, ["etcdctl member promote"]),
        (member(4, is_learner=True, healthy=False), False, ["systemctl", "etcdctl member promote"]),
        (member(4), True, []),
    ],
)
def test_promotion_resumes_where_it_stopped(own: Member, running: bool, expected: list[str]) -> None:
    state = replace(STATE, members=(*STATE.members, own))
    installation = replace(INSTALLATION, active_state="active" if running else "inactive")
    found = replace(
        CANDIDATE,
        state=state,
        member=own,
        stage=stage_of(own),
        installation=installation,
        quorum_assessment=assess_promotion(state, "node4", own),
    )
    plan = plan_promote(found, WORKER, PROFILE)
    assert command_names(plan) == [*expected, "etcdctl put --ignore-lease", "nasclustergui"]
    assert plan.title == "Resume the promotion of node4"


def test_existing_manager_and_blockers_are_refused() -> None:
    own = member(4)
    state = replace(STATE, members=(*STATE.members, own))
    profile = replace(PROFILE, etcd=EtcdProfile((*PROFILE.etcd.endpoints, "https://10.0.0.4:2379")))
    installation = replace(INSTALLATION, active_state="active")
    found = replace(
        CANDIDATE,
        state=state,
        member=own,
        stage=PromotionStage.VOTER,
        installation=installation,
        quorum_assessment=None,
    )
    with pytest.raises(InvalidInput, match="already a manager"):
        plan_promote(found, "manager", profile)
    with pytest.raises(InvalidInput, match="no certificate"):
        plan_promote(
            replace(CANDIDATE, findings=(PreflightFinding(Severity.CRITICAL, "no certificate"),)), WORKER, PROFILE
        )


def test_role_is_updated_in_heartbeat_and_profile() -> None:
    installation = replace(INSTALLATION, has_heartbeat_service=True)
    profile = replace(PROFILE, nodes=(*PROFILE.nodes[:3], replace(PROFILE.nodes[3], role="worker")))
    plan = plan_promote(replace(CANDIDATE, installation=installation), WORKER, profile)
    titles = [step.title for step in plan.steps]
    assert "Set the role in the heartbeat of node4 to manager" in titles
    assert "Set the role of node4 to manager in the profile" in titles
    assert "etcdctl put --ignore-lease" not in command_names(plan)


def demotion_candidate(
    n: int, state: EtcdState = STATE, installation: EtcdInstallation | None = INSTALLATION
) -> DemotionCandidate:
    found = next((m for m in state.members if m.id == n), None)
    return DemotionCandidate(f"node{n}", state, found, installation, registered_role="manager")


def test_demoting_the_leader_transfers_leadership_and_needs_confirmation() -> None:
    installation = replace(
        INSTALLATION, active_state="active", data_dir_entries=("member",), file_settings={"ETCD_NAME": "node1"}
    )
    plan = plan_demote(demotion_candidate(1, installation=installation), PROFILE)
    assert command_names(plan) == [
        "etcdctl move-leader 2",
        "etcdctl member remove",
        "sh",
        "sh",
        "sh",
        "etcdctl put --ignore-lease",
        "nasclustergui",
    ]
    assert plan.risk is Risk.DESTRUCTIVE
    assert plan.confirmation_name == "node1"
    four = replace(STATE, members=(*STATE.members, member(4)))
    assert plan_demote(demotion_candidate(4, four), PROFILE).risk is Risk.CAUTION


def test_demotion_that_breaks_quorum_is_refused() -> None:
    state = EtcdState((member(1), member(2), member(3, healthy=False)))
    with pytest.raises(InvalidInput, match="node1 must remain a manager"):
        plan_demote(demotion_candidate(1, state), PROFILE)
    with pytest.raises(InvalidInput, match="must remain a manager"):
        plan_demote(demotion_candidate(1, EtcdState((member(1),))), PROFILE)


def test_unreachable_node_is_only_removed_from_etcd() -> None:
    state = EtcdState((member(1), member(2), member(3, healthy=False)))
    plan = plan_demote(demotion_candidate(3, state, None), PROFILE)
    assert all(not step.node for step in plan.steps)
    assert any("it is only removed from etcd" in line.title for line in plan.consequences)


def test_leftovers_are_cleaned_up() -> None:
    back = DemotionCandidate(
        "node4", STATE, None, replace(INSTALLATION, unit_file_state="enabled", data_dir_entries=("member",))
    )
    assert back.has_leftover_etcd
    assert [step.title for step in plan_demote(back, PROFILE).steps] == [
        "Stop and disable etcd",
        "Rename the etcd data directory",
    ]
    with pytest.raises(InvalidInput, match="not an etcd member"):
        plan_demote(DemotionCandidate("node4", STATE, None, INSTALLATION), PROFILE)


def test_unfinished_promotion_is_undone() -> None:
    own = replace(member(4, is_learner=True, healthy=False), name="")
    state = replace(STATE, members=(*STATE.members, own))
    plan = plan_demote(DemotionCandidate("node4", state, own, INSTALLATION, registered_role=WORKER), PROFILE)
    assert plan.title == "Undo the promotion of node4"
    assert plan.risk is Risk.CAUTION


def test_quorum_rows() -> None:
    verdict = CANDIDATE.quorum_assessment
    assert verdict is not None
    assert [row[1:] for row in quorum_rows(verdict.before, verdict.after)] == [(3, 4), (2, 3), (1, 1), (3, 4)]


def test_outgoing_connections_alone_do_not_prove_reachability() -> None:
    findings = run_preflight_checks(replace(SUITABLE, connect_errors_by_node={"node4": {"10.0.0.1:2380": ""}}))
    assert any("was not tested" in finding.text for finding in findings)


@pytest.mark.parametrize(
    ("files", "is_refused"),
    [
        ("EnvironmentFiles=/etc/default/etcd (ignore_errors=yes)", False),
        ("EnvironmentFiles=/etc/etcd/etcd.conf (ignore_errors=yes)", True),
        ("", True),
    ],
)
def test_unit_must_read_the_settings_file(files: str, is_refused: bool) -> None:
    output = f"\x1eclock\n1\n\x1eunit\nLoadState=loaded\n\x1eenvironment_files\n{files}\n\x1etools\n"
    ignores = parse_installation("node4", Result(0, output), now=1.0).ignores_environment_file
    assert bool(blockers(with_installation(ignores_environment_file=ignores))) is is_refused
