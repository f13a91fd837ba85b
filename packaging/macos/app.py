"""Assembles the .app for one architecture: Python, the application and its dependencies."""

import os
import plistlib
import re
import shutil
import sys
from pathlib import Path

from bundle import icons, parts, runtime, trim
from macos import checks, closure, macho

HERE = Path(__file__).resolve().parent
APP = "NAS Cluster GUI"
RECORDING_TYPE = "org.nasclustergui.recording"
MIN_MACOS = "15.0"  # what the libraries of PySide6 are built for, although its wheel is tagged for 13
PROCESSORS = {"arm64": ("aarch64", macho.ARM64), "x86_64": ("x86_64", macho.X86_64)}
LIBPYTHON = f"libpython{parts.PYTHON}.dylib"
CONDA_PLATFORMS = {"arm64": "osx-arm64", "x86_64": "osx-64"}
NOT_SHIPPED = ("_test*", "_ctypes_test*", "xx*", "_xx*", "_curses*", "_tkinter*", "readline*")  # extension modules


def build(name: str) -> Path:
    """Build and check the unsigned .app. `name` is a key of PROCESSORS."""
    arch, processor = PROCESSORS[name]
    os.environ["MACOSX_DEPLOYMENT_TARGET"] = MIN_MACOS  # uv selects the wheels by it
    app = parts.empty_dir(parts.BUILD / "macos" / name) / f"{APP}.app" / "Contents"
    home = app / "Resources" / "python"
    packages = home / "lib" / f"python{parts.PYTHON}"  # on sys.path even without `site`
    packages.mkdir(parents=True)
    overrides = "".join(path.read_text() for path in (HERE / "pyside.txt", HERE / f"{name}.txt") if path.exists())
    parts.install_application(packages, f"{arch}-apple-darwin", overrides)
    _trim(packages)
    parts.compile_modules(packages)
    archive = home / "lib" / f"python{parts.PYTHON.replace('.', '')}.zip"
    environment = parts.conda_environment(HERE / f"python-{name}.lock", CONDA_PLATFORMS[name])
    runtime.write_library_archive(environment / "lib" / packages.name, archive)
    _install_python(app, packages, runtime.PythonRuntime(environment))
    _strip_architectures(app, processor)
    _build_launcher(app, f"{arch}-macos.{MIN_MACOS}")
    _write_metadata(app)
    problems = [
        *closure.problems(app, processor),
        *closure.version_problems(app, MIN_MACOS),
        *checks.certificate_store_problems(archive, packages),
        *checks.entitlement_problems(app),
        *checks.info_plist_problems(app),
    ]
    if problems:
        sys.exit("\n".join(problems))
    return app.parent


def _trim(packages: Path) -> None:
    trim.remove_development_files(packages)
    qt = packages / "PySide6"
    trim.remove_unused_qt_modules(qt)
    trim.remove_unused_qt_plugins(qt / "Qt" / "plugins", qt / "Qt" / "translations")
    trim.remove(path for path in (qt / "Qt").iterdir() if path.name not in ("lib", "plugins", "translations"))
    trim.remove(path for path in qt.iterdir() if path.is_dir() and path.name != "Qt")
    trim.remove(path for path in qt.iterdir() if path.is_file() and not path.suffix)  # tools
    trim.remove([*qt.glob("Qt/plugins/imageformats/libqpdf*"), *qt.glob("Qt/plugins/platforms/libqminimal*")])
    trim.remove_unused_libraries(lambda: _libraries(packages), lambda: closure.needed(packages))
    for framework in qt.glob("Qt/lib/*.framework"):
        if (framework / "Versions" / "A" / framework.stem).exists():
            _restore_links(framework)
        else:
            trim.remove([framework])


def _restore_links(framework: Path) -> None:
    """Create the symlinks that macOS expects in a framework, which wheels cannot contain."""
    trim.remove([framework / "Resources"])  # the wheel has a copy instead of the link
    (framework / "Versions" / "Current").symlink_to("A")
    for name in ("Resources", framework.stem):
        (framework / name).symlink_to(f"Versions/Current/{name}")


def _libraries(packages: Path) -> list[Path]:
    """Return the libraries that are only loaded as dependencies of other files."""
    return [*packages.glob("PySide6/*.dylib"), *packages.glob("PySide6/Qt/lib/*.framework/Versions/A/Qt*")]


