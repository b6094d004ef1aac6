import CarillonActivityTypes
import CarillonPrimitives
import CarillonRandomness
import Testing
import Wire

@testable import CarillonCards

/// The invariants that `CardRecord` states hold after any events, and each record that they lead to can be stored.
@Suite struct InvariantTests {
    func events(after record: CardRecord, former: CardRecord) -> [CardEvent] {
        let new = Card(generation: (record.card?.generation ?? 0) + 1, isOnChannel: record.since.milliseconds % 3 == 0)
        let answers: [StartAnswer] = [
            .accepted, .unknown, .refused(reason: "why"), .givenBack(former: former.card, reason: nil),
        ]
        let purposes: [StartPurpose] = [.first, .repeated, .replacement, .renewal(attempt: 1)]
        let others: [CardEvent] = [
            .chosen, .blocked(.activitiesOff), .adopted(Card()), .inherited(former, keepsCard: true), .answerLost,
            .fallbackSent, .tokenRegistered(generation: record.card?.generation, isCertain: true), .subscribed,
            .successorRegistered(generation: nil), .listedRunning(hasToken: false), .tokenOverdue,
            .reportedClosed(.ended), .listedClosed(.dismissed, endsToken: false), .withdrawn(endsToken: true),
            .signedOut, .tokenSignedOut, .revoked(.device), .restarted, .movedAway, .erased, .clockCorrected,
            .heirStarted(generation: 3),
            .misdirected,
            .dropped, .endedForSuccessor,
        ]
        return others + purposes.map { .offered(new, $0) } + answers.map { .answered($0, .first, subscribes: false) }
    }

    @Test func randomLives() {
        var random = SplitMix64(seed: 1)
        var (record, former) = (CardRecord(), CardRecord())
        for time: Int64 in 0..<5_000 {
            let (before, event) = (record, events(after: record, former: former).randomElement(using: &random)!)
            let effects = record.apply(event, now: WallTime(milliseconds: time))
            if time % 7 == 0 { former = before }
            #expect(record == before || !effects.isDisjoint(with: [.store, .storeCard]), "\(event) is not stored")
            #expect(record.card == before.card || effects.contains(.storeCard) || event == .erased)
            #expect(CardRecord(record.storedStatus, record.storedCard) == record)
            if record.phase == .withdrawn || record.phase.isRevoked { #expect(record.isRetired) }
            if record.phase == .closed(.ended) { #expect(!record.isRetired) }
            if before.phase.isRevoked {
                #expect(record.phase.isRevoked || [.restarted, .movedAway, .erased].contains(event))
            }
            guard let card = record.card else { continue }
            #expect(card.isRetired == (card.floor > card.generation) && card.confirmed <= card.generation)
        }
    }
}
