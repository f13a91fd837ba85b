"""Registrations in etcd, and the list of services in both stores."""

from dataclasses import replace
from unittest.mock import MagicMock

import pytest

from nasclustergui.cluster.services.plans import plan_register
from nasclustergui.cluster.services.read import consul_instances, parse_instance, read_catalog
from nasclustergui.core.errors import AlreadyInEffect, NameTaken, StoreError, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.services import ServiceDefinition
from nasclustergui.remote.keyvalue.types import KeyValue
from nasclustergui.subsystems.consul.model import AclResource, ConsulState, TokenAccess
from tests.support.consul_states import QUORUM_LOST
from tests.support.service_scenes import PROFILE, etcd_services


def test_a_registration_is_replaced_only_on_request_and_only_if_unchanged():
    with pytest.raises(AlreadyInEffect):
        plan_register(etcd_services(), ServiceDefinition("site", 8080), ["node1"], PROFILE)
    with pytest.raises(NameTaken):
        plan_register(etcd_services(), ServiceDefinition("site", 9000), ["node1"], PROFILE)
    plan = plan_register(etcd_services(), ServiceDefinition("site", 9000), ["node1"], PROFILE, replace_existing=True)
    assert 'mod("/cluster/services/site/instances/node1/site") = "7"' in plan.steps[0].command_text


def test_other_keys_of_a_service_are_not_instances():
    assert parse_instance(KeyValue(b"/cluster/services/site/version", b"3")) is None


@pytest.mark.parametrize(
    ("value", "health"),
    [
        (b'{"address": "a", "port": "80", "extra": 1}', "unchecked"),
        (b'{"address": "a", "port": 80, "check": {}}', "unknown"),
        (b'{"address": "a", "port": 80, "check": {"path": []}}', "unknown"),
        (b'{"address": "a", "port": 80, "tags": [1]}', "unknown"),
        (b'{"address": "a", "port": 70000}', "unknown"),
        (b'{"address": "", "port": 80}', "unknown"),
        (b'{"address": null, "port": 80}', "unknown"),
        (b"10.0.0.1:80", "unknown"),
        (b"[]", "unknown"),
        (b"\xff", "unknown"),
    ],
)
def test_an_instance_that_was_not_checked_is_never_passing(value, health):
    session = MagicMock(profile=PROFILE)
    session.key_value_store().get_prefix().items = [etcd_services(value).instances[0].key_value]
    session.nodes["node1"].run.side_effect = Unreachable("node1")
    assert [instance.health for instance in read_catalog(session, Job("read")).instances] == [health]


def test_a_failed_store_and_a_narrow_token_make_the_list_incomplete():
    session = MagicMock(profile=replace(PROFILE, consul=replace(PROFILE.consul, nodes=("node1",))))
    session.key_value_store.side_effect = StoreError("etcd is not responding.")
    consul = ConsulState(has_leader=True, token_access=TokenAccess(restricted_resources=(AclResource.SERVICE,)))
    session.require_manager().read.return_value = consul
    assert set(read_catalog(session, Job("read")).incomplete_reasons) == {"etcd", "consul"}


def test_nothing_is_passing_while_consul_has_no_leader():
    assert {instance.health for instance in consul_instances(QUORUM_LOST)} == {"unknown"}
