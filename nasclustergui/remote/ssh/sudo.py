"""Runs commands as root through sudo. The password is sent to its standard input, and only when it prompts for it."""

import re
import secrets
import time
from collections import OrderedDict
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import SudoRefused
from nasclustergui.core.i18n import _
from nasclustergui.core.threads import AdaptiveSemaphore, Deadline
from nasclustergui.local.credentials import CredentialCache
from nasclustergui.remote.ssh.script_loader import READY_MARKER, loader_for, loader_input

MAX_REMEMBERED_COMMANDS = 512  # Command lines that are remembered as needing the password.
# Seconds after which sudo is asked for a root shell again, so that a change of the sudoers file takes effect.
ROOT_SHELL_LIFETIME = 1800.0
# `cat` shows that the shell may start programs, which sudoers can forbid with NOEXEC.
ROOT_SHELL = Command(("sh", "-c", f"cat /dev/null && echo {READY_MARKER} >&2 && exec sh -s", "nasclustergui-queries"))
_READY_LINE = f"{READY_MARKER}\n".encode()
_NEEDS_PASSWORD = re.compile(r"a password is required|interactive authentication is required|terminal is required")
_TTY_PATTERN = re.compile(r"must have a tty")
_WRONG_PASSWORD = re.compile(
    r"incorrect password attempt|Authentication failed|no password was provided|Maximum \d+ incorrect"
)
_NOT_ALLOWED = re.compile(r"not in the sudoers file|is not allowed to|may not run sudo|I'm sorry .*\. I'm afraid")
_BROKEN_SUDO_MESSAGE = re.compile(
    r"must be owned by uid 0|no new privileges|effective uid is not 0|unable to initialize|no valid sudoers"
)


class PromptRepeated(Exception):
    """The command prompted a second time, so the first answer was wrong. Internal to `remote/`."""


@dataclass(frozen=True)
class StderrPrompt:
    """A prompt that a command prints on stderr, and its answer.

    Attributes:
        prompt_text: The prompt's text. It and everything before it are removed from the output.
        get_answer: Returns the reply, including its newline. Never shown.
        is_for_password: Whether a repetition means that the answer was wrong.
        next_prompt: The prompt that follows. The command's input is held back until that one is answered too, since
            sudo may read ahead when it reads the password.
    """

    prompt_text: bytes
    get_answer: Callable[[], bytes]
    is_for_password: bool = True
    next_prompt: StderrPrompt | None = None

    def with_following(self) -> list[StderrPrompt]:
        return [self, *(self.next_prompt.with_following() if self.next_prompt else ())]


Execute = Callable[[str, bytes, StderrPrompt | None], Result]  # Takes a command line, its input and a prompt to answer.


