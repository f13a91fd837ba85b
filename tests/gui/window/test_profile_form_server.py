"""Existing servers in the profile form."""

from pytestqt.qtbot import QtBot

from nasclustergui.core.profile import NodeProfile, Profile, ServerProfile
from nasclustergui.window.connection_test import subjects_to_test
from nasclustergui.window.profile_form import ProfileForm


def test_servers_are_edited_and_tested(qtbot: QtBot) -> None:
    server = ServerProfile("https://example.org/a", node="a", token=True, ca="/ca", tenant="t", node_label="host")
    profile = Profile("test", (NodeProfile("a", "a"),), prometheus=server, loki=server)
    form = ProfileForm()
    qtbot.addWidget(form)
    form.set_profile(profile)
    assert form.profile() == profile
    form.servers[0].edits["user"].setText("reader")
    assert [problem.field for problem in form.problems] == ["prometheus.user"]
    form.servers[0].edits["url"].clear()
    assert form.problems == ()
    assert subjects_to_test(form.profile()) == ("a", "service:logs")
