"""A datastore that is missing, or that has been replaced with an empty one. K3s does not run."""

from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.impact import Harm
from nasclustergui.core.job import Job
from nasclustergui.subsystems.k3s.hosts import cache, datastore, read
from nasclustergui.subsystems.k3s.hosts.model import HostSurvey
from nasclustergui.subsystems.k3s.hosts.plans import plan_renew_certificates
from nasclustergui.subsystems.k3s.subsystem import K3S
from tests.plans.k3s import server_host
from tests.support.k3s import NOW, cluster, encoded, system_namespace

WITHOUT_DATASTORE = HostSurvey((replace(server_host("node1", 30), lacks_datastore=True),))
CONNECTIONS = Mock(online_names=lambda: ("node1", "node2", "node3"))
RESET = ["K3s has started over with an empty datastore"]


def parse(arguments="server", active_state="active", **tags):
    unit = encoded(f"[Service]\nExecStart=k3s {arguments}")
    return read.parse_host("node1", {"hostname": ["node1"], "unit": [f"k3s {active_state} {unit}"], **tags})


def titles(state):
    return [problem.title for problem in K3S.problems(state, ()) if "datastore" in problem.key]


@pytest.mark.parametrize(
    ("difference", "expected"),
    [
        ({}, True),
        ({"arguments": "server --cluster-init"}, True),
        ({"sqlite": [""]}, False),
        ({"etcd": [""]}, False),
        ({"arguments": "server --datastore-endpoint=postgres://db"}, False),
        ({"arguments": "server --disable-etcd"}, False),
        ({"arguments": "agent"}, False),
        ({"active_state": "activating"}, False),
        ({"certificate": []}, False),
    ],
)
def test_only_a_running_server_with_a_local_datastore_can_lack_it(monkeypatch, difference, expected):
    monkeypatch.setattr(read, "parse_certificate", lambda _pem: Mock(not_after=NOW))
    host = parse(**{"certificate": [f"server/tls/server-ca {encoded('PEM')}"], **difference})
    assert host.lacks_datastore is expected


@pytest.mark.parametrize(("output", "expected"), [("1700000000", 1.7e9), ("0", None), ("W", None), ("", None)])
def test_time_of_the_first_pod_may_be_unknown(output, expected):
    assert parse(**{"first-pod": [output]}).first_pod_at == expected


@pytest.mark.parametrize(
    ("first_pod_times", "days_later", "expected"),
    [
        ((NOW - 9, NOW - 1), 6, RESET),
        ((NOW - 9, NOW - 1), 8, []),
        ((NOW - 9, NOW + 30), 0, []),
        ((NOW,), 0, []),
        ((), 0, []),
    ],
)
def test_reset_is_reported_for_a_week_if_all_nodes_ran_pods_before(first_pod_times, days_later, expected):
    state = cluster(system_namespace(NOW), now=NOW + days_later * 86400)
    assert titles(replace(state, first_pod_times=first_pod_times)) == expected


def test_reset_is_reported_before_a_kubelet_registers_and_a_reinstallation_is_not(monkeypatch):
    hosts = cache.HostCache(CONNECTIONS)

    def read_titles(created_at, first_pod_at):
        survey = HostSurvey((replace(server_host("node1"), first_pod_at=first_pod_at),))
        monkeypatch.setattr(cache, "survey_hosts", Mock(return_value=survey))
        return titles(hosts.annotate(replace(cluster(system_namespace(created_at)), nodes=()), Job("test")))

    assert read_titles(created_at=NOW - 100, first_pod_at=NOW - 900) == RESET
    assert read_titles(created_at=NOW - 50, first_pod_at=NOW - 40) == []


def test_missing_datastore_is_reported_until_it_is_seen_again(monkeypatch):
    surveys = [WITHOUT_DATASTORE, HostSurvey((), {"node1": "No route."}), HostSurvey((server_host("node1"),))]
    monkeypatch.setattr(cache, "survey_hosts", Mock(side_effect=surveys))
    monkeypatch.setattr(cache, "RETRY_SECONDS", 0)
    hosts = cache.HostCache(CONNECTIONS)
    missing = ["The K3s datastore on node1 is missing"]
    assert [titles(hosts.annotate(cluster(), Job("test"))) for _survey in surveys] == [missing, missing, []]


@pytest.mark.parametrize(("node", "harms"), [("node1", [Harm.DATA_LOSS]), ("node2", [Harm.DATA_LOSS]), ("node3", [])])
def test_no_server_may_reboot_while_one_lacks_its_datastore(monkeypatch, node, harms):
    monkeypatch.setattr(datastore, "survey_hosts", Mock(return_value=WITHOUT_DATASTORE))
    effects = datastore.check_datastores(cluster(servers=2), CONNECTIONS, frozenset({node}), Job("test"))
    assert [effect.harm for effect in effects] == harms


def test_certificates_are_not_renewed_by_restarting_a_server_without_its_datastore():
    with pytest.raises(InvalidInput, match="datastore on node1 is missing"):
        plan_renew_certificates(WITHOUT_DATASTORE, "office")
