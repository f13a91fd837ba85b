"""The checks of the macOS packages, tested on small generated files."""

import hashlib
import json
import plistlib
import struct
import sys
import zipfile
import zlib
from pathlib import Path

import pytest

from nasclustergui.recording import RECORDING_SUFFIX

ROOT = Path(__file__).parents[3]
sys.path.append(str(ROOT / "packaging"))

from macos import app, checks, closure, developer_id, dmg, macho, signature

PAGE = 4096


def load_command(number: int, text: str) -> bytes:
    """Return a Mach-O load command with a path after its fields."""
    skip = 12 if number == 0x8000001C else 24
    data = text.encode() + b"\0"
    data += bytes(-len(data) % 8)
    return struct.pack("<III", number, skip + len(data), skip) + bytes(skip - 12) + data


def binary(*libraries: str, rpaths: tuple[str, ...] = (), processor: int = macho.ARM64, signed: bool = True) -> bytes:
    """Return a minimal Mach-O library: load commands and page hashes only."""
    commands = [load_command(0x0C, name) for name in libraries] + [load_command(0x8000001C, path) for path in rpaths]
    commands.append(struct.pack("<6I", 0x32, 24, 1, 13 << 16 | 2 << 8, 0, 0))
    if signed:
        commands.append(struct.pack("<4I", 0x1D, 16, 2 * PAGE, 500))
    table = b"".join(commands)
    head = b"\xcf\xfa\xed\xfe" + struct.pack("<7I", processor, 0, 6, len(commands), len(table), 0, 0)
    code = (head + table).ljust(2 * PAGE, b"\0")
    return code + (_signature(code) if signed else b"")


def _signature(code: bytes) -> bytes:
    pages = [hashlib.sha256(code[at : at + PAGE]).digest() for at in range(0, len(code), PAGE)]
    fields = struct.pack(">9I4BI", 0xFADE0C02, 44 + 64, 0x20400, 2, 44, 0, 0, len(pages), len(code), 32, 2, 0, 12, 0)
    return struct.pack(">5I", 0xFADE0CC0, 500, 1, 0, 20) + fields + b"".join(pages)


def universal(arm: bytes, intel: bytes) -> bytes:
    """Return a universal binary for both architectures."""
    rows = struct.pack(">5I", macho.ARM64, 0, 100, len(arm), 0)
    rows += struct.pack(">5I", macho.X86_64, 3, 100 + len(arm), len(intel), 0)
    return (b"\xca\xfe\xba\xbe" + struct.pack(">I", 2) + rows).ljust(100, b"\0") + arm + intel


def write(contents: Path, files: dict[str, bytes]) -> Path:
    for name, data in files.items():
        (contents / name).parent.mkdir(parents=True, exist_ok=True)
        (contents / name).write_bytes(data)
    return contents


def test_library_dependencies_are_read() -> None:
    found = macho.read(binary("/usr/lib/libSystem.B.dylib", "@rpath/a.dylib", rpaths=("@loader_path/lib",)))
    wanted = ("/usr/lib/libSystem.B.dylib", "@rpath/a.dylib")
    assert found == macho.Binary(macho.ARM64, wanted, ("@loader_path/lib",), (13, 2))


def test_extracting_one_architecture_leaves_it_unchanged() -> None:
    arm = binary("a")
    intel = binary("b", processor=macho.X86_64)
    assert macho.extract_slice(universal(arm, intel), macho.ARM64) == arm
    assert macho.extract_slice(universal(arm, intel), macho.X86_64) == intel
    assert macho.extract_slice(arm, macho.ARM64) == arm
    with pytest.raises(ValueError, match="other processors"):
        macho.extract_slice(universal(arm, intel), 7)


def test_only_executables_and_libraries_count_as_binaries(tmp_path: Path) -> None:
    java = b"\xca\xfe\xba\xbe\0\0\0\x34"
    write(
        tmp_path,
        {"a.dylib": binary(), "b.so": universal(binary(), binary()), "C.class": java, "d.txt": b"", "e": b"\xcf"},
    )
    (tmp_path / "link").symlink_to("a.dylib")
    assert [path.name for path in closure.binaries(tmp_path)] == ["a.dylib", "b.so"]


def test_dependencies_must_be_inside_the_app(tmp_path: Path) -> None:
    contents = write(
        tmp_path / "Contents",
        {
            "MacOS/nas": binary("@executable_path/../Frameworks/python.dylib", "/System/Library/Frameworks/AppKit"),
            "Frameworks/python.dylib": binary("/usr/lib/libSystem.B.dylib"),
            "Resources/Qt.so": binary("@rpath/core.dylib", rpaths=("@loader_path/none", "@loader_path/lib")),
            "Resources/lib/core.dylib": binary(),
        },
    )
    assert list(closure.problems(contents, macho.ARM64)) == []
    write(tmp_path, {"outside.dylib": binary()})
    bad = {
        "a.so": binary("@loader_path/../../outside.dylib"),
        "b.so": binary("/Library/Python"),
        "c.so": binary("@rpath/x"),
        "d.so": binary("/usr/lib/lib/libssl.3.dylib"),  # conda-forge's prefix
    }
    write(contents / "Resources", bad)
    found = list(closure.problems(contents, macho.ARM64))
    assert [line.split(",")[0] for line in found] == [
        "Resources/a.so needs @loader_path/../../outside.dylib",
        "Resources/b.so needs /Library/Python",
        "Resources/c.so needs @rpath/x",
        "Resources/d.so needs /usr/lib/lib/libssl.3.dylib",
    ]


