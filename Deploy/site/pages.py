"""Copies the manual to the folder that Sphinx reads, and adds the navigation, which follows Docs/README.md."""

import re
import shutil
import sys
from collections.abc import Iterable, Iterator
from itertools import takewhile
from pathlib import Path

from links import ROOT, parse, plain_text, resolve

HOME = ROOT / "README.md"
DOCS = ROOT / "Docs"
CONTENTS = DOCS / "README.md"
# The name in the site of each page, and of the folder that gets a list of its pages.
NAMES: dict[Path, str] = {
    **{page: str(page.relative_to(ROOT).with_suffix("")) for page in [ROOT / "CHANGELOG.md", *DOCS.rglob("*.md")]},
    HOME: "index",
    CONTENTS: "Docs/index",
    DOCS / "Decisions": "Docs/Decisions/index",
}


# Each of these groups is one entry in the sidebar, which leads to a list of its pages.
APART: tuple[str, ...] = ("Reference", "Contributors")


def _contents() -> Iterator[tuple[str, str, Path]]:
    """The group, title and target of each link in the table. A bold text begins a group, and `Label:` a part of it."""
    group = ""
    for cell in parse(CONTENTS):
        if bold := re.fullmatch(r"\*\*(.+)\*\*", cell.content):
            group = bold[1]
        label = re.match(r"([\w ]+): ", cell.content)
        tokens = cell.children or []
        for index, token in enumerate(tokens):
            if group and token.type == "link_open" and (target := resolve(str(token.attrs["href"]), CONTENTS)):
                title = plain_text(takewhile(lambda inner: inner.type != "link_close", tokens[index:]))
                yield f"{group}: {label[1]}" if label else group, title, target[0]


def _toctree(lines: Iterable[str]) -> str:
    return "\n".join(["", "```{toctree}", *lines, "```", ""])


def _groups() -> dict[str, list[str]]:
    groups: dict[str, list[str]] = {}
    unlisted = set(NAMES) - {HOME, CONTENTS}
    for group, title, page in _contents():
        if page in unlisted:
            unlisted.remove(page)
            # A title in lower case continues a sentence, so the page's own is better.
            groups.setdefault(group, []).append(NAMES[page] if title.islower() else f"{title} <{NAMES[page]}>")
    if missing := sorted(str(page.relative_to(DOCS)) for page in unlisted if page.parent not in NAMES):
        sys.exit(f"Add these pages to the table in Docs/README.md: {', '.join(missing)}")
    return groups


def _navigation() -> str:
    own = [[f":caption: {group}", *entries] for group, entries in _groups().items() if not group.startswith(APART)]
    more = [":caption: More", *APART, f"All pages <{NAMES[CONTENTS]}>"]
    return "".join(_toctree([":hidden:", *lines]) for lines in [["Quick start <self>"], *own, more])


def _list_of(name: str) -> str:
    parts = [[f":caption: {group}", *entries] for group, entries in _groups().items() if group.startswith(name)]
    return f"# {name}\n" + "".join(_toctree([":maxdepth: 1", *lines]) for lines in parts)


def main(folder: Path) -> None:
    shutil.copytree(DOCS / "Images", folder / "Docs/Images")
    for name in APART:
        (folder / f"{name}.md").write_text(_list_of(name))
    for page, name in NAMES.items():
        text = f"# {page.name}\n" + _toctree([":glob:", ":maxdepth: 1", "*"]) if page.is_dir() else page.read_text()
        copy = folder / f"{name}.md"
        copy.parent.mkdir(parents=True, exist_ok=True)
        copy.write_text(text + _navigation() if page == HOME else text)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
