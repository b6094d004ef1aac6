"""The check of the manual's links finds the broken ones, and only those. Deploy/test.sh runs this."""

import tempfile
import unittest
from pathlib import Path

from links import broken_links

HEADINGS = "# 8. A `put_all`, or [two](B.md)?\n## Again\n## Again\n```\n# Comment\n```\n"


class Links(unittest.TestCase):
    def problems(self, text: str) -> list[tuple[int, str]]:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        pages = [folder / "A.md", folder / "B.md"]
        for page, content in zip(pages, (text, HEADINGS), strict=True):
            page.write_text(content)
        return [found[1:] for found in broken_links(pages, [*pages, folder / "Sources/A+B.swift"])]

    def test_links_that_work_on_github_pass(self) -> None:
        headings = ("B.md#8-a-put_all-or-two", "B.md#again-1", "#top")
        for link in (*headings, "Sources/", "Sources/A+B.swift", "https://example.org/a"):
            with self.subTest(link):
                self.assertEqual(self.problems(f"# Top\n[a]({link})"), [])

    def test_code_has_no_links(self) -> None:
        self.assertEqual(self.problems("`[a](C.md)`\n```\n[a](C.md)\n```"), [])

    def test_a_missing_file_is_found(self) -> None:
        for text in ("[a](C)", "![a](C)", '<img src="C">', "[a]\n\n[a]: C", "| [a](C) |\n|---|"):
            with self.subTest(text):
                self.assertEqual(self.problems(text), [(1, "C: no such file")])

    def test_an_empty_target_is_found(self) -> None:
        for text in ("[a]()", "![a]()", '<a href="">a</a>'):
            with self.subTest(text):
                self.assertEqual(self.problems(text), [(1, "a link has no target")])

    def test_a_missing_heading_is_found(self) -> None:
        for link in ("#again", "B.md#again-2", "B.md#comment"):
            with self.subTest(link):
                self.assertEqual(self.problems(f"See\n[a]({link})"), [(2, f"{link}: no such heading")])


if __name__ == "__main__":
    unittest.main()
