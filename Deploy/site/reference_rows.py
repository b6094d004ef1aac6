"""A Sphinx extension that leads a search for a code, setting, field or metric to its row in the reference."""

from docutils import nodes
from sphinx import addnodes
from sphinx.application import Sphinx


def _names(row: nodes.row) -> list[str]:
    """The code in the first cell, and the slug that follows an error code."""
    cells = row[:2] if row[0].astext().startswith("CRL-") else row[:1]
    return [code.astext() for cell in cells for code in cell.findall(nodes.literal)]


def _index_rows(app: Sphinx, document: nodes.document) -> None:
    # Someone who searches for a reason of APNs has met it in production, and not among the simulator's errors.
    if not app.env.docname.startswith("Docs/Reference/") or app.env.docname.endswith("/SimulatorErrors"):
        return
    entries = []
    for number, row in enumerate(document.findall(nodes.row)):
        row["ids"] = [anchor := f"row-{number}"]
        entries += [("single", name, anchor, "main", None) for name in _names(row)]
    document += addnodes.index(entries=entries)
    app.env.domains.index_domain.process_doc(app.env, app.env.docname, document)


def setup(app: Sphinx) -> None:
    app.connect("doctree-read", _index_rows)
