"""The `consul login` command."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.table import print_message
from nasclustergui.console.terminal import ask_secret, print_stderr, read_password_file
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.prompts import LoginPrompt, PromptAnswer
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.remote.consul.token import TOKEN_VARIABLE, normalize_token
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul.model import AclResource
from nasclustergui.subsystems.consul.subsystem import CONSUL
from nasclustergui.subsystems.consul.wording import missing_rights_text


def log_in(session: Session, options: Namespace) -> Exit:
    """Read a token from the terminal or a file, and store it if Consul knows it."""
    manager = session.require_manager(CONSUL)
    store = SecretStore()
    _require_keyring(store)
    credentials = StoreOrPromptCredentials(store, partial(_ask_for_token, options.token_file))
    access = run_query(session, _("Log in to Consul"), partial(manager.log_in, credentials))
    _require_keyring(store)
    if missing_rights := missing_rights_text(access, AclResource):
        print_stderr(missing_rights)
    return print_message(options, {"restricted": access.restricted_resources}, _("The token is stored in the keyring."))


def _ask_for_token(file: str, prompt: LoginPrompt) -> PromptAnswer:
    if file:
        return PromptAnswer(normalize_token(read_password_file(file)), remember=True)
    if (answer := ask_secret(prompt)) is None:
        raise InvalidInput(_("No token was entered."), hint=_("Without a terminal, use --token-file."))
    return PromptAnswer(answer.secret, remember=True)


def _require_keyring(store: SecretStore) -> None:
    if store.keyring_error:
        hint = _("Enter it when prompted, or set the environment variable {name}.").format(name=TOKEN_VARIABLE)
        raise NasError(_("The token cannot be stored without a keyring."), hint=hint, details=store.keyring_error)
