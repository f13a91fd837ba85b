"""Check node scripts with ShellCheck and `perl -c`: python -m tests.tools.lint_scripts [FILE…]

Without arguments, all scripts in resources/ are checked. A shell script is POSIX sh, unless its first line or a
`# shellcheck shell=bash` directive says otherwise. Warnings and errors count; remarks on style do not.
"""

import re
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

RESOURCES = Path(__file__).resolve().parents[2] / "resources"
# These scripts are sent with their comments, so a directive would show in plans.
SHELLCHECK_OPTIONS = {
    "consul/survey.sh": ("--shell=sh", "--exclude=SC3013"),  # dash has -ef and -nt
    "reboot/etcd_files.sh": ("--shell=sh", "--exclude=SC3013"),
    "monitoring/configure.sh": ("--shell=bash",),
    "monitoring/send_test_alert.sh": ("--shell=bash",),
}
# The files of the same folder that are sent before a Perl script.
PERL_LIBRARIES = {
    "balancer/haproxy.pl": ("service.pl",),
    "balancer/haproxy_files.pl": ("service.pl", "haproxy.pl"),
    "balancer/keepalived.pl": ("service.pl",),
    "balancer/keepalived_files.pl": ("service.pl", "keepalived.pl"),
    "balancer/probe_servers.pl": ("service.pl", "haproxy.pl"),
    "balancer/read.pl": ("quick_poll.pl", "service.pl", "haproxy.pl", "keepalived.pl"),
    "balancer/restore_server_states.pl": ("service.pl", "haproxy.pl"),
    "drbd/watch.pl": ("snapshot.pl",),
    "gluster/definitions.pl": ("glusterd.pl",),
    "gluster/node_sample.pl": ("glusterd.pl",),
}
_NAMES_ITS_SHELL = re.compile(r"\A#!|^# shellcheck .*shell=", re.MULTILINE)


def findings(script: Path) -> str:
    """Return what the linter objects to, or ""."""
    name = script.resolve().as_posix().removeprefix(f"{RESOURCES.as_posix()}/")
    if script.suffix == ".pl":
        parts = [*map(script.with_name, PERL_LIBRARIES.get(name, ())), script]
        source = "".join(f'#line 1 "{part}"\n{part.read_text("utf-8")}\n' for part in parts)
        return _failure_output(("perl", "-c"), stdin=source)
    default = () if _NAMES_ITS_SHELL.search(script.read_text("utf-8")) else ("--shell=sh",)
    options = SHELLCHECK_OPTIONS.get(name, default)
    return _failure_output(("shellcheck", "--format=gcc", "--severity=warning", *options, str(script)))


def _failure_output(argv: Sequence[str], stdin: str = "") -> str:
    result = subprocess.run(argv, input=stdin, capture_output=True, encoding="utf-8", check=False)
    if result.returncode == 0:
        return ""
    return result.stdout + result.stderr or f"{argv[0]} exited with status {result.returncode}\n"


def main(names: Sequence[str]) -> int:
    scripts = [Path(name) for name in names] or sorted([*RESOURCES.rglob("*.sh"), *RESOURCES.rglob("*.pl")])
    try:
        failures = [text for text in map(findings, scripts) if text]
    except FileNotFoundError as error:
        print(f"{error.filename} was not found", file=sys.stderr)
        return 1
    print(f"{''.join(failures)}{len(scripts)} scripts checked, {len(failures)} with findings")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
