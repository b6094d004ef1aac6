import CarillonCoreFixtures
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCoreTypes
@testable import CarillonRows

@Suite struct RecentEventsTests {
    private func filled(_ count: Int) -> RecentEvents {
        var recent = RecentEvents()
        for number in 0..<count {
            recent.append(id: Array("id\(number)".utf8), sequence: UInt64(number), instance: 1)
        }
        return recent
    }

    @Test func oldestIsForgottenAboveSixteen() {
        let recent = filled(17)
        #expect(recent.count == 16)
        #expect(recent.find(id: Array("id0".utf8)) == nil)
        #expect(recent.find(id: Array("id1".utf8))?.sequence == 1)
        #expect(recent.find(id: Array("id16".utf8))?.sequence == 16)
    }

    @Test func identifiersCompareWhole() {
        let recent = filled(11)
        #expect(recent.find(id: Array("id".utf8)) == nil)
        #expect(recent.find(id: Array("id1".utf8))?.sequence == 1)
        #expect(recent.find(id: Array("id10".utf8))?.sequence == 10)
    }

    @Test func outcomesAreKeptWithTheirReasons() {
        var recent = filled(3)
        recent.settle(1, .failed(reason: String(repeating: "x", count: 100)))
        #expect(recent.outcome(ofSequence: 1)?.reason.count == RecentEvents.reasonBytesMax)
        recent.settle(1, .apnsAccepted)
        #expect(recent.entries.map(\.outcome) == [.accepted, .apnsAccepted, .accepted])
        let isKnown = recent.settle(9, .unknown)
        #expect(!isKnown)
        #expect(recent.items.allSatisfy { $0.reason.isEmpty })
    }

    @Test func freshVersionKeepsTheEvent() {
        var recent = filled(3)
        recent.renumber(1, to: 70_000)
        #expect(recent.find(id: Array("id1".utf8))?.sequence == 70_000)
        #expect(recent.outcome(ofSequence: 1) == nil)
        #expect(recent.outcome(ofSequence: 70_000) == .accepted)
    }

    @Test func aReasonGoesWithItsEvent() {
        var recent = filled(16)
        recent.settle(0, .failed(reason: "BadTopic"))
        recent.settle(5, .failed(reason: "TooManyRequests"))
        recent.renumber(5, to: 90)
        #expect(recent.outcome(ofSequence: 90) == .failed(reason: "TooManyRequests"))
        recent.append(id: [1], sequence: 16, instance: 1)
        #expect(recent.items.filter { !$0.reason.isEmpty }.map(\.sequence) == [90])
    }

    @Test func theStoredFormComesBackAndIsShort() {
        var recent = RecentEvents()
        for number: UInt64 in 1...40 {
            recent.append(
                id: Array("an-event-id-of-some-length-\(number)".utf8), sequence: 1 << 40 + number * 3,
                instance: number < 30 ? 1 : 2)
        }
        recent.settle(1 << 40 + 93, .failed(reason: "BadTopic"))
        recent.settle(1 << 40 + 96, .superseded)
        recent.renumber(1 << 40 + 99, to: 1 << 41)
        #expect(recent.stored.count < 13 + 16 * 20 && filled(16).stored.count == 13 + 16 * 12)
        let isRead = Coder.decode(part: recent.stored) { RecentEvents.check(&$0) }
        #expect(isRead && recent.outcome(ofSequence: 1 << 40 + 93) == .failed(reason: "BadTopic"))
    }

    /// The list changes between its even form and the general one.
    @Test func anyChangesGiveWhatAnArrayGives() {
        var dice = Dice(seed: 1)
        var (recent, model) = (RecentEvents(), [RecentEvents.Entry]())
        var (sequence, instance, evenCount) = (UInt64(0), UInt32(1), 0)
        for number in 0..<5_000 as Range<UInt16> {
            sequence += dice.chance(percent: 1) ? UInt64(dice.between(60, 300)) : 1
            if dice.chance(percent: 1) { instance += 1 }
            let place = Int(dice.below(Int64(max(1, model.count))))
            if model.isEmpty || dice.chance(percent: 60) {
                recent.append(id: Array("\(number)".utf8), content: number, sequence: sequence, instance: instance)
                let entry = RecentEvents.Entry(
                    sequence: sequence, instance: instance, outcome: .accepted, content: number)
                model = model.suffix(15) + [entry]
            } else if dice.chance(percent: 10) {
                recent.renumber(model[place].sequence, to: sequence)
                model[place].sequence = sequence
            } else {
                let usual: [EventOutcome] = [.apnsAccepted, .superseded, .unknown, .failed(reason: "")]
                model[place].outcome = dice.chance(percent: 5) ? .failed(reason: "r\(number)") : usual[place % 4]
                recent.settle(model[place].sequence, model[place].outcome)
            }
            evenCount += recent.withEven { _ in 1 } ?? 0
            #expect(recent.entries == model && recent.find(id: Array("\(model[place].content)".utf8)) == model[place])
        }
        #expect((1_000..<4_000).contains(evenCount))
    }

    @Test func aSettlementHasOnlyWhatTheRecordsRowLacks() {
        var recent = filled(5)
        recent.settle(0, .apnsAccepted)
        recent.settle(1, .failed(reason: "BadTopic"))
        recent.settle(2, .apnsAccepted)
        recent.renumber(2, to: 5)
        var record = EventRecord(EventRecordFields(version: Version(epoch: 1, sequence: 4), instance: 1))
        _ = record.moveIntoRow(.record, key: [1], recent: &recent)
        recent.settle(1, .failed(reason: "Forbidden"))
        recent.settle(4, .expired)
        let settled = SmallRows.decodeSettlement(SmallRows.encodeSettlement(recent, beyond: record)) ?? []
        #expect(settled.map(\.sequence) == [1, 5, 4])
        var loaded = record.recent
        for (sequence, outcome) in settled { loaded.settle(sequence, outcome) }
        #expect(loaded == recent)
    }
}
