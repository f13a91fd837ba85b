"""Results are reused only while nothing but the read times changes."""

from dataclasses import replace

from nasclustergui.core.i18n import _, set_language
from nasclustergui.core.state_cache import cached_while_unchanged
from nasclustergui.subsystems.gluster.model import GlusterState

STATE = GlusterState(version="10.3", read_at=100.0, status_read_at=90.0)


def test_a_confirming_reading_reuses_the_result() -> None:
    derive = cached_while_unchanged(lambda state: [object()])
    assert derive(STATE) == derive(replace(STATE, read_at=105.0, status_read_at=104.0))


def test_another_value_argument_or_a_missing_read_time_is_derived_again() -> None:
    derive = cached_while_unchanged(lambda state, n: [state.version, bool(state.status_read_at), n])
    assert derive(STATE, 1) == ("10.3", True, 1)
    assert derive(STATE, 2) == ("10.3", True, 2)
    assert derive(replace(STATE, status_read_at=0.0), 2) == ("10.3", False, 2)
    assert derive(replace(STATE, status_read_at=0.0, version="11.1"), 2) == ("11.1", False, 2)


def test_texts_follow_the_language() -> None:
    derive = cached_while_unchanged(lambda state: [_("Nodes")])
    assert derive(STATE) == ("Nodes",)
    set_language("de")
    try:
        assert derive(STATE) == ("Knoten",)
    finally:
        set_language("en")
