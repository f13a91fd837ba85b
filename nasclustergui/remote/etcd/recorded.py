"""A decorator for etcd reads whose results are stored in recordings and replayed from them."""

import json
from collections.abc import Callable
from functools import wraps
from typing import TYPE_CHECKING, Any, Concatenate

from nasclustergui.core.codec import to_json_data, type_hints
from nasclustergui.core.job import Job

if TYPE_CHECKING:
    from nasclustergui.remote.etcd.session import EtcdSession


_IGNORED_ARGUMENTS = ("job", "timeout_seconds")  # Arguments that do not affect the result.


def record_and_replay[C: "EtcdSession", **P, T](read: Callable[Concatenate[C, P], T]) -> Callable[Concatenate[C, P], T]:
    """Decorate a function or method that takes the client first and returns plain data.

    Recordings identify the call by the function's name and its keyword arguments' names, so these must not change.
    """

    @wraps(read)
    def wrapper(client: C, /, *args: P.args, **options: P.kwargs) -> T:
        def request_key() -> str:
            arguments: list[Any] = [to_json_data(argument) for argument in args if not isinstance(argument, Job | None)]
            arguments += [
                f"{name}={to_json_data(value)}" for name, value in options.items() if name not in _IGNORED_ARGUMENTS
            ]
            return " ".join([read.__name__, *(json.dumps(argument) for argument in arguments)])

        return client.recorded_call(
            request_key, lambda: type_hints(read)["return"], lambda: read(client, *args, **options)
        )

    return wrapper
