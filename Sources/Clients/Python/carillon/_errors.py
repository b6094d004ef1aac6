"""The exceptions of this package. Their arguments have defaults, so that task queues can unpickle them."""

from collections.abc import Mapping
from typing import Any

from ._results import Ack, Finding, read_findings

_RATE_LIMITS: tuple[str, ...] = ("requests_per_second", "http_requests", "http_work", "batch_lines")


class CarillonError(Exception):
    """The base of this package's exceptions."""


class RefusedError(CarillonError):
    """The node refused the request, and would refuse it again. `slug` says why, such as "ended"."""

    def __init__(self, message: str, slug: str = "", field: str = "", findings: tuple[Finding, ...] = ()) -> None:
        super().__init__(message)
        self.slug: str = slug
        self.field: str = field
        self.findings: tuple[Finding, ...] = findings


class UnavailableError(CarillonError):
    """Retries did not succeed in time. The request may have been applied, and can be repeated with the same ID.

    `slug` is that of the last refusal, or empty if the node did not respond.
    """

    def __init__(self, message: str, slug: str = "", retry_after_s: float = 0) -> None:
        super().__init__(message)
        self.slug: str = slug
        self.retry_after_s: float = retry_after_s


class PausedError(UnavailableError):
    """The name can hold no more events until its app is resumed. Other names are not affected."""


class ThrottledError(UnavailableError):
    """The producer sends faster than its limits allow."""


class BatchError(CarillonError):
    """Some items of a batch failed, and the others were stored. `errors` and `acks` are keyed by the item's index."""

    def __init__(
        self, message: str, errors: Mapping[int, RefusedError | UnavailableError] | None = None,
        acks: Mapping[int, Ack] | None = None,
    ) -> None:
        super().__init__(message)
        self.errors: dict[int, RefusedError | UnavailableError] = dict(errors or {})
        self.acks: dict[int, Ack] = dict(acks or {})


class WebhookError(CarillonError):
    """A webhook request has a missing, wrong or old signature."""


def read_error(fields: Mapping[str, Any], retry_after_s: float | None = None) -> RefusedError | UnavailableError:
    """Reads a nack, problem details or a refused line. `retry_after_s` marks it as temporary even without retry_ms."""
    slug = fields.get("slug") or str(fields.get("type", "")).rpartition("/")[2]
    findings = read_findings(fields.get("findings", []))
    text = fields.get("text") or fields.get("detail") or fields.get("title", "")
    message = "\n  ".join([f"{fields.get('code')} {slug}: {text}", *map(str, findings)])
    if "retry_ms" in fields:
        retry_after_s = fields["retry_ms"] / 1000
    if slug == "draining":  # Another node can take the request immediately.
        retry_after_s = 0
    if retry_after_s is None:
        return RefusedError(message, slug, fields.get("field", ""), findings)
    if slug == "producer-limit" and fields.get("field") in _RATE_LIMITS:
        return ThrottledError(message, slug, retry_after_s)
    is_paused = (slug, fields.get("field")) == ("overloaded", "app")
    return (PausedError if is_paused else UnavailableError)(message, slug, retry_after_s)


def temporary_line_error(document: Mapping[str, Any]) -> UnavailableError | None:
    """Finds a line of a device batch that can succeed later. The whole batch is then repeated, to keep its order."""
    errors = map(read_error, document.get("errors", []))
    return next((error for error in errors if isinstance(error, UnavailableError)), None)
