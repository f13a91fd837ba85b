"""A subsystem outside the package can use, assign and override members under their earlier names."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path
from textwrap import dedent

import pytest

from tests.support.source import PACKAGE

pytestmark = pytest.mark.extended

_SETUP = """
import os, nasclustergui
os.environ["QT_QPA_PLATFORM"] = "offscreen"
nasclustergui.adds_aliases_on_import = False
from nasclustergui.deprecated import install_aliases
install_aliases()
"""


def run_with_aliases(script: str) -> None:
    """Run the script in its own process, so that the aliases cannot hide an earlier name from other tests."""
    subprocess.run([sys.executable, "-c", _SETUP + dedent(script)], cwd=PACKAGE.parent, check=True)


def test_keywords_and_replace() -> None:
    run_with_aliases("""
        from dataclasses import replace
        from nasclustergui.core.command import Command
        from nasclustergui.core.events import Problem, Severity
        from nasclustergui.subsystem import NodeComponent

        command = Command(("ring",), lock="bell")
        assert command.lock == command.lock_name == "bell"
        assert replace(command, lock="tower").lock_name == "tower"
        assert Problem("key", Severity.INFO, "Title", todo="Ring").advice == "Ring"
        assert NodeComponent("node1")._replace(vital=True).outage_affects_users
    """)


def test_class_level_defaults() -> None:
    run_with_aliases("""
        from nasclustergui.core.errors import NodeError

        class NotRung(NodeError):
            sent = False

        assert NodeError.sent is True and NotRung.sent is False
        error = NotRung("node1", "Silent")
        assert error.may_have_been_sent is False
        error.sent = True
        assert error.may_have_been_sent is True
    """)


def test_overrides_in_mixins_and_properties_can_call_super() -> None:
    run_with_aliases("""
        from nasclustergui.core.errors import NasError
        from nasclustergui.subsystem import Manager

        class Ringing:
            def with_details(self, state, job):
                return super().with_details(state, job) + " rings"

        class Bell(Ringing, Manager):
            def read(self, job):
                return "bell"

        class LoudBell(Bell):
            def with_details(self, state, job):
                return super().with_details(state, job) + " loudly"

        class LoudError(NasError):
            @property
            def with_hint(self):
                return super().with_hint.upper()

        assert Bell().read_slow_details("bell", None) == "bell rings"
        assert LoudBell().read_slow_details("bell", None) == "bell rings loudly"
        assert Manager.with_details(LoudBell(), "bell", None) == "bell"
        assert LoudError("Cracked").message_with_hint == "CRACKED"
    """)


def test_lazy_hook_finds_its_function_under_the_earlier_name(tmp_path: Path) -> None:
    (tmp_path / "bell").mkdir()
    (tmp_path / "bell" / "manager.py").write_text("def connect(cluster): return 'manager'\n", "utf-8")
    run_with_aliases(f"""
        import sys
        from nasclustergui.subsystem import Subsystem, lazy_hook
        sys.path.append({str(tmp_path)!r})

        class Bell(Subsystem):
            __module__ = "bell.subsystem"
            connect = lazy_hook("manager")

        assert "bell.manager" not in sys.modules
        assert Bell().create_manager(None) == "manager"
    """)


def test_signals_and_widget_members() -> None:
    run_with_aliases("""
        from PySide6.QtCore import QObject, Signal
        from nasclustergui.ui.pages.flow import Flow
        from nasclustergui.ui.pages.section import Section
        from nasclustergui.ui.widgets.parts import Label, Tree
        install_aliases(qt=True)

        class InheritingFlow(Flow):
            def __init__(self):
                QObject.__init__(self)

        class RedeclaringFlow(InheritingFlow):
            notice = Signal(str, str)

        for flow in (InheritingFlow(), RedeclaringFlow()):
            toasts = []
            flow.toast_requested.connect(lambda state, text: toasts.append(text))
            flow.notice.emit("ok", "Rung")
            assert toasts == ["Rung"], flow

        assert Section.__new__(Section).planning_error(make=lambda: None) == ""
        assert Tree.set_menu is Tree.set_context_menu_factory
        assert Label.set_role is Label.set_color_role
    """)
