"""Qt's built-in texts follow the application's language."""

import pytest
from PySide6.QtCore import QCoreApplication, QLocale, QTranslator
from PySide6.QtWidgets import QDialogButtonBox, QLineEdit

from nasclustergui.core import i18n
from nasclustergui.ui import qt_translations


@pytest.fixture
def german(qapp):
    before = QLocale()
    i18n.set_language("de")
    qt_translations.install_qt_translations(qapp)
    yield
    for translator in qapp.findChildren(QTranslator):
        QCoreApplication.removeTranslator(translator)
        translator.deleteLater()
    QLocale.setDefault(before)
    i18n.set_language("en")


def test_builtin_texts_are_german(qtbot, german) -> None:
    field = QLineEdit()
    qtbot.addWidget(field)
    menu = field.createStandardContextMenu()
    words = [action.text().replace("&", "").partition("\t")[0] for action in menu.actions()]
    assert {"Rückgängig", "Kopieren", "Einfügen", "Alles auswählen"} <= {word.strip() for word in words}
    box = QDialogButtonBox(QDialogButtonBox.StandardButton.Cancel)
    qtbot.addWidget(box)
    assert box.buttons()[0].text().replace("&", "") == "Abbrechen"
    assert QLocale().dayName(1) == "Montag"
    assert qt_translations.native_shortcut_text("Ctrl+Shift+T") == "Strg+Umschalt+T"
