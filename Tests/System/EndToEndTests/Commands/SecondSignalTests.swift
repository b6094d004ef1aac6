import CLinux
import CarillonLocalCluster
import Loops
import Testing

/// Runs a program as process 1 of a namespace, as a container does.
private let asFirstProcess = ["/usr/bin/unshare", "-Urpf", "--kill-child"]

/// Runs a program with two signals pending, so that the second one cannot come after the node has stopped.
private let signalledTwice = [
    "/usr/bin/env", "--block-signal=INT,TERM", "/bin/sh", "-c", "kill -INT $$; kill -TERM $$; exec \"$@\"", "sh",
]

private func hasNamespaces() -> Bool {
    let child = try? ChildProcess(program: asFirstProcess[0], arguments: asFirstProcess.dropFirst() + ["/bin/true"])
    return child?.wait() == .exited(0)
}

extension EndToEnd {
    /// A second signal ends a node that is stopping.
    @Suite struct SecondSignalTests {
        private func ending(behind prefix: [String]) throws -> ChildProcess.Ending {
            let trial = try Trial(startsNode: false)
            defer { trial.end() }
            let cluster = trial.cluster
            let line = prefix + [try Binary.path(), "node", "--name", "n1", "--config", cluster.configuration]
            return try ChildProcess(
                program: line[0], arguments: Array(line.dropFirst()),
                environment: ["PATH=/usr/bin:/bin"] + cluster.variables, output: cluster.nodeLog,
                errors: cluster.nodeLog
            ).wait()
        }

        @Test(.timeLimit(.minutes(1)), .enabled(if: hasNamespaces()))
        func theFirstProcessOfAContainerEndsWithTheStatusOfTheSignal() throws {
            #expect(try ending(behind: asFirstProcess + signalledTwice) == .exited(128 + SIGTERM))
        }
    }
}
