"""A Sphinx extension that gives pages the anchors, links and diagrams that they have on GitHub."""

from pathlib import Path
from urllib.parse import quote

import mmdr
from docutils import nodes
from links import ROOT, anchors, resolve
from pages import NAMES
from source_files import copy_to_site
from sphinx.application import Sphinx

PATHS: dict[str, Path] = {name: path for path, name in NAMES.items()}


def _set_anchors(app: Sphinx, document: nodes.document) -> None:
    sections = list(document.findall(nodes.section))
    for section, anchor in zip(sections, anchors(section[0].astext() for section in sections), strict=True):
        # The search uses the first ID in a CSS selector, which cannot begin with a digit.
        section["ids"] = [f"section-{anchor}", anchor] if anchor[:1].isdigit() else [anchor]


def _address(app: Sphinx, path: Path) -> str:
    if path not in NAMES and app.config.sources_url:
        return f"{app.config.sources_url}/{quote(str(path.relative_to(ROOT)))}"
    return app.builder.get_relative_uri(app.env.docname, NAMES.get(path) or copy_to_site(path, Path(app.outdir)))


def _rewrite_links(app: Sphinx, document: nodes.document) -> None:
    for link in document.findall(nodes.reference):
        if target := resolve(link["refuri"], PATHS[app.env.docname]):
            path, anchor = target
            link["refuri"] = _address(app, path) + (f"#{anchor}" if anchor else "")


def _draw_diagrams(app: Sphinx, document: nodes.document) -> None:
    """Diagrams become images, so that no page needs Mermaid's script."""
    blocks = [block for block in document.findall(nodes.literal_block) if block.get("language") == "mermaid"]
    for number, block in enumerate(blocks):
        image = Path(app.srcdir) / f"{app.env.docname}-{number}.svg"
        image.write_text(mmdr.render(block.astext(), backend="merman").svg())
        block.replace_self(nodes.container("", nodes.image(uri=image.name, alt=block.astext()), classes=["diagram"]))


def setup(app: Sphinx) -> None:
    app.add_config_value("sources_url", "", "env")
    for step in (_set_anchors, _rewrite_links, _draw_diagrams):
        # Sphinx collects headings and images at priority 500.
        app.connect("doctree-read", step, priority=100)
