import CarillonPrimitives
import Testing
import Wire

@testable import CarillonGateway

/// Which moved events are asked about, and when.
@Suite struct MovedEventsTests {
    private let report: EventReport

    init() throws {
        let key = try #require(Key(app: "shop", kind: .activity, name: "order"))
        report = EventReport(key: key, id: try #require(EventID("a")), outcome: .accepted)
    }

    /// Returns how many found room.
    @discardableResult private func add(_ count: Int, of producer: String = "p", to events: inout MovedEvents) -> Int {
        var added = 0
        for _ in 0..<count where events.add(report, session: 1, producer: producer) { added += 1 }
        return added
    }

    /// Asks about what is due, hears that it is still open, and returns its numbers.
    private func ask(_ events: inout MovedEvents, at now: Int64) -> [UInt64] {
        let numbers = events.takeDue(now: BootTime(milliseconds: now), wallMilliseconds: WallTime(milliseconds: now))
            .map(\.number)
        for number in numbers { events.answered(number, isFinal: false) }
        return numbers
    }

    @Test func oneProducerLeavesRoomForOthers() {
        var events = MovedEvents()
        let added = ["p", "q"].map { add(MovedEvents.capacity, of: $0, to: &events) }
        #expect(added == [MovedEvents.capacity / 2, MovedEvents.capacity / 4])
    }

    @Test func anEventThatStaysOpenIsGivenUp() {
        var events = MovedEvents()
        add(1, to: &events)
        let asked = (0..<3).map { ask(&events, at: Int64($0) * MovedEvents.followMilliseconds) }
        #expect(asked == [[1], [1], []])
    }

    @Test func firstQuestionsGoBeforeRepeatedOnes() {
        var events = MovedEvents()
        add(257, to: &events)
        let firsts = [0, 250].map { ask(&events, at: $0).first }
        #expect(firsts == [1, 257])
    }
}
