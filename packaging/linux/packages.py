"""Builds the Linux packages: one installation tree, packed as .deb, .rpm and a portable file."""

import argparse
import gzip
import hashlib
import os
import platform
import re
import shutil
import time
from email.utils import formatdate
from pathlib import Path

from bundle.parts import DIST, ROOT, empty_dir, require_commands, run, version
from linux.frozen import BUILD, HERE, freeze, write_texts
from linux.portable import render_template, write_portable

TREE = BUILD / "tree"
ID = "org.nasclustergui.NasClusterGui"
MAINTAINER = "Stumpf.Works and the NAS Cluster GUI contributors", "packages@nasclustergui.invalid"


def main(argv: list[str]) -> int:
    parser = argparse.ArgumentParser(prog="packaging/build linux", description="Builds packages into dist/.")
    parser.add_argument("kinds", nargs="*", metavar="deb|rpm|run", help="the formats to build (default: all)")
    parser.add_argument("--quick", action="store_true", help="use faster, weaker compression (for tests)")
    options = parser.parse_args(argv)
    kinds = {"deb": build_deb, "rpm": build_rpm, "run": build_portable}
    wanted = options.kinds or list(kinds)
    if unknown := set(wanted) - set(kinds):
        parser.error(f"unknown package format “{min(unknown)}”")
    require_commands({"objdump": "binutils", "git": "git"} | ({"rpmbuild": "rpm"} if "rpm" in wanted else {}))
    DIST.mkdir(exist_ok=True)
    fill_tree()
    for kind in wanted:
        package = kinds[kind](options.quick)
        print(f"{package.relative_to(ROOT)}  {package.stat().st_size / 1e6:.1f} MB", flush=True)
    return 0


def source_date() -> int:
    """Return the Unix time of the last commit, which makes builds reproducible."""
    return int(os.environ.get("SOURCE_DATE_EPOCH") or run("git", "-C", ROOT, "log", "-1", "--format=%ct"))


def fill_tree() -> None:
    """Put all files at their installed paths."""
    empty_dir(TREE)
    share = TREE / "usr" / "share"
    day = time.strftime("%Y-%m-%d", time.gmtime(source_date()))
    program = TREE / "usr" / "lib" / "nasclustergui"
    program.parent.mkdir(parents=True)
    freeze().replace(program)
    for path in program.rglob("*"):
        if path.is_file() and not path.is_symlink():
            path.chmod(0o755 if path.parent == program else 0o644)
    (TREE / "usr" / "bin").mkdir()
    (TREE / "usr" / "bin" / "nasclustergui").symlink_to("../lib/nasclustergui/nasclustergui")
    doc_dir = share / "doc" / "nasclustergui"
    doc_dir.mkdir(parents=True)
    write_texts(doc_dir, day, program)
    copy_file(doc_dir / "nasclustergui.1.gz", share / "man" / "man1" / "nasclustergui.1.gz")
    (doc_dir / "nasclustergui.1.gz").unlink()
    (doc_dir / "changelog.gz").write_bytes(gzip.compress((ROOT / "CHANGELOG.md").read_bytes(), mtime=0))
    copy_file(ROOT / "resources" / "icons" / "app.svg", share / "icons/hicolor/scalable/apps/nasclustergui.svg")
    copy_file(HERE / f"{ID}.desktop", share / "applications" / f"{ID}.desktop")
    copy_file(HERE / "mime.xml", share / "mime" / "packages" / f"{ID}.xml")
    metainfo = share / "metainfo" / f"{ID}.metainfo.xml"
    metainfo.parent.mkdir()
    metainfo.write_text(render_template(f"{ID}.metainfo.xml", VERSION=version(), DATE=day), "utf-8")


def copy_file(source: Path, target: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(source, target)


def build_deb(quick: bool) -> Path:
    """Build the package for Debian 12 and later."""
    tree = empty_dir(BUILD / "deb")
    release = f"{version()}-1"
    shutil.copytree(TREE, tree, dirs_exist_ok=True, symlinks=True, copy_function=os.link)
    architecture = run("dpkg", "--print-architecture").strip()
    name = os.environ.get("DEBFULLNAME", MAINTAINER[0])
    address = os.environ.get("DEBEMAIL", MAINTAINER[1])
    maintainer = f"{name} <{address}>"
    changelog = (
        f"nasclustergui ({release}) stable; urgency=medium\n\n"
        f"  * Release {version()}; see changelog.gz for details.\n\n"
        f" -- {maintainer}  {formatdate(source_date())}\n"
    )
    doc_dir = tree / "usr" / "share" / "doc" / "nasclustergui"
    (doc_dir / "changelog.Debian.gz").write_bytes(gzip.compress(changelog.encode(), mtime=0))
    copy_file(HERE / "lintian-overrides", tree / "usr" / "share" / "lintian" / "overrides" / "nasclustergui")
    files = [path for path in sorted(tree.rglob("*")) if path.is_file() and not path.is_symlink()]
    values = {"VERSION": release, "ARCHITECTURE": architecture, "MAINTAINER": maintainer}
    (tree / "DEBIAN").mkdir()
    (tree / "DEBIAN" / "control").write_text(render_template("control", **values, SIZE=installed_size(files)), "utf-8")
    sums = (f"{hashlib.md5(path.read_bytes()).hexdigest()}  {path.relative_to(tree)}\n" for path in files)
    (tree / "DEBIAN" / "md5sums").write_text("".join(sums), "utf-8")
    package = DIST / f"nasclustergui_{release}_{architecture}.deb"
    flags = ("-Zzstd", "-z3") if quick else ("-Zxz",)
    run("dpkg-deb", "--root-owner-group", *flags, "--build", tree, package, env=reproducible_environment())
    return package


def installed_size(files: list[Path]) -> int:
    """Return the size in KiB, rounded up per file as Debian does."""
    return sum(-(-path.stat().st_size // 1024) for path in files)


def reproducible_environment() -> dict[str, str]:
    return {**os.environ, "SOURCE_DATE_EPOCH": str(source_date())}


def build_rpm(quick: bool) -> Path:
    """Build the package for Fedora. rpmbuild derives its dependencies from the libraries it links to."""
    top = empty_dir(BUILD / "rpm")
    bundled = {re.split(r"\.so|\.abi3", path.name)[0] for path in (TREE / "usr" / "lib").rglob("*.so*")}
    spec = top / "nasclustergui.spec"
    names = "|".join(sorted(re.escape(name) for name in bundled if name.startswith("lib")))
    spec.write_text(render_template("rpm.spec", VERSION=version(), TREE=TREE, BUNDLED=names), "utf-8")
    payload = "w3.zstdio" if quick else "w19.zstdio"
    run(
        "rpmbuild",
        "-bb",
        "-D",
        f"_topdir {top}",
        "-D",
        f"_binary_payload {payload}",
        spec,
        env=reproducible_environment(),
    )
    (package,) = top.glob("RPMS/*/*.rpm")
    return package.replace(DIST / package.name)


def build_portable(quick: bool) -> Path:
    """Build a single file that can run in place or install itself."""
    package = DIST / f"nasclustergui-{version()}-{platform.machine()}.run"
    write_portable(TREE, package, version(), source_date(), quick=quick)
    return package
