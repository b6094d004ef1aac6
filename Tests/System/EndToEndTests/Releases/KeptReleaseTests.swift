import CLinux
import CarillonLocalCluster
import Codes
import Loops
import Testing

extension EndToEnd {
    /// What released programs have said and left behind: Tests/Fixtures/releases.
    @Suite struct KeptReleaseTests {
        private static let releases =
            #filePath.split(separator: "/").dropLast(4).map { "/" + $0 }.joined() + "/Fixtures/releases/"

        private func run(_ program: String, _ arguments: [String], _ trial: Trial) throws -> String {
            let path = "\(trial.cluster.directory)/output-\(Clock.monotonicNanoseconds())"
            let child = try ChildProcess(
                program: program, arguments: arguments, environment: ["PATH=/usr/bin:/bin"], output: path, errors: path)
            try #require(child.wait() == .exited(0), "\(TextFile.read(path))")
            return TextFile.read(path)
        }

        private func unpack(_ release: String, _ name: String, _ trial: Trial) throws {
            let archive = Self.releases + "\(release)/\(name).tar.gz"
            _ = try run("/bin/tar", ["-xzf", archive, "-C", trial.cluster.directory + "/data"], trial)
        }

        /// With CARILLON_WRITE_GOLDEN=1 this also packs the data directory of a release that has none yet.
        @Test(.timeLimit(.minutes(1)), arguments: ["0.10"])
        func itsSessionGetsTheSameResponses(release: String) throws {
            let trial = try Trial()
            defer { trial.end() }
            try SessionScript(path: Self.releases + release + "/session.txt").play(try RawProducer(trial))
            let archive = Self.releases + release + "/data.tar.gz"
            guard getenv("CARILLON_WRITE_GOLDEN") != nil, access(archive, F_OK) != 0 else { return }
            trial.cluster.endNode()
            let options = ["--owner=0", "--group=0", "--numeric-owner", "-C", trial.cluster.directory + "/data"]
            _ = try run("/bin/tar", ["-czf", archive] + options + ["n1"], trial)
        }

        @Test(
            .timeLimit(.minutes(1)),
            arguments: [
                ("0.2", "data"), ("0.2", "data-layout-4"), ("0.3", "data"), ("0.4", "data"), ("0.5", "data"),
                ("0.6", "data"), ("0.7", "data"), ("0.8", "data"), ("0.9", "data"), ("0.10", "data"),
            ])
        func aNodeGoesOnFromItsDirectory(release: String, archive: String) throws {
            let trial = try Trial(startsNode: false)
            defer { trial.end() }
            try unpack(release, archive, trial)
            try trial.cluster.startNode()
            try SessionScript(path: Self.releases + release + "/resumed.txt").play(try RawProducer(trial))
            #expect(trial.log.count("stored row skipped") == 0)
        }

        @Test(.timeLimit(.minutes(1))) func anUnreleasedFormatIsRefusedAndStaysAsItIs() throws {
            let trial = try Trial(startsNode: false)
            defer { trial.end() }
            try unpack("0.1", "data", trial)
            let sums = [trial.cluster.node("n1").dataDirectory, "-type", "f", "-exec", "cksum", "{}", "+"]
            let before = try run("/usr/bin/find", sums, trial)
            let start = try trial.run(["node", "--name", "n1"])
            #expect(start.status == .config && start.errors.contains("CRL-S111"), "\(start.errors)")
            #expect(try run("/usr/bin/find", sums, trial) == before && before.contains("node.sqlite-wal"))
        }
    }
}
