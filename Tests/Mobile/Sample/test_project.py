"""What can be checked of the sample's Xcode project and the issue template without Xcode or GitHub."""

import plistlib
import re
import unittest

import yaml
from harness import ROOT

IOS = ROOT / "Docs/Examples/iOS"


class ProjectTests(unittest.TestCase):
    def setUp(self):
        self.text = (IOS / "project.yml").read_text()
        self.spec = yaml.safe_load(self.text)

    def test_the_kit_is_where_the_spec_says(self):
        self.assertIn("CarillonKit", (IOS / self.spec["packages"]["CarillonKit"]["path"] / "Package.swift").read_text())

    def test_every_source_file_is_in_a_target(self):
        folders = {folder for target in self.spec["targets"].values() for folder in target["sources"]}
        self.assertEqual(folders, {file.parent.name for file in IOS.glob("*/*.swift")})

    def test_the_configuration_defines_every_variable(self):
        [name] = set(self.spec["configFiles"].values())
        defined = set(re.findall(r"^(\w+) = [^/]+?$", (IOS / name).read_text(), re.MULTILINE))
        self.assertEqual(set(re.findall(r"\$\((\w+)\)", self.text)) | {"DEVELOPMENT_TEAM"}, defined)

    def test_the_app_may_receive_pushes(self):
        name = self.spec["targets"]["CarillonSample"]["settings"]["base"]["CODE_SIGN_ENTITLEMENTS"]
        self.assertEqual(plistlib.loads((IOS / name).read_bytes()), {"aps-environment": "development"})

    def test_the_check_names_the_issue_template(self):
        form = yaml.safe_load((ROOT / ".github/ISSUE_TEMPLATE/phone-report.yml").read_text())
        self.assertIn(form["name"], (IOS.parent / "Backend/phone_check.py").read_text())
