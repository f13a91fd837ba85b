"""View and edit the whole HAProxy configuration."""

from functools import partial

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QPlainTextEdit, QWidget

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.text_file import TextFile
from nasclustergui.subsystems.balancer import plans
from nasclustergui.subsystems.balancer.certificates import expiry_warnings
from nasclustergui.subsystems.balancer.consequences import added_certificates
from nasclustergui.subsystems.balancer.manager import BalancerManager
from nasclustergui.subsystems.balancer.model import BalancerState, Certificate
from nasclustergui.ui.dialogs.form import ValidatingDialog
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.widgets.fields import TextArea
from nasclustergui.ui.widgets.parts import Label, button, row, stretched

_PARAGRAPH_SEPARATOR = "\u2029"  # QTextDocument's line separator


class HaproxyConfigDialog(ValidatingDialog):
    """An editor for haproxy.cfg. Raises InvalidInput if the nodes have no common configuration."""

    def __init__(
        self, state: BalancerState, profile: Profile, parent: QWidget, reader: BackgroundReader[BalancerManager]
    ) -> None:
        self._original = TextFile(plans.require_common_config(state))
        description = _("{files}, identical on all HAProxy nodes. Nothing changes until you run the plan.")
        description = description.format(
            files=summarize_names(state.configurable_hosts[0].config_files) or "haproxy.cfg"
        )
        super().__init__(
            title=_("Edit the HAProxy configuration"),
            description=description,
            profile=profile,
            size=QSize(980, 720),
            parent=parent,
        )
        self._state = state
        self._cluster = profile.name
        self._reader = reader
        self._certificates: tuple[Certificate, ...] = ()
        self.editor = TextArea(self._original.raw.decode(self._original.encoding), mono=True)
        self.editor.setAccessibleName(_("HAProxy configuration"))
        self.editor.setLineWrapMode(QPlainTextEdit.LineWrapMode.NoWrap)
        self._unedited = self.editor.document().toRawText()
        self.result_label = Label("", "body", "text_secondary", wrap=True)
        self._position = Label("", "caption", "text_muted")
        self.validate_button = button(_("Validate"), icon="square-check", on_click=self._validate)
        status = row(stretched(self.result_label), self._position, gap=12)
        self.build_layout(stretched(self.editor), status, buttons=[self.validate_button])
        self.editor.textChanged.connect(self._on_edited)
        self.editor.cursorPositionChanged.connect(self._show_position)
        self._show_position()

    def text(self) -> bytes:
        """Return the text with the original encoding and line endings. Raise InvalidInput if it cannot be encoded."""
        text = self.editor.document().toRawText()
        if text == self._unedited:
            return self._original.raw
        text = text.removesuffix(_PARAGRAPH_SEPARATOR) + _PARAGRAPH_SEPARATOR
        try:
            return text.replace(_PARAGRAPH_SEPARATOR, self._original.eol).encode(self._original.encoding)
        except UnicodeEncodeError as error:
            message = _("The file is not encoded in UTF-8 and cannot contain “{character}”.")
            raise InvalidInput(message.format(character=error.object[error.start])) from None

    def validation_error(self) -> str:
        return _("Nothing has been changed.") if self.editor.document().toRawText() == self._unedited else ""

    def make_plan(self) -> Plan:
        return plans.plan_replace_config(
            self._state, self._original.raw, self.text(), self._cluster, self._certificates
        )

    def report_planning_error(self, error: NasError) -> None:
        """Show why the configuration was rejected."""
        self.result_label.set_text(join_sentences(str(error), error.hint))

    def _on_edited(self) -> None:
        self.result_label.set_text("")
        self._certificates = ()
        self.refresh()

    def _show_position(self) -> None:
        self._position.set_text(_("Line {n}").format(n=self.editor.textCursor().blockNumber() + 1))

    def _validate(self) -> None:
        try:
            text = self.text()
        except InvalidInput as error:
            self.report_planning_error(error)
            return
        nodes = [host.node for host in self._state.configurable_hosts]
        original = self._original.raw

        def check(manager: BalancerManager, job: Job) -> tuple[Certificate, ...]:
            manager.validate(text, nodes, job)
            return manager.read_certificates(added_certificates(original, text), job)

        checked = self.editor.document().toRawText()
        self.result_label.set_text(_("Validating…"))
        self.validate_button.set_enabled(False, _("Validating…"))
        self._reader.read(self, check, partial(self._on_accepted, checked, nodes), partial(self._on_refused, checked))

    def _is_current(self, checked: str) -> bool:
        """Re-enable the button, and return whether the validated text is still the one in the editor."""
        self.validate_button.set_enabled(True, disabled_reason="")
        return checked == self.editor.document().toRawText()

    def _on_accepted(self, checked: str, nodes: list[str], certificates: tuple[Certificate, ...]) -> None:
        if self._is_current(checked):
            self._certificates = certificates
            accepted = _("HAProxy on {nodes} accepts the configuration.").format(nodes=", ".join(nodes))
            self.result_label.set_text(
                join_sentences(accepted, *(line.title for line in expiry_warnings(certificates)))
            )

    def _on_refused(self, checked: str, error: NasError) -> None:
        if self._is_current(checked):
            self.report_planning_error(error)