def test_library_for_another_architecture_is_reported(tmp_path: Path) -> None:
    write(tmp_path, {"a.so": binary(processor=macho.X86_64)})
    (problem,) = closure.problems(tmp_path, macho.ARM64)
    assert problem.startswith("a.so is for another processor")


def test_a_library_is_not_needed_by_itself(tmp_path: Path) -> None:
    write(
        tmp_path,
        {"a.dylib": binary("@rpath/a.dylib"), "b.dylib": binary("@rpath/b.dylib"), "c.so": binary("@rpath/b.dylib")},
    )
    assert closure.needed(tmp_path) == {tmp_path / "b.dylib"}


@pytest.fixture
def signed(tmp_path: Path) -> Path:
    """An .app bundle with a valid signature."""
    contents = write(tmp_path / "Contents", {"MacOS/nas": binary(), "Resources/a.py": b"a", "Info.plist": b""})
    (contents / "Resources" / "b.py").symlink_to("a.py")
    sealed = {"Resources/a.py": {"hash2": hashlib.sha256(b"a").digest()}, "Resources/b.py": {"symlink": "a.py"}}
    write(contents, {"_CodeSignature/CodeResources": plistlib.dumps({"files2": sealed})})
    assert list(signature.problems(tmp_path)) == []
    return tmp_path


def test_modified_executable_is_reported(signed: Path) -> None:
    program = signed / "Contents" / "MacOS" / "nas"
    data = bytearray(program.read_bytes())
    data[PAGE + 5] ^= 1
    program.write_bytes(data)
    assert list(signature.problems(signed)) == ["Contents/MacOS/nas is not signed, or was changed afterwards"]
    program.write_bytes(binary(signed=False))
    assert len(list(signature.problems(signed))) == 1


def test_modified_or_added_file_is_reported(signed: Path) -> None:
    write(signed / "Contents" / "Resources", {"a.py": b"other", "new.py": b""})
    found = [line.split(" ")[0] for line in signature.problems(signed)]
    assert found == ["Resources/a.py", "Resources/new.py"]


def test_info_plist_describes_the_application() -> None:
    info = plistlib.loads(plistlib.dumps(app.info_plist("0.2.0rc1")))
    assert info["CFBundleExecutable"] == "nasclustergui"
    assert (info["CFBundleShortVersionString"], info["CFBundleVersion"]) == ("0.2.0rc1", "0.2.0")
    assert info["LSMinimumSystemVersion"] == app.MIN_MACOS
    assert info["NSLocalNetworkUsageDescription"]  # without it, macOS 15 denies access to the local network


def test_library_for_a_newer_macos_is_reported(tmp_path: Path) -> None:
    write(tmp_path, {"a.so": binary()})
    assert list(closure.version_problems(tmp_path, "13.2")) == []
    assert list(closure.version_problems(tmp_path, "13.0")) == ["a.so needs macOS 13.2, not 13.0"]


@pytest.mark.parametrize(
    ("change", "problem"),
    [
        ({}, None),
        ({"NSLocalNetworkUsageDescription": ""}, "lacks NSLocalNetworkUsageDescription"),
        ({"CFBundleExecutable": "other"}, "names MacOS/other"),
        ({"CFBundleVersion": "1.0rc1"}, "one to three numbers"),
        ({"UTExportedTypeDeclarations": []}, f"declare and open the file type {app.RECORDING_TYPE}"),
    ],
)
def test_info_plist_is_checked(tmp_path: Path, change: dict[str, object], problem: str | None) -> None:
    info = plistlib.dumps(app.info_plist("1.0.0") | change)
    write(tmp_path, {"Info.plist": info, "MacOS/nasclustergui": b"", "Resources/app.icns": b""})
    assert [problem in found for found in checks.info_plist_problems(tmp_path)] == ([True] if problem else [])


def test_recordings_are_registered() -> None:
    (declaration,) = app.info_plist("1.0.0")["UTExportedTypeDeclarations"]
    assert declaration["UTTypeTagSpecification"]["public.filename-extension"] == [RECORDING_SUFFIX[1:]]


