"""The quick run chooses tests for every module, and only checks that exist."""

import unittest
from pathlib import Path

import affected


class AffectedTests(unittest.TestCase):
    targets = affected.package_targets()

    def checks(self, file):
        return set(affected.checks(file, self.targets))

    def test_a_change_gets_its_nearest_tests(self):
        for file, expected in {
            "Sources/Core/Activities/Cards/Any.swift": {
                "suite Activities",
                "suite Cards",
                "suite CardStory",
                "suite Tidy",
            },
            "Sources/Core/Activities/Events/Any.swift": {"suite Activities", "suite Tidy"},
            "Sources/Core/Activities/Operations/Put/Any.swift": {"suite Activities", "suite Pipeline", "suite Tidy"},
            "Sources/Core/Activities/Operations/Room/Any.swift": {"suite Activities", "suite Tidy"},
            "Sources/Core/Activities/Channels/Any.swift": {"suite Cluster", "suite Tidy"},
            # SimulatedAPNsTests has a folder of this name too, and does not use the module.
            "Sources/Core/Activities/Devices/Any.swift": {"suite Activities", "suite Tidy"},
            "Sources/Core/Replication/Transfers/Any.swift": {"suite Cluster", "suite Tidy"},
            "Sources/Simulation/HTTP2Server/Any.swift": {"suite HTTP2", "suite Tidy"},
            "Tests/Core/CoreFixtures/Dice.swift": {"suite Activities", "suite Tidy"},
            "Tests/Core/CoreFixtures/LoneNode/LoneNode.swift": {"suite Gateway", "suite Pipeline", "suite Tidy"},
            "Sources/Formats/LiveActivity/Lint/Any.swift": {"suite LiveActivity", "suite Tidy"},
            "Tests/Formats/WireTests/Golden/any.txt": {"suite Wire"},
            "Sources/Clients/Python/carillon/events.py": {"script Tests/Scripts/libraries.sh"},
            "Tests/System/Apps/test_deleted.py": set(),
        }.items():
            self.assertEqual(self.checks(file), expected, file)

    def test_every_module_has_a_suite(self):
        for target in self.targets:
            self.assertTrue(self.checks(f"{target['path']}/file"), target["name"])

    def test_the_rules_name_what_exists(self):
        suites = {f"suite {target['name'].removesuffix('Tests')}" for target in self.targets}
        for check in affected.RULES:
            paths = [word for word in check.split() if "/" in word]
            self.assertTrue(check in suites if check.startswith("suite") else all(map(Path.exists, map(Path, paths))))
