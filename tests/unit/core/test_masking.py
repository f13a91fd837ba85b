"""Secrets in commands and in the audit log are masked centrally, whichever subsystem built the plan."""

import json
import shlex
from pathlib import Path

import pytest

from nasclustergui.core.command import Command
from nasclustergui.core.masking import is_secret_name, mask_secret_patterns
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.plan_json import undo_plan_json
from nasclustergui.local.audit import AuditEntry, AuditLog

SECRET = "Zq7hunter2Zq7hunter2Zq7"
COMMANDS = [
    "docker service create app:1 --token %s --port 80",
    "docker service create redis:7 redis-server --requirepass %s",
    "docker service create app:1 --db-password=%s",
    "docker service create app:1 --license-key %s",
    "docker service create app:1 --stripe-key %s",
    "docker service create app:1 -token %s",
    "docker service create --detach app:1 --secret %s",
    "docker service update --env-add STRIPE_KEY=%s web",
    "docker service update --env-add=GITLAB_TOKEN=%s web",
    "docker service update --env-add NONCE_SALT=%s web",
    "docker service update --env-add DATABASE=postgres://app:%s@db/app web",
    "docker service update --env-add REPO=https://%s@git.example.org/a web",
    "docker service update --env-add HOOK=https://example.org/h?sig=%s web",
    "docker service update --env-add HOOK=https://hooks.slack.com/services/%s web",
    "Post https://push.example.org/%s?priority=high&template=yes&title=a failed",
    "docker service create app:1 curl -u admin:%s http://localhost/",
    "docker service create app:1 redis-cli -a %s ping",
    "docker service create app:1 mysqladmin -p%s ping",
]
HARMLESS = [
    "etcdctl user add --no-password backup",
    "sh -c 'exec \"$@\"' sh docker service create --detach --name web --secret db --replicas 2 web:1",
    "docker service create --secret source=db_password,target=db --name vault secret-store:2",
    "docker service update --secret-rm db_password --secret-add api_token web",
    "docker login --password-stdin registry.example.org",
    "docker service create --env DB_PASSWORD_FILE=/run/secrets/db --env SSH_PUBLIC_KEY=abc web:1",
    "docker service create --name mysql -p 3306:3306 mysql:8",
    "ETCDCTL_KEY=/etc/etcd/pki/node.key",
    "ETCD_INITIAL_CLUSTER_TOKEN=nasclustergui-lab",
    "etcdctl --client-key /etc/etcd/client.key get /cluster/tokens",
    "gluster volume set secrets performance.cache-size 1GB",
    "gluster volume set data ssl.private-key /etc/ssl/gluster.key",
    "sh -c 'token=$1; echo \"$token\"' sh",
]


@pytest.mark.parametrize("line", COMMANDS)
def test_command_is_shown_masked_but_sent_unmasked(line: str) -> None:
    command = Command(tuple(shlex.split(line % SECRET)))
    assert shlex.split(str(command)) == shlex.split(line % "***")
    assert SECRET in command.unmasked_command_line()
    assert command.has_secret


@pytest.mark.parametrize("line", COMMANDS)
def test_command_is_masked_as_plain_text(line: str) -> None:
    assert SECRET not in mask_secret_patterns(line % SECRET)


@pytest.mark.parametrize("line", HARMLESS)
def test_command_without_secrets_is_unchanged(line: str) -> None:
    command = Command(tuple(shlex.split(line)))
    assert str(command) == command.unmasked_command_line()
    assert not command.has_secret


def test_secrets_within_one_argument() -> None:
    assert SECRET not in str(Command(("docker", "run", "app:1", "sh", "-c", f"serve --token {SECRET}")))
    assert SECRET not in str(Command(("env", "docker", "run", "app:1", "sh", "-c", f"serve --token {SECRET}")))
    assert SECRET not in str(Command(("docker", "run", "--env", f"APP_KEY=two words\n{SECRET}", "app:1")))
    assert SECRET not in str(Command(("gluster", "volume", "set", "data", "auth.password", SECRET)))


def test_secret_values_in_etcd_transaction() -> None:
    text = 'mod("/smtp/password") = "7"\nvalue("/smtp/password") = "%s"\nput -- "/smtp/password" "%s"\nput "/a" "b"'
    assert mask_secret_patterns(text % ("old", r"new \" one")) == text % ("***", "***")


def test_secret_references_in_compose_document_are_kept() -> None:
    document = json.dumps({"secrets": {"db": {"name": "shop_db"}}, "web": {"secrets": [{"source": "db"}]}})
    assert mask_secret_patterns(document) == document
    assert mask_secret_patterns(json.dumps({"secrets": {"db": SECRET}})) == '{"secrets": "***"}'


def test_switch_without_value_is_not_masked_in_text() -> None:
    assert mask_secret_patterns("etcdctl user add --no-password backup") == "etcdctl user add --no-password backup"


def test_names_that_end_in_key() -> None:
    assert all(map(is_secret_name, ["APP_KEY", "stripeKey", "mail-key", "REDISCLI_AUTH", "DB_PW", "SECRET_KEY_BASE"]))
    assert not any(map(is_secret_name, ["key", "monkey", "PUBLIC_KEY", "host_key", "APP_KEY_FILE", "nas.key"]))


def test_audit_log_masks_all_fields(tmp_path: Path) -> None:
    path = tmp_path / "audit.jsonl"
    command = f"serve --token {SECRET}"
    AuditLog(path).write(AuditEntry("result", "lab", title=f"Set APP_KEY={SECRET}", command=command, output=command))
    stored = json.loads(path.read_text())
    assert stored["title"] == "Set APP_KEY=***"
    assert stored["command"] == "serve --token '***'"
    assert stored["output"] == "serve --token ***"


@pytest.mark.parametrize(
    ("undo_argument", "old_value", "kept"),
    [("MODE=a", "MODE=a", True), (f"APP_KEY={SECRET}", "", False), ("MODE=a", f"APP_KEY={SECRET}", False)],
)
def test_an_undo_plan_with_a_secret_is_not_stored(
    tmp_path: Path, undo_argument: str, old_value: str, kept: bool
) -> None:
    undo = Command(("configure", undo_argument))
    step = Step(
        "Configure",
        "node1",
        Command(("configure", "MODE=b")),
        "nodes",
        undo_command=undo,
        driver_args={"was": old_value},
    )
    path = tmp_path / "audit.jsonl"
    AuditLog(path).write(AuditEntry("start", "lab", back=undo_plan_json(Plan("Configure", "lab", (step,)))))
    assert SECRET not in path.read_text()
    assert ("back" in json.loads(path.read_text())) is kept
