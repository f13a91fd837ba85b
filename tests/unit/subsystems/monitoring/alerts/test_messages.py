"""The real Prometheus and Alertmanager render every built-in rule, for mail and each chat service, in each language."""

import html
import json
import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl

import pytest
import yaml

from nasclustergui.core.i18n import _, language, languages, set_language
from nasclustergui.subsystems.monitoring.alerts.alertmanager_config import render_alertmanager_config
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import builtin_records, builtin_rules
from nasclustergui.subsystems.monitoring.alerts.causes import RECOVERED
from nasclustergui.subsystems.monitoring.alerts.config_files import render_rules_file
from nasclustergui.subsystems.monitoring.alerts.message_templates import ntfy_query
from nasclustergui.subsystems.monitoring.model import AlertRule, NamedReceiver, ReceiverKind, Receivers
from tests.support.loopback_alerting import (
    Message,
    eventually,
    http_sink,
    message,
    read_mail,
    request_json,
    running_server,
    smtp_sink,
)
from tests.support.node_scripts import node_script

pytestmark = pytest.mark.skipif(
    not all(map(shutil.which, ("prometheus", "prometheus-alertmanager", "amtool"))),
    reason="Prometheus is not installed",
)
ODD_NAME = "<b>R&D</b> {{ .Status }} *a* [b](c) $1 {"
CLUSTER = f"{ODD_NAME}\r\nBcc: eve@example.org"
SUBJECT_START = f"{ODD_NAME} Bcc: eve@example.org: "
OWN_RULE = AlertRule(f"own {ODD_NAME}", query="wear", note=ODD_NAME)
SERIAL = "WDC WD40, S/N:WX12"
NOISE = {"job": "node", "instance": "127.0.0.1:9100", "set": "1", "cause": "Health"}
LABELS = NOISE | dict.fromkeys(("share", "backup", "check"), ODD_NAME)
LABELS |= {"node": "nas3", "volume": "data", "brick": "nas3:/bricks/sdb", "device": "/dev/sdb", "disk": SERIAL}
LABELS |= {"code": "MON_DISK_LOW", "osd": "osd.2"}
LABELS |= {"pool": "vg/pool", "ups": "ups@nas1", "address": "10.0.0.9", "master": "bond0", "service": "etcd"}
FACTS = (
    ("nascluster_data_disk_failed", {name: LABELS[name] for name in ("node", "osd", "disk")}),
    ("nascluster_ceph_check", {"code": "MON_DISK_LOW"}),
    ("nascluster_certificate_expiry_seconds", {"service": "etcd", "node": "nas1", "file": "/etc/etcd/pki/node.crt"}),
    ("nascluster:share_probe_success", {"share": "team"}),
)


@pytest.fixture(params=languages())
def each_language(request: pytest.FixtureRequest) -> Iterator[None]:
    before = language()
    set_language(request.param)
    yield
    set_language(before)


def raise_alerts(
    folder: Path, rules: tuple[AlertRule, ...], *facts: tuple[str, dict[str, str]], recovers: bool = True
) -> list[Any]:
    """Return an alert of each rule, with the annotations as Prometheus fills them in."""
    (group,) = yaml.safe_load(render_rules_file(rules, CLUSTER))["groups"]
    for entry in group["rules"]:
        if entry.get("record") == RECOVERED:
            entry["expr"] = "sample" if recovers else "sample == 0"
        if "alert" in entry:
            kept = "by (node, share)" if entry["alert"] == OWN_RULE.name else "without ()"
            entry |= {"expr": f"sum {kept} (sample)", "for": "0s"}
    recorded = [
        {"record": name, "expr": "vector(1)", "labels": labels} for name, labels in (("sample", LABELS), *facts)
    ]
    (folder / "rules.yml").write_text(json.dumps({"groups": [group | {"rules": recorded + group["rules"]}]}))
    (folder / "prometheus.yml").write_text("{global: {evaluation_interval: 1s}, rule_files: [rules.yml]}")
    options = (f"--config.file={folder}/prometheus.yml", f"--storage.tsdb.path={folder}/metrics")
    with running_server("prometheus", *options) as address:

        def read_all() -> list[Any]:
            alerts = request_json(address, "/api/v1/alerts")["data"]["alerts"]
            return alerts if len(alerts) == len(rules) else []

        return [{name: alert[name] for name in ("labels", "annotations")} for alert in eventually(read_all)]


