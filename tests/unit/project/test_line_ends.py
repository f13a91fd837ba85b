"""What is sent to the nodes has Unix line ends, however the checkout was made."""

import shutil
import subprocess
from pathlib import Path

import pytest

from nasclustergui.core import resources

ROOT = Path(__file__).parents[3]


@pytest.mark.skipif(not shutil.which("git"), reason="needs git")
def test_checkout_with_autocrlf_has_the_same_resources(tmp_path: Path) -> None:
    def git(*words: str) -> None:
        subprocess.run(("git", "-c", "core.autocrlf=true", *words), cwd=tmp_path, check=True, capture_output=True)

    shutil.copy(ROOT / ".gitattributes", tmp_path)
    for folder in ("backup", "heartbeat"):
        shutil.copytree(ROOT / "resources" / folder, tmp_path / folder, ignore=shutil.ignore_patterns("__pycache__"))
    contents = {file: file.read_bytes() for file in tmp_path.rglob("*") if file.is_file()}
    git("init")
    git("add", ".")
    git("checkout-index", "--all", "--prefix=checkout/")
    for file, content in contents.items():
        assert b"\r" not in content
        assert (tmp_path / "checkout" / file.relative_to(tmp_path)).read_bytes() == content


def test_script_that_was_saved_with_crlf_is_sent_with_line_feeds(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "crlf.sh").write_bytes(b"# comment\r\necho one\r\necho two\r\n")
    monkeypatch.setattr(resources, "bundled_path", tmp_path.joinpath)
    assert resources.load_script("crlf.sh") == "echo one\necho two\n"