class Sudo:
    """Runs commands as root on one node. Thread-safe.

    A command is first tried with `sudo -n`. If that needs a password, the command has not run, and it is repeated with
    `sudo -k -S`: -k forces a prompt despite cached credentials, and -S reads the password from stdin. The password is
    sent only after the prompt, so a command never receives it as its own input. After a wrong password there are no
    further attempts until `forget_refusal`, as they could lock the account.

    A long script is passed through the loader of `script_loader`. If sudo refuses that, the command is tried as it is,
    since the sudoers file may allow its program but no shell.
    """

    def __init__(self, node: str, credentials: CredentialCache) -> None:
        self._node = node
        self._credentials = credentials
        self._needs_password: OrderedDict[tuple[str, ...], None] = OrderedDict()
        self._refusal: SudoRefused | None = None
        self._verify_slot = AdaptiveSemaphore(1)
        self._password_verified = False
        self._no_shell_until = 0.0  # Monotonic time.

    def forget_refusal(self) -> None:
        self._refusal = None
        self._no_shell_until = 0.0

    def start_root_shell(self, user: str, host: str, execute: Execute, deadline: Deadline) -> bool:
        """Have `execute` start a root shell, and return whether sudo allowed it. Never asks for the password."""
        if time.monotonic() < self._no_shell_until:
            return False
        ready = StderrPrompt(_READY_LINE, lambda: b"", is_for_password=False)
        with suppress(SudoRefused):
            if not self._run(ROOT_SHELL, user, host, execute, deadline, never_prompt=True, ready=ready).status:
                return True
        self._note_refused_shell(ROOT_SHELL)
        return False

    def _note_refused_shell(self, shell: Command) -> None:
        """Ask for no shell for a while, as each refusal is logged. A missing password is not such a refusal."""
        if self._password_verified or shell.argv not in self._needs_password:
            self._no_shell_until = time.monotonic() + ROOT_SHELL_LIFETIME

    def run(
        self,
        command: Command,
        user: str,
        host: str,
        execute: Execute,
        deadline: Deadline,
        *,
        never_prompt: bool = False,
    ) -> Result:
        """Run a command as root, using `execute` to run command lines. Raises SudoRefused and the errors of `execute`.

        With `never_prompt`, only send a password that was accepted before.
        """
        loader = loader_for(command)
        is_shell = command.argv[0] == "sh"
        if loader is not None and (is_shell or time.monotonic() >= self._no_shell_until):
            was_loaded = False

            def load() -> bytes:
                nonlocal was_loaded
                was_loaded = True
                return loader_input(command)

            ready = StderrPrompt(_READY_LINE, load, is_for_password=False)
            try:
                return self._run(loader, user, host, execute, deadline, never_prompt=never_prompt, ready=ready)
            except SudoRefused:
                if is_shell or was_loaded:
                    raise
                self._note_refused_shell(loader)
        return self._run(command, user, host, execute, deadline, never_prompt=never_prompt, ready=None)

    def _run(
        self,
        command: Command,
        user: str,
        host: str,
        execute: Execute,
        deadline: Deadline,
        *,
        never_prompt: bool,
        ready: StderrPrompt | None,
    ) -> Result:
        """Pass a command to sudo as it is. `ready` is the prompt that the command prints once it runs."""
        if command.argv not in self._needs_password:
            result = execute(f"sudo -n -- {command.unmasked_command_line()}", command.stdin_with_secret(), ready)
            sudo_error = _sudo_error_text(result)
            if not _NEEDS_PASSWORD.search(sudo_error):
                return self._check_result(result, sudo_error, user, host)
            self._remember(command.argv)
        if never_prompt and not self._password_verified:
            raise self._error(_("user {user} needs a password for sudo").format(user=user), hint="", details="")
        self._verify_password(user, host, execute, deadline)
        return self._with_password(
            arguments=f"-- {command.unmasked_command_line()}",
            stdin=command.stdin_with_secret(),
            user=user,
            host=host,
            execute=execute,
            ready=ready,
        )

    def _remember(self, argv: tuple[str, ...]) -> None:
        self._needs_password[argv] = None
        if len(self._needs_password) > MAX_REMEMBERED_COMMANDS:
            self._needs_password.popitem(last=False)

    def _verify_password(self, user: str, host: str, execute: Execute, deadline: Deadline) -> None:
        """Ask for the password and test it in one thread at a time, so that a wrong one is sent only once."""
        if self._password_verified:
            return
        self._verify_slot.acquire(deadline)
        try:
            if self._refusal is not None:
                raise self._refusal.with_traceback(None)
            if not self._password_verified:
                started = time.monotonic()
                self._credentials.get_or_prompt("sudo_password", user, host)
                deadline.extend(time.monotonic() - started)
                self._with_password(arguments="-v", stdin=b"", user=user, host=host, execute=execute)
                self._password_verified = True
        finally:
            self._verify_slot.release()

    def _with_password(
        self, arguments: str, stdin: bytes, user: str, host: str, execute: Execute, ready: StderrPrompt | None = None
    ) -> Result:
        password = self._credentials.get_or_prompt("sudo_password", user, host)
        if not password:
            hint = _("Reconnect to enter it. For unattended use, allow sudo without a password or log in as root.")
            raise self._refuse(_("user {user} needs a password for sudo").format(user=user), hint)
        mark = f"[{secrets.token_hex(8)}]"
        prompt = StderrPrompt(
            mark.encode(), lambda: password.reveal().encode("utf-8", "surrogateescape") + b"\n", next_prompt=ready
        )
        try:
            result = execute(f"sudo -k -S -p {mark!r} {arguments}", stdin, prompt)
        except PromptRepeated:
            raise self._wrong_password_error(user, host, details="") from None
        return self._check_result(result, _sudo_error_text(result), user, host)

    def _check_result(self, result: Result, sudo_error: str, user: str, host: str) -> Result:
        """Return the result, or raise SudoRefused if sudo refused to run the command."""
        if not sudo_error:
            return result
        if _WRONG_PASSWORD.search(sudo_error):
            raise self._wrong_password_error(user, host, sudo_error)
        if _TTY_PATTERN.search(sudo_error):
            message = _("sudo requires a terminal")
            hint = _("Remove “requiretty” for {user} from the node's sudoers file.").format(user=user)
        elif _NOT_ALLOWED.search(sudo_error):
            message = _("user {user} is not allowed to run commands as root").format(user=user)
            hint = _("Allow it in the node's sudoers file, or log in as another user.")
        elif _BROKEN_SUDO_MESSAGE.search(sudo_error):
            message = _("sudo is not working")
            hint = _("Check the sudo installation on the node.")
        else:
            return result
        raise self._error(message, hint, sudo_error)

    def _wrong_password_error(self, user: str, host: str, details: str) -> SudoRefused:
        self._credentials.forget_rejected("sudo_password", user, host)
        self._password_verified = False
        hint = _("Reconnect to enter it again. It is not retried automatically, to avoid locking the account.")
        return self._refuse(_("the sudo password for {user} was rejected").format(user=user), hint, details)

    def _refuse(self, message: str, hint: str, details: str = "") -> SudoRefused:
        """Create the error that all commands needing the password will raise until `forget_refusal`."""
        self._refusal = self._error(message, hint, details)
        return self._refusal

    def _error(self, message: str, hint: str, details: str) -> SudoRefused:
        return SudoRefused(self._node, message, hint=hint, details=details)


def _sudo_error_text(result: Result) -> str:
    """Return sudo's own error message, or "" if it ran the command."""
    if result.status == 127 and "sudo" in result.stderr and not result.stdout:
        return "unable to initialize: " + result.stderr.strip()
    if result.status != 1 or result.stdout:
        return ""
    patterns = (_NEEDS_PASSWORD, _TTY_PATTERN, _WRONG_PASSWORD, _NOT_ALLOWED, _BROKEN_SUDO_MESSAGE)
    stderr_lines = result.stderr.splitlines()
    lines = [
        line for line in stderr_lines if line.startswith(("sudo:", "sudo-rs:", "Sorry, user ")) or _is_denial(line)
    ]
    return "\n".join(line for line in lines if any(pattern.search(line) for pattern in patterns))


def _is_denial(line: str) -> bool:
    return bool(re.match(r"\S+ is not in the sudoers file|I'm sorry ", line))