def has_native_teams() -> bool:
    version = subprocess.run(("prometheus-alertmanager", "--version"), capture_output=True, text=True, check=True)
    return [*map(int, re.findall(r"\d+", version.stdout + version.stderr)[:2])] >= [0, 28]


def deliver(folder: Path, alerts: list[Any], *, group_by: str) -> dict[str, list[Message]]:
    """Fire and resolve the alerts. Return the messages by service, as their readers see them."""
    calls: list[tuple[str, Any]] = []
    mails: list[bytes] = []
    kinds = [ReceiverKind.SLACK, ReceiverKind.DISCORD, ReceiverKind.TELEGRAM, ReceiverKind.WEBHOOK]
    kinds += [ReceiverKind.TEAMS] if has_native_teams() else []
    group_count = len({alert["labels"][group_by] for alert in alerts})

    def has_arrived(count: int) -> bool:
        services = [service for service, _body in calls]
        return min(len(mails), *map(services.count, kinds)) >= count

    with http_sink(calls) as web, smtp_sink(mails) as smtp:
        named = tuple(
            NamedReceiver(kind, kind, recipient="1", url=f"http://{web}/{kind}", token="1:a") for kind in kinds
        )
        receivers = Receivers(("anna@example.org",), smtp, "nas@example.org", tls=False, named=named)
        config = yaml.safe_load(render_alertmanager_config(receivers, "nas1", use_teams_relay=False))
        del config["inhibit_rules"]
        for route in config["route"]["routes"]:
            route |= {"routes": [], "group_by": [group_by], "group_wait": "1s", "group_interval": "1s"}
        (folder / "config.yml").write_text(json.dumps(config, ensure_ascii=False), "utf-8")
        options = (f"--config.file={folder}/config.yml", f"--storage.path={folder}", "--cluster.listen-address=")
        with running_server("prometheus-alertmanager", *options) as address:
            eventually(lambda: request_json(address, "/api/v2/receivers"))
            assert request_json(address, "/api/v2/alerts", alerts) is None
            eventually(lambda: has_arrived(group_count))
            ended = [each | {"endsAt": each["updatedAt"]} for each in request_json(address, "/api/v2/alerts")]
            assert request_json(address, "/api/v2/alerts", ended) is None
            eventually(lambda: has_arrived(2 * group_count))
    messages = {kind.value: [read_call(kind, body) for service, body in calls if service == kind] for kind in kinds}
    return messages | {"mail": [read_mail(mail) for mail in mails]}


def from_markdown(text: str) -> str:
    assert not re.search(r"(?<!\\)[*<\[]", text)
    return re.sub(r"\\(.)", r"\1", text)


def read_call(service: str, body: Any) -> Message:
    if service == "slack":
        (attachment,) = body["attachments"]
        assert "<" not in attachment["title"] + attachment["text"]
        assert "text" not in attachment["mrkdwn_in"]
        return message(html.unescape(attachment["title"]), html.unescape(attachment["text"]))
    if service == "discord":
        return message(from_markdown(body["embeds"][0]["title"]), from_markdown(body["embeds"][0]["description"]))
    if service == "telegram":
        assert not body.get("parse_mode")
        return message(*body["text"].split("\n", 1))
    if service == "webhook":  # As the relay gets it
        with node_script("monitoring", "teams_relay") as relay:
            body = relay.build_card(body)
    title, *lines = (from_markdown(block["text"]) for block in body["attachments"][0]["content"]["body"])
    return message(title, "\n".join(lines))


def render_for_ntfy(folder: Path, status: str, alerts: list[Any]) -> Message:
    """amtool stands in for ntfy. Both use Go's templates, but amtool capitalizes the JSON's fields."""
    parameters = dict(parse_qsl(ntfy_query()))
    template = f"{parameters['title']}\f{parameters['message']}".replace("truncatedAlerts", "Receiver")
    assert "reReplaceAll" not in template
    template = re.sub(r"\.(alerts|status|annotations|labels)\b", lambda field: field[0].title(), template)
    (folder / "data.json").write_text(json.dumps({"alerts": [alert | {"status": status} for alert in alerts]}))
    options = (f"--template.glob={folder}/none", f"--template.data={folder}/data.json", f"--template.text={template}")
    title, text = subprocess.check_output(("amtool", "template", "render", *options), encoding="utf-8").split("\f")
    return message(" ".join(title.split()), text)