def _install_python(app: Path, packages: Path, python: runtime.PythonRuntime) -> None:
    """Copy Python's binaries. The extension modules search for their libraries two directories above their own."""
    source = python.environment / "lib"
    all_modules = (source / packages.name / "lib-dynload").glob("*.so")
    modules = {path for path in all_modules if not any(map(path.match, NOT_SHIPPED))}
    python.copy(modules, packages / "lib-dynload")
    python.copy(runtime.with_dependencies(modules, source, _own_libraries) - modules, packages.parent)
    python.copy(runtime.with_dependencies([source / LIBPYTHON], source, _own_libraries), app / "Frameworks")
    python.write_licences(app / "Resources" / "python" / "LICENSE.txt")
    shutil.copy(parts.ROOT / "LICENSE", app / "Resources" / "LICENSE.txt")


def _own_libraries(binary: Path) -> list[str]:
    """Return the file names of the libraries that a binary of conda-forge does not take from macOS."""
    libraries = macho.read(binary.read_bytes()).libraries
    return [library.removeprefix("@rpath/") for library in libraries if library.startswith("@rpath/")]


def _strip_architectures(app: Path, processor: int) -> None:
    """Remove the code for other architectures, which halves the size."""
    for path in closure.binaries(app):
        path.write_bytes(macho.extract_slice(path.read_bytes(), processor))


def _build_launcher(app: Path, target: str) -> None:
    (app / "MacOS").mkdir()
    python = parts.tool_dir(HERE / "tools.txt") / "python"
    flags = ("-target", target, "-Os", "-s", "-o", app / "MacOS" / "nasclustergui", HERE / "launcher.c")
    libpython = ("-Wl,-rpath,@executable_path/../Frameworks", app / "Frameworks" / LIBPYTHON)
    parts.run(python, "-m", "ziglang", "cc", *flags, *libpython)


def _write_metadata(app: Path) -> None:
    icon = parts.ROOT / "resources" / "icons" / "app.svg"
    sizes = {size for _name, size in icons.ICNS_TYPES + icons.ICNS_DOUBLE}
    (app / "Resources" / "app.icns").write_bytes(icons.icns({size: icons.png(icon, size) for size in sizes}))
    (app / "PkgInfo").write_text("APPL????")
    (app / "Info.plist").write_bytes(plistlib.dumps(info_plist(parts.version())))


def info_plist(version: str) -> dict[str, object]:
    """Return the contents of Info.plist."""
    numbers = re.match(r"\d+(\.\d+){0,2}", version)
    return {
        "CFBundleDevelopmentRegion": "en",
        "CFBundleDisplayName": APP,
        "CFBundleDocumentTypes": [
            {
                "CFBundleTypeName": "Cluster recording",
                "CFBundleTypeRole": "Viewer",
                "LSHandlerRank": "Owner",
                "LSItemContentTypes": [RECORDING_TYPE],
            }
        ],
        "CFBundleExecutable": "nasclustergui",
        "CFBundleIconFile": "app.icns",
        "CFBundleIdentifier": "org.nasclustergui.NasClusterGui",
        "CFBundleInfoDictionaryVersion": "6.0",
        "CFBundleLocalizations": ["en", "de"],  # the languages of Qt's and the system's dialogs
        "CFBundleName": APP,
        "CFBundlePackageType": "APPL",
        "CFBundleShortVersionString": version,
        "CFBundleVersion": numbers[0] if numbers else "0",
        "LSApplicationCategoryType": "public.app-category.utilities",
        "LSMinimumSystemVersion": MIN_MACOS,
        "NSHighResolutionCapable": True,
        "NSLocalNetworkUsageDescription": "It connects to the nodes of your clusters.",
        "NSPrincipalClass": "NSApplication",
        "NSSupportsAutomaticGraphicsSwitching": True,
        "UTExportedTypeDeclarations": [
            {
                "UTTypeConformsTo": ["public.data"],
                "UTTypeDescription": "Cluster recording",
                "UTTypeIdentifier": RECORDING_TYPE,
                "UTTypeTagSpecification": {"public.filename-extension": ["nasrec"]},
            }
        ],
    }
