"""The signatures that `help()`, editors and `mock.create_autospec` see."""

import inspect
from collections.abc import Callable
from typing import Any, TypeVar, get_args

_Function = TypeVar("_Function", bound=Callable[..., Any])
_DEFAULTS: dict[tuple[str, str], object] = {("start", "instance"): 1}


def with_listed_options(function: _Function) -> _Function:
    """Shows each option in place of `**options`."""
    _set_signature(function, _listing_options(function))
    return function


def describe_method(method: Callable[..., Any], owner: str) -> None:
    """Presents the wrapper of an operation as a method that returns the result of its steps."""
    signature = _listing_options(method)
    result = get_args(signature.return_annotation)[-1]
    method.__qualname__ = f"{owner}.{method.__name__}"
    method.__annotations__ = method.__annotations__ | {"return": result}
    _set_signature(method, signature.replace(return_annotation=None if result is type(None) else result))


def _listing_options(function: Callable[..., Any]) -> inspect.Signature:
    signature = inspect.signature(function)
    *parameters, last = signature.parameters.values()
    if last.kind != last.VAR_KEYWORD:
        return signature
    [options] = get_args(last.annotation)
    for name, kind in options.__annotations__.items():
        default = _DEFAULTS.get((function.__name__, name))
        parameters.append(inspect.Parameter(name, last.KEYWORD_ONLY, default=default, annotation=kind))
    return signature.replace(parameters=parameters)


def _set_signature(function: Callable[..., Any], signature: inspect.Signature) -> None:
    function.__dict__["__signature__"] = signature
