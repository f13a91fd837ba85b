"""The state of the shares in recordings and incident bundles."""

import json
from contextlib import closing
from pathlib import Path

from nasclustergui.core.codec import from_plain
from nasclustergui.recording.answers import dump_masked
from nasclustergui.recording.bundle import BundleDraft
from nasclustergui.recording.file import RecordedAnswer, RecordingFile
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.playback import Playback
from nasclustergui.subsystems.share.model import ShareState
from nasclustergui.subsystems.share.subsystem import SHARE
from tests.support.shares import NODE, NODES, OFFICE, PROFILE, READ_AT, UNHEALTHY, with_nodes


def test_state_is_recorded_whole() -> None:
    assert from_plain(ShareState, json.loads(dump_masked(UNHEALTHY))) == UNHEALTHY


def test_anonymized_bundle_names_no_user_or_domain(tmp_path: Path) -> None:
    names = {"realm": "MEYER.LAN", "workgroup": "MEYER", "netbios name": "SAMBA", "idmap config meyer : backend": "rid"}
    body = dump_masked(with_nodes(OFFICE, *NODES, settings={**NODE.settings, **names}))
    source = tmp_path / "kept.nasrec"
    target = tmp_path / "sent.nasrec"
    with closing(RecordingFile.create(source, recording_metadata(PROFILE))) as file:
        file.add([RecordedAnswer("share", "state", READ_AT, READ_AT + 60, body)], {})
    with closing(BundleDraft(PROFILE, READ_AT, READ_AT + 60, [source], tmp_path / "audit.jsonl")) as draft:
        anonymizer = draft.create_anonymizer()
        draft.save(target, anonymizer=anonymizer)
    with closing(Playback([target])) as playback:
        sent = playback.answer("share", "state").body
    assert [name for name in (b"alice", b"bob", b"meyer") if name in sent.lower()] == []
    state = from_plain(ShareState, json.loads(sent))
    assert state.sessions[0].user == anonymizer.replacements["alice"]
    assert (SHARE.version(state), SHARE.problems(state)) == ("Samba 4.22.11", ())
