"""A gateway as other people configure it, the application's plans against it, and boto3 as the judge."""

import base64
import hashlib
import json
from collections.abc import Callable
from dataclasses import replace
from typing import Any

import boto3
import pytest
from botocore.config import Config
from botocore.exceptions import ClientError

from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind
from nasclustergui.subsystems.ceph.s3 import user_plans
from nasclustergui.subsystems.ceph.s3.new_key import read_new_access
from nasclustergui.subsystems.ceph.subsystem import CEPH
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.services import ceph

GATEWAY_NODE = 2
ENDPOINT = "http://10.77.0.12:7480"
TIMEOUT = 300
REALM_OPTIONS = ("--rgw-realm=company", "--rgw-zonegroup=europe", "--rgw-zone=basement")
_START_GATEWAY = """
set -e
directory=/var/lib/ceph/radosgw/ceph-rgw.node{n}
mkdir -p $directory
ceph auth get-or-create client.rgw.node{n} mon 'allow rw' osd 'allow rwx' mgr 'allow r' -o $directory/keyring
chown -R ceph:ceph $directory
systemctl enable --now ceph-radosgw@rgw.node{n}
"""


def start_gateway(lab: Lab, n: int = GATEWAY_NODE, *, in_realm: bool = False) -> None:
    """Start a gateway by hand, with the defaults or in a realm, zonegroup and zone of which none is the default."""
    if in_realm:
        for arguments in (
            "realm create",
            "zonegroup create --master",
            "zone create --master",
            "period update --commit",
        ):
            lab.exec(1, "radosgw-admin", *arguments.split(), *REALM_OPTIONS, timeout=TIMEOUT)
        settings = (option.removeprefix("--").replace("-", "_").replace("=", " ") for option in REALM_OPTIONS)
        ceph.run_commands(lab.spec, *(f"config set client.rgw.node{n} {setting}" for setting in settings))
    lab.sh(n, _START_GATEWAY.format(n=n), timeout=TIMEOUT)
    assert wait_until(lambda: "rgw" in ceph.query(lab.spec, "status")["servicemap"]["services"], TIMEOUT, pause=2)


def s3_client(key_id: str, secret: str, endpoint: str = ENDPOINT, **options: Any) -> Any:
    config = Config(
        read_timeout=TIMEOUT, s3={"addressing_style": "path"}, proxies={}, request_checksum_calculation="when_required"
    )
    return boto3.client(
        "s3",
        endpoint_url=endpoint,
        region_name="us-east-1",
        aws_access_key_id=key_id,
        aws_secret_access_key=secret,
        config=config,
        **options,
    )


def md5_argument(body: bytes) -> dict[str, str]:
    """Return the checksum that an upload to a bucket with object lock needs."""
    return {"ContentMD5": base64.b64encode(hashlib.md5(body, usedforsecurity=False).digest()).decode()}


def refusal_of(request: Callable[..., object], **arguments: object) -> str:
    """Send a request that must fail, and return the gateway's error code."""
    with pytest.raises(ClientError) as caught:
        request(**arguments)
    return caught.value.response["Error"]["Code"]


class S3Admin:
    """Runs plans as the command line does."""

    def __init__(self, lab: Lab, session: Session) -> None:
        self.lab = lab
        self.session = session
        self.manager = session.require_manager(CEPH)

    def state(self) -> CephState:
        """Read until the listing has succeeded, which takes too long now and then on a busy machine."""
        states = []

        def is_listed() -> bool:
            states.append(self.manager.read_once(Job("read")))
            store = states[-1].object_store
            return bool(states[-1].daemons_of(DaemonKind.GATEWAY)) and not store.error and not store.usage_error

        assert wait_until(is_listed, TIMEOUT, pause=1), states[-1].object_store
        return states[-1]

    def plan(self, plan_function: Callable[..., Plan], *arguments: object, **keywords: object) -> Plan:
        return plan_function(self.state(), *arguments, self.session.profile.name, **keywords)

    def run(self, plan_function: Callable[..., Plan], *arguments: object, **keywords: object) -> Plan:
        plan = self.plan(plan_function, *arguments, **keywords)
        self.execute(plan)
        return plan

    def execute(self, plan: Plan) -> None:
        """Run the plan as it is. `state` has just read its input."""
        fixed = replace(plan, rebuild_recipe=None)
        self.session.executor.run(fixed, Job(plan.title), typed_confirmation=plan.confirmation_name)

    def run_for_key(self, plan_function: Callable[..., Plan], subject: object) -> tuple[str, Any]:
        """Run a plan that creates a key. Return its ID, and a client that uses it."""
        plan = self.run(plan_function, subject, user_plans.new_key_id())
        state = plan.rebuild_recipe.args[0]
        access = read_new_access(self.manager, state, user_plans.created_key(plan), plan.cluster, Job("read"))
        assert access.url == ENDPOINT
        return access.key_id, s3_client(access.key_id, access.secret_text)

    def create_user(self, name: str) -> tuple[str, Any]:
        return self.run_for_key(user_plans.plan_create_user, user_plans.UserSpec(name))

    def problem_titles(self) -> list[str]:
        return [problem.title for problem in CEPH.problems(self.state(), ()) if problem.key.startswith("ceph/s3/")]

    def radosgw_admin(self, *arguments: str) -> Any:
        zone = self.state().object_store.zone
        options = REALM_OPTIONS if zone.realm else ()
        output = self.lab.exec(1, "radosgw-admin", *arguments, *options, timeout=TIMEOUT).stdout
        return json.loads(output) if output.strip() else None