@pytest.mark.usefixtures("each_language")
def test_every_rule_gives_sentences_in_every_service(tmp_path: Path) -> None:
    rules = (*builtin_rules().values(), OWN_RULE)
    alerts = raise_alerts(tmp_path, rules, *FACTS)
    messages = deliver(tmp_path, alerts, group_by="alertname")
    messages["ntfy"] = [
        render_for_ntfy(tmp_path, status, [each]) for status in ("firing", "resolved") for each in alerts
    ]
    mails = sorted(messages["mail"])
    assert len(mails) == 2 * len(rules)
    for service, received in messages.items():
        assert set(received) == set(mails), service
    without_outcome = [subject for subject, _lines in mails if not subject.endswith("; " + _("files remain available"))]
    assert len(without_outcome) == 4  # The start and the end of the two alarms about a share's files
    for subject, lines in mails:
        assert subject.startswith(SUBJECT_START)
        work, data, advice, detail = lines
        assert work == _("All shares work.")
        assert data.endswith(_("No copy of the data is known to be missing."))
        assert advice.endswith(".") or advice == ODD_NAME
        assert detail.endswith(".")
        words = " ".join((subject, *lines)).replace(ODD_NAME, "name")
        assert not re.search(r"[{}=<>✓]|  |FIRING|RESOLVED|127\.0\.0\.1|\bcritical\b", words), words
    failed_disk = SUBJECT_START + _("a disk in {node} has failed").format(node="nas3") + "; "
    assert [SERIAL in lines[-1] for subject, lines in mails if subject.startswith(failed_disk)] == [True, True]
    assert not any(_("no longer monitored: {event}").format(event="") in subject for subject, _lines in mails)
    failed_import = _("the import into {share} has failed or is stuck").format(share=ODD_NAME)
    assert any(failed_import in subject for subject, _lines in mails)


def test_cause_leads_its_consequences_and_the_failed_shares_are_named(tmp_path: Path) -> None:
    rules = tuple(builtin_rules()[name] for name in ("probe-failed", "node-silent", "etcd-no-quorum"))
    shares = [("nascluster:share_failed", {"share": name}) for name in ("team", ODD_NAME)]
    foreign = {"labels": {"alertname": "Fan", "node": "nas3"}, "annotations": {"summary": "A fan is slow."}}
    messages = deliver(tmp_path, [*raise_alerts(tmp_path, rules, *shares), foreign], group_by="node")
    for firing, *_later, resolved in messages.values():
        assert firing.subject == f"{SUBJECT_START}nas3 is down; some shares do not work"
        assert firing.lines[0] == f"Some shares do not work: {ODD_NAME}, team."
        assert firing.lines[2] == "Check the power and network of nas3."
        details = {"nas3 is down.", "etcd has lost its quorum.", f"{ODD_NAME} does not work.", "A fan is slow."}
        assert set(firing.lines[3:]) == details
        assert resolved.subject.startswith(f"{SUBJECT_START}nas3 is back")
        assert "✓ A fan is slow." in resolved.lines


def annotations_of(folder: Path, name: str, *facts: tuple[str, dict[str, str]], recovers: bool = True) -> Any:
    (alert,) = raise_alerts(folder, (builtin_rules()[name],), *facts, recovers=recovers)
    return alert["annotations"]


def test_alert_that_ends_without_a_recovery_has_no_good_news(tmp_path: Path) -> None:
    texts = annotations_of(tmp_path, "failover-volume-space", recovers=False)
    assert texts["resolved_event"] == "no longer monitored: failover volume data is nearly full"
    assert texts["resolved_advice"].startswith("No recovery was observed.")


