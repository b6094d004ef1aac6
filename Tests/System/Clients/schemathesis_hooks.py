"""Tells schemathesis what the OpenAPI document cannot say (Tests/Scripts/api.sh)."""

import schemathesis

HEADER_BYTES_MAX = 16 * 1024


@schemathesis.hook
def filter_failure(context, failure, case, response):
    """libmicrohttpd refuses a header that does not fit its buffer with a page of its own (Docs/Protocol/HTTP.md)."""
    request = response.request
    size = len(request.url) + sum(len(name) + len(value) for name, value in request.headers.items())
    return not (response.status_code in (414, 431) and size > HEADER_BYTES_MAX)
