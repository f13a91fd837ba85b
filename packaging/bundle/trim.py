"""Removes files that the application never loads: unused Qt modules, development tools, headers and tests."""

import shutil
from collections.abc import Callable, Iterable
from pathlib import Path

QT_MODULES = ("QtCore", "QtGui", "QtWidgets", "QtSvg", "QtOpenGL", "QtOpenGLWidgets")  # the last two for pyqtgraph
QT_PLUGINS = ("platforms", "styles", "imageformats", "iconengines")
# Only the translations of Qt's standard dialogs are needed.
QT_TRANSLATIONS = "qtbase_*.qm"
DEVELOPMENT_FILES = (
    *("bin", "conftest.py", "**/tests", "**/*.pyi", "**/*.pxd", "**/*.h", "**/*.lib", "**/*.a", "**/*.typed"),
    *("PySide6/*.exe", "PySide6/*.json", "*/include", "numpy/f2py", "numpy/_pyinstaller", "numpy/random/lib"),
    *("numpy/_core/lib", "lxml/includes", "lxml/isoschematron", "pyqtgraph/examples", "pyqtgraph/opengl"),
)


def remove(paths: Iterable[Path]) -> None:
    """Remove files, links and directories, ignoring those that no longer exist."""
    for path in list(paths):
        if path.is_dir() and not path.is_symlink():
            shutil.rmtree(path)
        else:
            path.unlink(missing_ok=True)


def remove_development_files(packages: Path) -> None:
    for pattern in DEVELOPMENT_FILES:
        remove(packages.glob(pattern))


def remove_unused_qt_modules(qt: Path) -> None:
    """Remove the Python bindings of Qt modules that the application does not import."""
    bindings = (path for path in qt.glob("Qt*.*") if path.suffix in (".pyd", ".so"))
    remove(path for path in bindings if path.name.partition(".")[0] not in QT_MODULES)


def remove_unused_qt_plugins(plugins: Path, translations: Path) -> None:
    remove(path for path in plugins.iterdir() if path.name not in QT_PLUGINS)
    remove(set(translations.iterdir()) - set(translations.glob(QT_TRANSLATIONS)))


def remove_unused_libraries(libraries: Callable[[], Iterable[Path]], needed: Callable[[], set[Path]]) -> None:
    """Remove unreferenced libraries repeatedly, until every remaining one is needed by another file."""
    while unused := set(libraries()) - needed():
        remove(unused)
