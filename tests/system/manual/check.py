"""Checks the built site, and that the build refuses broken links. Runs in the project's root."""

import json
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SITE = Path("target/manual")


def build_with(page: str) -> subprocess.CompletedProcess[str]:
    """Builds a small manual with this page, which its index does not list."""
    with tempfile.TemporaryDirectory() as folder:
        root = Path(folder)
        shutil.copytree("docs/check", root / "docs/check")
        shutil.copy("mkdocs.yml", root)
        (root / "OUTSIDE.md").write_text("# Outside\n")
        (root / "docs/README.md").write_text("# Index\n")
        (root / "docs/page.md").write_text(page)
        return subprocess.run([sys.executable, "-m", "mkdocs", "build"], cwd=root, capture_output=True, text=True)


class ManualTest(unittest.TestCase):
    def test_the_search_index_has_every_page(self) -> None:
        entries = json.loads((SITE / "search/search_index.json").read_text())["docs"]
        pages = {str(page.relative_to("docs").with_suffix(".html")) for page in Path("docs").glob("*/*.md")}
        self.assertEqual(pages - {entry["location"] for entry in entries}, set())

    def test_the_search_prefers_guides_to_reference_pages(self) -> None:
        entries = json.loads((SITE / "search/search_index.json").read_text())["docs"]
        weights = {entry["location"]: entry.get("boost", 1) for entry in entries}
        self.assertGreater(weights["start/first-job.html"], weights["reference/cli.html"])

    def test_no_page_loads_from_another_host(self) -> None:
        external = re.compile(r'<(?:script|link|img)\b[^>]*(?:src|href)="(?:https?:)?//[^"]*')
        for page in SITE.rglob("*.html"):
            self.assertEqual(external.findall(page.read_text()), [], page)

    def test_a_page_may_be_missing_from_the_navigation(self) -> None:
        result = build_with("[link](../OUTSIDE.md#outside)")
        self.assertEqual(result.returncode, 0, result.stderr)

    def test_a_broken_link_fails_the_build(self) -> None:
        for link in ("missing.md", "README.md#missing", "../missing.yaml", "../OUTSIDE.md#missing"):
            with self.subTest(link):
                result = build_with(f"[link]({link})")
                self.assertNotEqual(result.returncode, 0)
                self.assertRegex(result.stderr, "WARNING.*missing")


if __name__ == "__main__":
    unittest.main()
