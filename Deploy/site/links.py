"""Reads links and anchors as GitHub does. As a program, it names every broken link in the repository."""

import os
import re
import subprocess
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path
from urllib.parse import unquote, urlsplit

from markdown_it import MarkdownIt
from markdown_it.token import Token

ROOT = Path(__file__).resolve().parents[2]


def repository_files() -> list[Path]:
    if not (ROOT / ".git").exists():  # An unpacked source archive.
        tops = [top for top in ROOT.iterdir() if not top.name.startswith(".build")]
        return sorted(path for top in tops for path in (top, *top.rglob("*")) if path.is_file())
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    names = subprocess.check_output(command, cwd=ROOT, text=True).split("\0")
    return sorted(ROOT / name for name in names if (ROOT / name).is_file())


def parse(page: Path) -> list[Token]:
    return MarkdownIt("commonmark").enable("table").parse(page.read_text())


def plain_text(tokens: Iterable[Token]) -> str:
    return "".join(token.content for token in tokens if token.type in ("text", "code_inline"))


def anchors(headings: Iterable[str]) -> list[str]:
    """The anchor of each heading of a page. Repeated ones are numbered."""
    found: list[str] = []
    for heading in headings:
        anchor = slug = re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")
        repeats = 0
        while anchor in found:
            repeats += 1
            anchor = f"{slug}-{repeats}"
        found.append(anchor)
    return found


def resolve(link: str, page: Path) -> tuple[Path, str] | None:
    """The path and the anchor that a link names, or None if it leads to another site."""
    parts = urlsplit(link)
    if parts.scheme or parts.netloc:
        return None
    return Path(os.path.normpath(page.parent / (unquote(parts.path) or page.name))), unquote(parts.fragment)


def _headings(tokens: list[Token]) -> Iterator[str]:
    for index, token in enumerate(tokens):
        if token.type == "heading_open":
            yield plain_text(tokens[index + 1].children or [])


def _links(tokens: list[Token]) -> Iterator[tuple[int, str]]:
    """The links and images, each after its line number."""
    line = 0
    for block in tokens:
        line = block.map[0] + 1 if block.map else line
        for token in block.children or [block]:
            if token.type in ("softbreak", "hardbreak"):
                line += 1
            elif token.type in ("html_block", "html_inline"):
                yield from ((line, link) for link in re.findall(r'\b(?:href|src)="([^"]*)"', token.content))
            elif (link := token.attrs.get("href", token.attrs.get("src"))) is not None:
                yield line, str(link)


def broken_links(pages: list[Path], files: list[Path]) -> Iterator[tuple[Path, int, str]]:
    """The page, the line and the problem of each link that leads to none of `files`, their folders or headings."""
    paths = {*files, *(folder for file in files for folder in file.parents)}
    parsed = {page: parse(page) for page in pages}
    known_anchors = {page: anchors(_headings(tokens)) for page, tokens in parsed.items()}
    for page, tokens in parsed.items():
        for line, link in _links(tokens):
            if not (target := resolve(link, page)):
                continue
            path, anchor = target
            if not link:
                yield page, line, "a link has no target"
            elif path not in paths:
                yield page, line, f"{link}: no such file"
            elif anchor and path in known_anchors and anchor not in known_anchors[path]:
                yield page, line, f"{link}: no such heading"


def main() -> None:
    files = repository_files()
    # The recorded guides of earlier releases lack the pages around them.
    pages = [file for file in files if file.suffix == ".md" and not re.search(r"/Fixtures/releases/\d", str(file))]
    problems = [f"{page.relative_to(ROOT)}:{line}: {problem}" for page, line, problem in broken_links(pages, files)]
    if problems:
        sys.exit("\n".join(problems))
    print(f"links: {len(pages)} Markdown files checked")


if __name__ == "__main__":
    main()