def test_entitlements_are_exactly_the_needed_ones(tmp_path: Path) -> None:
    write(tmp_path, {"QtCore.framework/QtCore": binary(), "_cffi_backend.cpython-313-darwin.so": binary()})
    assert list(checks.entitlement_problems(tmp_path)) == []
    granted = {"com.apple.security.cs.allow-unsigned-executable-memory": True, "get-task-allow": True}
    write(tmp_path, {"other.plist": plistlib.dumps(granted)})
    assert list(checks.entitlement_problems(tmp_path, tmp_path / "other.plist")) == [
        "QtCore needs the entitlement com.apple.security.cs.allow-jit",
        "nothing needs the entitlement get-task-allow",
    ]


@pytest.mark.parametrize("missing", ["", "truststore/_macos.py", "ctypes/macholib/dyld", "_ssl"])
def test_parts_of_the_certificate_store_are_checked(tmp_path: Path, missing: str) -> None:
    with zipfile.ZipFile(tmp_path / "python.zip", "w") as archive:
        for name in set(checks.STORE_MODULES) - {missing}:
            archive.writestr(f"{name}.pyc", "")
    write(tmp_path, dict.fromkeys(set(checks.STORE_PACKAGES) - {missing}, b""))
    write(tmp_path, {f"lib-dynload/{name}.so": b"" for name in set(checks.STORE_EXTENSIONS) - {missing}})
    found = checks.certificate_store_problems(tmp_path / "python.zip", tmp_path)
    assert [line.split()[0] for line in found] == missing.split()


class AppleTools:
    """Records the commands that signing runs. `ditto` creates a small bundle."""

    def __init__(self) -> None:
        self.commands: list[tuple[str, ...]] = []
        self.verdict = "Accepted"

    def run(self, *argv: str | Path) -> str:
        self.commands.append(tuple(map(str, argv)))
        if argv[0] == "ditto":
            names = ("MacOS/nasclustergui", "Resources/Qt.framework/Versions/A/Qt", "Resources/a.so")
            write(Path(argv[2], f"{app.APP}.app", "Contents"), dict.fromkeys(names, binary()))
        return json.dumps({"status": self.verdict, "id": "7"}) if "notarytool" in argv else ""


@pytest.fixture
def apple(monkeypatch: pytest.MonkeyPatch) -> AppleTools:
    tools = AppleTools()
    monkeypatch.setattr(developer_id, "_run", tools.run)
    for name in ("MACOS_CERTIFICATE", "APPLE_ID", "APPLE_TEAM", "APPLE_PASSWORD"):
        monkeypatch.setenv(name, "AAAA")
    return tools


def test_code_is_signed_from_the_inside_out_with_entitlements(apple: AppleTools) -> None:
    developer_id.sign_image(Path("a.dmg"))
    signings = {Path(command[-1]).name: command for command in apple.commands if "--sign" in command}
    assert list(signings) == ["Qt", "a.so", "Qt.framework", f"{app.APP}.app", "a.dmg"]
    assert [name for name, command in signings.items() if "runtime" not in command] == ["a.dmg"]
    assert [name for name, command in signings.items() if str(checks.ENTITLEMENTS) in command] == [f"{app.APP}.app"]
    assert [command[1] for command in apple.commands[-3:]] == ["delete-keychain", "notarytool", "stapler"]


def test_image_that_apple_rejects_fails_the_signing(apple: AppleTools) -> None:
    apple.verdict = "Invalid"
    with pytest.raises(SystemExit, match="Apple did not accept"):
        developer_id.sign_image(Path("a.dmg"))


def test_nothing_is_signed_without_a_certificate(apple: AppleTools, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MACOS_CERTIFICATE", "")
    developer_id.sign_image(Path("a.dmg"))
    assert apple.commands == []


@pytest.mark.parametrize("size", [dmg.SECTOR, dmg.CHUNK_SIZE, dmg.CHUNK_SIZE + 700])
def test_a_disk_image_unpacks_to_its_volume(tmp_path: Path, size: int) -> None:
    volume = (b"NAS cluster " * size)[:size]
    (tmp_path / "volume").write_bytes(volume)
    dmg.write(tmp_path / "volume", tmp_path / "image")
    image = (tmp_path / "image").read_bytes()
    trailer = image[-512:]
    assert trailer[:4] == b"koly"
    at, length = struct.unpack_from(">QQ", trailer, 216)
    (entry,) = plistlib.loads(image[at : at + length])["resource-fork"]["blkx"]
    (count,) = struct.unpack_from(">I", entry["Data"], 200)
    rows = [struct.unpack_from(">II4Q", entry["Data"], 204 + 40 * number) for number in range(count)]
    assert rows[-1][0] == 0xFFFFFFFF
    plain = b"".join(zlib.decompress(image[row[4] : row[4] + row[5]]) for row in rows[:-1])
    assert plain == volume + bytes(-size % dmg.SECTOR)
    assert struct.unpack_from(">I", entry["Data"], 72) == (zlib.crc32(plain),)
    assert struct.unpack_from(">Q", trailer, 492) == (len(plain) // dmg.SECTOR,)
