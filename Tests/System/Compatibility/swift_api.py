"""The Swift API that the manual shows, read from compiled modules, and the changes that would break its users."""

import json
import re
import shutil
import subprocess
import tempfile
from collections import defaultdict
from pathlib import Path
from typing import Any

from harness import ROOT

PRODUCTS = ["CarillonClient"]
# Only what the products lead to counts here. The other types are public so that the server's modules can inline them.
DEPENDENCIES = ["LiveActivity", "Wire", "Codes", "Messaging"]
# The manual of 0.10 names these types, which no product leads to.
NAMED = ["RequestHeaders"]
IMPLICIT = {"Swift.Copyable", "Swift.Escapable", "Swift.SendableMetatype", "Swift.BitwiseCopyable"}


def symbol_graphs(modules: Path, names: list[str]) -> list[Any]:
    info = json.loads(subprocess.check_output(["swiftc", "-print-target-info"]))
    beside_compiler = Path(info["paths"]["runtimeResourcePath"]).parents[1] / "bin/swift-symbolgraph-extract"
    command = [shutil.which(beside_compiler.name) or str(beside_compiler), "-target", info["target"]["triple"]]
    for folder in [modules, *(path.parent for path in (ROOT / "Sources").rglob("module.modulemap"))]:
        command += ["-I", str(folder)]
    with tempfile.TemporaryDirectory() as output:
        for name in names:
            options = ["-module-name", name, "-output-dir", output, "-skip-synthesized-members"]
            subprocess.run(command + options, check=True)
        return [json.loads(path.read_bytes()) for path in sorted(Path(output).iterdir())]


def declaration(symbol: Any) -> str:
    """The declaration without what callers cannot see: internal parameter names and optimizer attributes."""
    text = "".join(part["spelling"] for part in symbol["declarationFragments"] if part["kind"] != "internalParam")
    text = re.sub(r"@(inlinable|discardableResult|frozen) | \{ get set \}", "", " ".join(text.split()))
    text = re.sub(r"^(static )?let (.*)", r"\1var \2 { get }", text.replace(" :", ":"))
    head, parameters, tail = split(text)
    return head + ", ".join(re.sub(r" = .*", " = default", parameter) for parameter in parameters) + tail


def split(text: str) -> tuple[str, list[str], str]:
    """Splits a function's declaration into its head, its parameters and the rest."""
    head = re.match(r"[^(:]*\b(func|init|subscript)\b[^(]*\(", text)
    if not head:
        return text, [], ""
    parameters, start, depth = [], head.end(), 0
    for token in re.compile(r'"(?:\\.|[^"\\])*"|->| << |\.\.<|[][()<>,]').finditer(text, start):
        if depth == 0 and token[0] in (",", ")"):
            parameters.append(text[start : token.start()].strip())
            start = token.end()
            if token[0] == ")":
                return head[0], [parameter for parameter in parameters if parameter], text[token.start() :]
        depth += (token[0] in ("(", "[", "<")) - (token[0] in (")", "]", ">"))
    raise ValueError(f"unbalanced declaration: {text}")


def read(modules: Path, names: list[str] = PRODUCTS, dependencies: list[str] = DEPENDENCIES) -> set[str]:
    """Lines of `OWNER | DECLARATION` for the products and for every type that their declarations lead to."""
    graphs = symbol_graphs(modules, names + dependencies)
    symbols = {symbol["identifier"]["precise"]: symbol for graph in graphs for symbol in graph["symbols"]}
    members, facts = defaultdict(list), defaultdict(list)
    for link in (link for graph in graphs for link in graph["relationships"]):
        if link["kind"] in ("memberOf", "requirementOf"):
            members[link["target"]].append(link["source"])
        elif link["kind"] == "conformsTo":
            target = symbols.get(link["target"])
            name = target["names"]["title"] if target else link.get("targetFallback")
            if name and name not in IMPLICIT:
                facts[link["source"]].append(f"conforms to {name}")
    products = [graph for graph in graphs if graph["module"]["name"] in names]
    pending = [symbol["identifier"]["precise"] for graph in products for symbol in graph["symbols"]]
    pending += [identifier for identifier, symbol in symbols.items() if symbol["pathComponents"][0] in NAMED]
    lines = set()
    while pending:
        identifier = pending.pop()
        if symbol := symbols.pop(identifier, None):
            path = symbol["pathComponents"]
            lines.add(f"{'.'.join(path[:-1]) or '-'} | {declaration(symbol)}")
            lines |= {f"{'.'.join(path)} | {fact}" for fact in facts[identifier]}
            pending += members[identifier] + [part.get("preciseIdentifier") for part in symbol["declarationFragments"]]
    return lines


def read_kit(modules: Path) -> set[str]:
    """Without the ActivityKit adapter, which is not compiled on Linux."""
    return read(modules, ["CarillonKit"], [])


def accepts_calls(old: str, new: str) -> bool:
    """Whether `new` differs from `old` only by a setter, default values, or extra parameters that have defaults."""
    if new == old.removesuffix(" { get }"):
        return True
    (old_head, wanted, old_tail), (new_head, offered, new_tail) = split(old), split(new)
    for parameter in offered:
        if wanted and parameter in (wanted[0], wanted[0] + " = default"):
            wanted.pop(0)
        elif not parameter.endswith(" = default"):
            return False
    return not wanted and (old_head, old_tail) == (new_head, new_tail)


def breaks(old: set[str], new: set[str]) -> list[str]:
    """Declarations that are gone or changed, and new enum cases, which break exhaustive switches."""
    added = new - old
    enums = tuple({line.split(" | ")[0] + " | case " for line in old if " | case " in line})
    gone = [line for line in old - new if not any(accepts_calls(line, other) for other in added)]
    return sorted([f"removed: {line}" for line in gone] + [f"new: {line}" for line in added if line.startswith(enums)])
