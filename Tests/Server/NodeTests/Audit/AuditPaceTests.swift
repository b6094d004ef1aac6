import Testing

@testable import CarillonNode

@Suite struct AuditPaceTests {
    @Test func theSameMistakeHasALineAMinuteAndAnotherOneItsOwn() {
        var pace = AuditPace()
        #expect(pace.takeRefusal(of: "key-unknown", from: "10.0.0.7", now: 0) == 0)
        for now in 1...500 { #expect(pace.takeRefusal(of: "key-unknown", from: "10.0.0.7", now: Int64(now)) == nil) }
        #expect(pace.takeRefusal(of: "server-key-wrong", from: "10.0.0.7", now: 501) == 0)
        #expect(pace.takeRefusal(of: "key-unknown", from: "10.0.0.8", now: 502) == 0)
        #expect(pace.takeRefusal(of: "key-unknown", from: "10.0.0.7", now: 60_001) == 500)
    }

    @Test func whoMakesUpKeysHasSomeLinesAMinuteAndFillsNoTable() {
        var pace = AuditPace()
        let lines = (0..<100_000).filter { pace.takeRefusal(of: "key-\($0)", from: "10.0.0.7", now: 0) != nil }
        #expect(lines.count == AuditPace.refusalsPerMinute)
        let told = pace.forgetQuiet(now: AuditPace.quietMilliseconds)
        #expect(told.map(\.leftOut).reduce(0, +) == 100_000 - lines.count)
        #expect(pace.forgetQuiet(now: .max / 2).isEmpty)
    }

    /// Garbage from some thousand addresses hides no command.
    @Test func strangersTakeNoLinesOfThoseWithNames() {
        var pace = AuditPace()
        for number in 0..<2 * AuditPace.accountsMax {
            _ = pace.takeRefusal(of: "not-zeromq", from: "address \(number)", now: 0)
        }
        #expect(pace.admit("command ops", perMinute: 1, now: 0) == 0)
        #expect(pace.admit("command ops", perMinute: 1, now: 0) == nil)
        #expect(pace.forgetQuiet(now: AuditPace.quietMilliseconds).contains { $0 == ("command ops", 1) })
    }

    @Test func manySourcesShareWhatOneHas() {
        var pace = AuditPace()
        for source in 0..<AuditPace.accountsMax { _ = pace.admit("\(source)", perMinute: 1, now: 0) }
        let lines = (0..<1000).filter { pace.admit("late \($0)", perMinute: 5, now: 0) != nil }
        #expect(lines.count == 5)
    }

    @Test func aCallerCannotHideACommandBehindOthers() {
        var pace = AuditPace()
        let forbidden = (0..<3_000).compactMap { _ in pace.takeCommand(of: "a", through: "", wasAllowed: false, now: 0)
        }
        let allowed = (0..<3_000).compactMap { _ in pace.takeCommand(of: "a", through: "", wasAllowed: true, now: 0) }
        #expect(forbidden.count == AuditPace.commandsPerMinute && allowed.count == 3_000)
    }

    @Test func retriesShareALineAndHideNoOtherFailure() {
        var pace = AuditPace()
        let lines = (0..<300).compactMap { pace.takeRetry("export * backup shard-moves", now: Int64($0) * 100) }
        #expect(lines == [0])
        #expect(pace.takeRetry("export * backup shard-moves", now: 60_001) == 299)
        let others = (0..<2 * AuditPace.accountsMax).compactMap { pace.takeRetry("forget \($0)", now: 60_001) }
        #expect(others.count == 2 * AuditPace.accountsMax)
    }
}
