"""The state of the shares in recordings and incident bundles."""

import json
from contextlib import closing
from dataclasses import replace
from pathlib import Path

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.probes import Endpoint, EndpointStatus, ProbeResult, ProbesState
from nasclustergui.recording.answers import dump_masked
from nasclustergui.recording.bundle import BundleDraft
from nasclustergui.recording.event_stream import EVENT_STREAM, EventBatch, read_batch, serialize_batch
from nasclustergui.recording.file import RecordedAnswer, RecordingFile, StreamEntry
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.playback import Playback
from nasclustergui.recording.smb_identities import SmbAnonymizer
from nasclustergui.subsystems.share.domain.diagnosis import domain_problems
from nasclustergui.subsystems.share.domain.endpoints import domain_probes
from nasclustergui.subsystems.share.model.accounts import SambaAccount
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.subsystem import SHARE
from tests.plans.domain import JOINED, LOOKUP, REALM
from tests.support.shares import NODE, NODES, OFFICE, PROFILE, READ_AT, UNHEALTHY, share, with_nodes


def test_state_is_recorded_whole() -> None:
    assert from_json_data(ShareState, json.loads(dump_masked(UNHEALTHY))) == UNHEALTHY


def test_anonymized_bundle_names_no_user_or_domain(tmp_path: Path) -> None:
    names = {"realm": "MEYER.LAN", "workgroup": "MEYER", "netbios name": "SAMBA", "idmap config meyer : backend": "rid"}
    body = dump_masked(with_nodes(OFFICE, *NODES, global_parameters={**NODE.global_parameters, **names}))
    source = tmp_path / "kept.nasrec"
    target = tmp_path / "sent.nasrec"
    with closing(RecordingFile.create(source, recording_metadata(PROFILE))) as file:
        file.add([RecordedAnswer("share", "state", READ_AT, READ_AT + 60, body)], {})
    with closing(BundleDraft(PROFILE, READ_AT, READ_AT + 60, [source], tmp_path / "audit.jsonl")) as draft:
        anonymizer = draft.create_anonymizer()
        draft.save(target, anonymizer=anonymizer)
    with closing(Playback([target])) as playback:
        sent = playback.latest_answer("share", "state").body
    assert [name for name in (b"alice", b"bob", b"meyer") if name in sent.lower()] == []
    state = from_json_data(ShareState, json.loads(sent))
    assert state.sessions[0].user == anonymizer.replacements["alice"]
    assert (SHARE.version(state), SHARE.problems(state)) == ("Samba 4.22.11", ())


def test_names_are_hidden_in_events_logs_and_audit_entries_without_breaking_them() -> None:
    accounts = tuple(map(SambaAccount, ("info", "done", "nas")))
    state = replace(with_nodes(OFFICE, *NODES, samba_accounts=accounts), shares=(share("x", users=("CORP\\jörg",)),))
    answer = RecordedAnswer("share", "state", READ_AT, READ_AT, dump_masked(state))
    hide = SmbAnonymizer([answer], replaced_elsewhere=["nas-1"])
    text = "CORP\\Jörg opened .recycle-alice on nas-1 for bob."
    hidden = "{corp}\\{jörg} opened .recycle-{alice} on nas-1 for {bob}.".format(**hide.replacements)

    batch = serialize_batch(EventBatch(READ_AT, plan_events=(Event(READ_AT, Severity.INFO, text),)))
    (event,) = read_batch(StreamEntry(READ_AT, hide(EVENT_STREAM, batch))).plan_events
    assert (event.severity, event.title) == (Severity.INFO, hidden)
    log_entry = json.dumps(["journal", 6, "smbd", text]).encode()
    assert json.loads(hide("logs nas-1", log_entry)) == ["journal", 6, "smbd", hidden]
    audit_entry = json.dumps({"outcome": "done", "command": text}).encode()
    assert json.loads(hide("audit", audit_entry)) == {"outcome": "done", "command": hidden}


def test_domain_is_hidden_in_probes_and_their_causes() -> None:
    hide = SmbAnonymizer([RecordedAnswer("share", "state", READ_AT, READ_AT, dump_masked(JOINED))], [])
    probes = tuple(domain_probes(JOINED.nodes[0], 445))
    endpoint = Endpoint("share/smb/team", "SMB share", "team", probes)
    status = EndpointStatus(endpoint, tuple(ProbeResult(probe, READ_AT, ()) for probe in probes))
    causes = tuple(domain_problems({"node1": replace(LOOKUP, controllers=())}))
    sent = hide("state", dump_masked(ProbesState((status,), causes)))
    assert REALM not in sent.decode().upper()
    assert len(from_json_data(ProbesState, json.loads(sent)).endpoints[0].results) == len(probes)