def test_unavailable_volume_names_its_shares_and_the_cause_in_ceph(tmp_path: Path) -> None:
    uses = [("nascluster_probe_share", {"share": name, "volume": "data"}) for name in ("team", "plans")]
    uses.append(("nascluster_probe_share", {"share": "elsewhere", "volume": "other"}))
    facts = (("nascluster_ceph_check", {"code": "OSD_FULL"}), ("nascluster:share_failed", {"share": "team"}))
    texts = annotations_of(tmp_path, "failover-volume-down", *uses, *facts)
    assert texts["detail"] == "Failover volume data is unavailable, because Ceph is full. Its shares: plans, team."
    assert texts["advice"].endswith("do not reboot the holder.")
    assert texts["resolved_advice"] != "This needs no further action."


def test_offline_disk_is_named_by_its_serial_number(tmp_path: Path) -> None:
    assert annotations_of(tmp_path, "ceph-osd-down", FACTS[0])["detail"] == f"A disk in nas3 is offline ({SERIAL})."


def test_full_volume_names_the_share_that_has_grown(tmp_path: Path) -> None:
    grown = ("nascluster_share_recent_ratio", {"share": ODD_NAME, "volume": "data"})
    texts = annotations_of(tmp_path, "failover-volume-full", grown)
    assert texts["event"] == f"failover volume data is full, and share {ODD_NAME} has grown most"


def test_full_volume_says_what_holds_its_space(tmp_path: Path) -> None:
    held = ("nascluster_failover_volume_held_bytes", {"volume": "data", "folder": "team", "by": "snapshots"})
    assert (
        annotations_of(tmp_path, "failover-volume-full", held)["detail"]
        == "Failover volume data is full. Snapshots: 1B."
    )


def test_alarm_names_the_account_and_the_computer_and_how_sure_it_is(tmp_path: Path) -> None:
    (alert,) = raise_alerts(tmp_path, (builtin_rules()["share-encrypted"],))
    share = alert["labels"]["share"]
    labels = {"share": share, "user": ODD_NAME, "client": "10.0.0.7", "since": "2027-01-31 14:30 CET", "certain": "no"}
    texts = annotations_of(tmp_path, "share-encrypted", ("nascluster_share_alarm_files", labels))
    assert texts["event"] == f"files in share {share} may have been encrypted"
    assert texts["detail"].endswith(f"since 2027-01-31 14:30 CET. Account: {ODD_NAME}. Computer: 10.0.0.7.")


def test_reported_end_is_not_repeated_with_the_next_fault(tmp_path: Path) -> None:
    """Prometheus resends an end for 15 minutes."""
    mails: list[bytes] = []

    def alert(rule: str, ends_at: str = "2100", **labels: str) -> dict[str, Any]:
        times = {"startsAt": "2020-01-01T00:00:00Z", "endsAt": f"{ends_at}-01-01T00:00:00Z"}
        return {"labels": {"alertname": rule, **labels}, **times}

    with smtp_sink(mails) as smtp:
        receivers = Receivers(("anna@example.org",), smtp, "nas@example.org", tls=False)
        (tmp_path / "config.yml").write_text(render_alertmanager_config(receivers, "nas1"), "utf-8")
        options = (f"--config.file={tmp_path}/config.yml", f"--storage.path={tmp_path}", "--cluster.listen-address=")
        with running_server("prometheus-alertmanager", *options) as address:
            eventually(lambda: request_json(address, "/api/v2/receivers"))
            mark = alert("nascluster-ended", routine="ended", ended="node-silent", node="nas2")
            request_json(address, "/api/v2/alerts", [mark])
            eventually(lambda: request_json(address, "/api/v2/alerts"))
            old_end = alert("node-silent", "2021", node="nas2")
            request_json(address, "/api/v2/alerts", [old_end, alert("node-silent", node="nas3")])
            (mail,) = eventually(lambda: mails)
    assert read_mail(mail).lines == ("node-silent",)


def test_messages_use_only_labels_that_the_query_keeps() -> None:
    for name, record in builtin_records().items():
        texts = record.message
        kept = set(
            re.findall(r"\w+", " ".join(re.findall(r"\bby \((.*?)\)", record.metric_query or record.rule.query)))
        )
        used = {*re.findall(r"\{(\w+)\}", texts.event + texts.ending + texts.advice), *texts.labels}
        assert used <= kept or not kept, name
