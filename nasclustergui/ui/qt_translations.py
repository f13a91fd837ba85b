"""Show Qt's own texts in the application's language: context menus, file dialogs, month and day names."""

from PySide6.QtCore import QCoreApplication, QLibraryInfo, QLocale, QTranslator
from PySide6.QtGui import QKeySequence

from nasclustergui.core.i18n import language


def install_qt_translations(app: QCoreApplication) -> None:
    """Install Qt's translations. Call this once, before any widget is created."""
    if QLocale().name()[:2] != language():  # Otherwise keep the system locale with its region, such as de_AT
        QLocale.setDefault(QLocale(language()))
    translator = QTranslator(app)
    if translator.load(f"qtbase_{language()}", QLibraryInfo.path(QLibraryInfo.LibraryPath.TranslationsPath)):
        app.installTranslator(translator)


def native_shortcut_text(keys: str) -> str:
    """Return a shortcut as it is labelled on the keyboard: in German, "Ctrl+J" becomes "Strg+J"."""
    return QKeySequence(keys).toString(QKeySequence.SequenceFormat.NativeText)


def with_shortcut(description: str, keys: str) -> str:
    """Return a tooltip such as "Settings (Ctrl+,)", which on macOS reads "Settings (⌘,)". `keys` may be empty."""
    return f"{description} ({native_shortcut_text(keys)})" if keys else description
