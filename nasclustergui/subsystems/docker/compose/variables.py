"""The variables available to a stack's Compose files, with a record of those that were used."""

from collections.abc import Mapping

from nasclustergui.subsystems.docker.compose.env_files import Assignment


class ComposeVariables:
    """External values (from the dialog, `--var` or the shell) take precedence over `.env`.

    Attributes:
        used_external_values: The external values that were referenced, directly or through `.env`.
        unset_names: The referenced names that have neither a value nor a default, in order.
    """

    def __init__(self, external: Mapping[str, str], dotenv: Mapping[str, Assignment]) -> None:
        self._external = external
        self._dotenv = dotenv
        self._seen: set[str] = set()
        self.values = {name: assignment.value for name, assignment in dotenv.items()} | dict(external)
        self.used_external_values: dict[str, str] = {}
        self.unset_names: dict[str, None] = {}

    def get_and_mark_used(self, name: str) -> str | None:
        """Return a variable's value, and record that the stack depends on it."""
        pending = [name]
        while pending:
            current = pending.pop()
            if current in self._seen:
                continue
            self._seen.add(current)
            if current in self._external:
                self.used_external_values[current] = self._external[current]
            elif current in self._dotenv:
                self.unset_names.update(dict.fromkeys(self._dotenv[current].unset_references))
                pending += self._dotenv[current].references
        return self.values.get(name)
