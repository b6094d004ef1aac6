"""Reads the parameters and body fields of each route from a node's OpenAPI document."""

from collections.abc import Iterator
from typing import Any

# In place of a value: one that has every field.
EVERYTHING = object()


class API:
    def __init__(self, document: dict[str, Any]) -> None:
        self._schemas: dict[str, Any] = document["components"]["schemas"]
        self.routes: dict[str, Any] = {
            f"{method.upper()} {path}": operation
            for path, operations in document["paths"].items()
            for method, operation in operations.items()
        }
        self.field_names: set[str] = set(_property_names(document))

    def parameters(self, route: str, places: tuple[str, ...] = ("query", "header")) -> set[str]:
        return {parameter["name"] for parameter in self.routes[route]["parameters"] if parameter["in"] in places}

    def bodies(self, route: str) -> dict[str, Any]:
        """The schema of each media type."""
        content = self.routes[route].get("requestBody", {}).get("content", {})
        return {media: form["schema"] for media, form in content.items()}

    def fields(self, schema: Any, owner: str, value: Any = EVERYTHING, is_nested: bool = False) -> Iterator[str]:
        """The fields that `value` sets to something other than zero, false or empty.

        A nested type that has a name, such as `Alert`, is listed under that name wherever it occurs.
        """
        if "$ref" in schema:
            name = schema["$ref"].rpartition("/")[2]
            yield from self.fields(self._schemas[name], name if is_nested else owner, value, is_nested)
        for choice in schema.get("anyOf", []):
            yield from self.fields(choice, owner, value, is_nested)
        if "items" in schema:
            for item in value if isinstance(value, list) else [value] if value is EVERYTHING else []:
                yield from self.fields(schema["items"], owner, item, is_nested)
        for name, member in schema.get("properties", {}).items():
            if content := value.get(name) if isinstance(value, dict) else value is EVERYTHING and value:
                yield f"{owner} {name}"
                yield from self.fields(member, f"{owner} {name}", content, is_nested=True)


def _property_names(node: Any) -> Iterator[str]:
    if isinstance(node, dict):
        yield from node.get("properties", {})
    for child in node.values() if isinstance(node, dict) else node if isinstance(node, list) else []:
        yield from _property_names(child)
