import Testing
import Wire

@testable import CarillonSimulatedCluster

@Suite struct ReceiptChecksTests {
    private let mark = EventMark(producer: 1, instance: 1, number: 3)

    /// Which of these receipts, one after the other, are right.
    private func judge(_ outcomes: [Outcome], isAtAPNs: Bool = false, newest: Int = 4) throws -> [Bool] {
        var checks = ReceiptChecks()
        if isAtAPNs { checks.accepted(mark) }
        let key = try #require(Key(app: "shop", kind: .activity, name: "name1"))
        let id = try #require(EventID(bytes: mark.eventID))
        let last = EventMark(producer: 1, instance: 1, number: newest)
        return outcomes.map { checks.told(mark, EventReport(key: key, id: id, outcome: $0), newest: last) == nil }
    }

    @Test func anEventHasOneOutcomeInTheEnd() throws {
        #expect(try judge([.deferred, .deferred, .superseded, .superseded]) == [true, true, true, false])
    }

    @Test func outcomesAreComparedWithWhatHappened() throws {
        #expect(try judge([.apnsAccepted]) == [false], "APNs has not seen it")
        #expect(try judge([.apnsAccepted], isAtAPNs: true) == [true])
        #expect(try judge([.superseded], newest: 3) == [false], "there is nothing newer")
        #expect(try judge([.expired]) == [false], "it has no expiry")
        #expect(try judge([.unknown]) == [false], "nobody has sent it")
        #expect(try judge([.failed]) == [false], "APNs has not refused it")
    }

    @Test func anEventIDNamesItsMark() {
        #expect(EventMark(eventID: mark.eventID) == mark)
        #expect(EventMark(eventID: Array("goal-1".utf8)) == nil)
    }
}
