"""Files that are larger than a cluster's limits, or than a command should hold in memory."""

import gzip
import json
import subprocess
import unittest

from harness import BINARY, RELEASES, Cluster

PAYLOAD = b'{"aps":{"event":"update","content-state":{}}}\n'
LINT = [str(BINARY), "lint", "--kind", "device", "--publish", "--ndjson", "-"]


class LargeFileTests(unittest.TestCase):
    def test_an_import_into_a_full_cluster_goes_on_and_reports_it_once(self) -> None:
        nodes = self.enterContext(Cluster(BINARY, RELEASES / "0.3", 1))
        nodes.override("LIMITS_DEVICE_TOKENS", "100")
        nodes.start()
        rows = [f"u{n},d,{n:064x}" for n in range(1, 1201)] + ["bad,d,xyz", f"u1,d,{1:064x}"]
        (nodes.directory / "devices.csv").write_text("\n".join(["user,device,start_token", *rows]))
        run = nodes.attempt("import devices.csv --app cricket -o json")
        result = json.loads(run.stdout)
        self.assertEqual((run.returncode, result["accepted"], result["refused"]), (65, 101, 1101))
        _columns, bad, full = run.stderr.splitlines()
        self.assertIn("line 1202: `start_token` is not an APNs token", bad)
        self.assertRegex(full, "^1,100 rows were refused, the first at line 102: .*limits.device_tokens")

    def test_lint_holds_only_one_line(self) -> None:
        with subprocess.Popen(LINT, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as lint:

            def peak_after(mebibytes: int) -> int:
                assert lint.stdin is not None
                lint.stdin.write((b" " * 1023 + b"\n") * 1024 * mebibytes)
                with open(f"/proc/{lint.pid}/status") as status:
                    return int(status.read().split("VmHWM:")[1].split()[0]) >> 10

            early = peak_after(1)
            self.assertLess(peak_after(8) - early, 4)
            output, errors = lint.communicate(PAYLOAD + b"[]")
        self.assertEqual((lint.returncode, errors), (65, b"2 payloads: 1 errors, 0 warnings, 0 infos\n"))
        self.assertTrue(output.startswith(b"standard input:9218:1: error"), output)

    def test_lint_keeps_its_status_for_files_that_are_not_lines_of_text(self) -> None:
        wide = PAYLOAD.decode().encode("utf-16")
        for content, status in ((wide, 0), (wide[:-1], 65), (gzip.compress(PAYLOAD), 65), (b"\n", 65)):
            with self.subTest(content):
                run = subprocess.run(LINT, input=content, capture_output=True, check=False)
                self.assertEqual(run.returncode, status, run.stderr)


if __name__ == "__main__":
    unittest.main()
