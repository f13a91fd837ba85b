"""What a new node gets of the cluster's UPS configuration."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.power.ups import files
from nasclustergui.cluster.power.ups.model import AttachedUpsSpec, UpsExtensionFacts, UpsLogin, UpsSettings
from nasclustergui.cluster.power.ups.new_nodes import extend_ups
from nasclustergui.core.errors import InvalidInput
from nasclustergui.machines.ups import NutState
from nasclustergui.subsystem.rebuild import NodeIdentity
from tests.recorded.power_states import NAMES, RUNNING, monitoring, power_facts, ups_facts

POWER = power_facts(RUNNING)


@pytest.fixture
def spec() -> AttachedUpsSpec:
    return AttachedUpsSpec("node1", options=("ignorelb", "override.battery.charge.low=40"))


@pytest.fixture
def settings(spec: AttachedUpsSpec) -> UpsSettings:
    primary = UpsLogin("ups@192.0.2.9", files.PRIMARY_USER, spec.primary_password, is_primary=True)
    texts = files.shutdown_files(POWER, "node1", is_primary=True) | {
        "/etc/nut/upsmon.conf": files.monitor_line(primary).reveal(),
        "/etc/nut/upsd.users": files.server_users(spec).reveal(),
        files.DRIVER_COPY: "\n".join(files.driver_settings(spec)),
    }
    return files.parse_ups_settings("node1", texts)


def with_new_node(settings: UpsSettings, new: NutState, status: str = "OL") -> UpsExtensionFacts:
    nut = dict.fromkeys(NAMES, monitoring(status)) | {"node3": new}
    return UpsExtensionFacts(("node3",), settings, POWER, nut, ups_facts().addresses)


def test_the_server_gives_the_secondary_login(spec, settings):
    assert settings.login == UpsLogin("ups@192.0.2.9", files.SECONDARY_USER, spec.secondary_password)
    assert files.stage_seconds(POWER).items() <= settings.stage_seconds.items()
    assert files.parse_driver_settings("node3", settings.driver_settings).options == spec.options


def test_only_the_new_node_changes(spec, settings):
    steps = extend_ups(with_new_node(settings, NutState())).steps
    assert {step.node for step in steps} == {"node3"}
    assert spec.secondary_password.reveal() not in str([(step.command.argv, step.command.stdin) for step in steps])
    assert not extend_ups(with_new_node(settings, monitoring())).steps


def test_an_interrupted_replacement_of_the_server_still_redirects_the_others(settings):
    facts = replace(with_new_node(settings, monitoring(), status=""), former=NodeIdentity("old", ("192.0.2.9",)))
    logins = {step.node: step.command.stdin_secret for step in extend_ups(facts).steps if step.command.stdin_secret}
    assert logins.keys() == set(NAMES) - {"node3"}
    assert all(f"ups@{facts.addresses['node3'][0]} " in line.reveal() for line in logins.values())


@pytest.mark.parametrize("status", ["OB", "OL FSD"])
def test_refused_while_upsmon_might_shut_the_node_down(settings, status):
    with pytest.raises(InvalidInput, match="UPS ups@nut"):
        extend_ups(with_new_node(settings, NutState(), status))


def test_own_configuration_is_kept_but_verified(settings):
    extension = extend_ups(with_new_node(settings, NutState(foreign_files=("/etc/nut/upsmon.conf",))))
    assert not extension.steps
    assert extension.consequences
    assert extension.postconditions
