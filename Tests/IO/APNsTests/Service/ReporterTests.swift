import Codes
import Loops
import Testing

@testable import CarillonAPNs

@Suite struct ReporterTests {
    private final class Bench: Sendable {
        let said = Lock<[Code]>([])
        let now = Lock<Int64>(0)

        func reporter() -> Reporter {
            Reporter(clock: { [now] in now.withLock { $0 } }) { [said] notice in
                said.withLock { $0.append(notice.fault.code) }
            }
        }
    }

    @Test func aHealthConditionThatComesAgainIsSaidAgain() {
        let bench = Bench()
        let reporter = bench.reporter()
        let refused = Fault(.apnsRefused, "TopicDisallowed")
        reporter.raise(.token, .error, refused, app: 0)
        reporter.raise(.token, .error, refused, app: 0)
        #expect(bench.said.withLock { $0 } == [.apnsRefused])
        reporter.served(app: 0)
        reporter.served(app: 0)
        bench.now.withLock { $0 = 300_000 }
        reporter.raise(.token, .error, refused, app: 0)
        #expect(bench.said.withLock { $0 } == [.apnsRefused, .apnsReachable, .apnsRefused])
    }

    /// One request in two is refused: the log must not get a line for each.
    @Test func whatIsRefusedAmongSuccessesIsSaidNowAndThen() {
        let bench = Bench()
        let reporter = bench.reporter()
        for second in 0..<600 {
            bench.now.withLock { $0 = Int64(second) * 1_000 }
            reporter.raise(.environment, .warning, Fault(.wrongEnvironment), app: 0)
            reporter.served(app: 0)
        }
        #expect(bench.said.withLock { $0 } == [.wrongEnvironment, .wrongEnvironment])
    }

    @Test func aKeyFileThatOthersCanReadIsNotExcusedBySuccess() {
        let bench = Bench()
        let reporter = bench.reporter()
        reporter.raise(.keyFile, .warning, Fault(.providerKeyMissing), app: 0)
        reporter.served(app: 0)
        #expect(bench.said.withLock { $0 } == [.providerKeyMissing])
    }
}
