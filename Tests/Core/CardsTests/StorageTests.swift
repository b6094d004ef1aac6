import CarillonActivityTypes
import CarillonClockLiterals
import Testing
import Wire

@testable import CarillonCards

/// Whatever a release has stored still loads, and is written back with the same meaning.
@Suite struct StorageTests {
    static let states: [StartState] = (1...13).compactMap { StartState(rawValue: $0) }

    @Test(arguments: [[], .quiet, [.quiet, .afterSignOut]] as [Card.Notes], 0...2)
    func aCardKeepsItsNotes(notes: Card.Notes, detail: Int) throws {
        var stored = StoredCard(card: Card(request: 1, generation: 2, isMuted: detail > 0, notes: notes))
        stored.card.predecessorDistance = detail > 1 ? 1 : 0
        let original = stored
        #expect(try card(Coder.encode { stored.code(&$0) }) == original && stored == original)
        #expect(stored.withoutPredecessor.card.notes.isEmpty && stored.basic.card.notes.isEmpty)
    }

    /// A card's bytes as 0.4 wrote them. Each bit of `bits` sets one field.
    func cardBytes(bits: UInt8, fate: UInt8) -> [UInt8] {
        func bit(_ number: UInt8) -> UInt8 { bits >> number & 1 }
        let times: [UInt8] = [7, 8, 9].flatMap { [0, 0, 0, 0, 0, 0, 0, $0] }
        let more: [UInt8] = [bit(4), 0, 3 * bit(5), 2 * bit(6), bit(7), fate]
        let hasMore = more.contains { $0 != 0 }
        return times + [0, 5 * bit(0), 0, 4 * bit(1), 6 * bit(2), bit(3) | (hasMore ? 2 : 0)] + (hasMore ? more : [])
    }

    func card(_ bytes: [UInt8]) throws -> StoredCard {
        var card = StoredCard()
        try #require(Coder.decode(bytes) { card.code(&$0) })
        return card
    }

    @Test func theReleasedStatesKeepTheirMeaning() {
        let phases: [CardPhase] = [
            .sending, .sent(.accepted), .sent(.unknown), .showing(.token), .showing(.channel),
            .failed(.refused(reason: "")),
            .failed(.limited), .failed(.noStartToken), .closed(.dismissed), .closed(.ended), .sent(.overdue), .waiting,
            .signedOut,
        ]
        #expect(Self.states.map { StoredStatus(state: $0).phase } == phases)
        #expect(StoredStatus(state: .refused, reason: "activities-off").phase == .failed(.activitiesOff))
    }

    @Test func theReleasedFieldsKeepTheirMeaning() throws {
        let full = Card(
            request: 7, sentAt: 8, expiresAt: 9, generation: 5, confirmed: 4, attempts: 6, isOnChannel: true,
            isMuted: true, floor: 3, repeats: 2, notes: .predecessor)
        #expect(try card(cardBytes(bits: 255, fate: 0)).card == full)
        #expect(try card(cardBytes(bits: 255, fate: 4)).basic == card(cardBytes(bits: 15, fate: 0)))
        let records = try (0...4).map {
            CardRecord(StoredStatus(state: .ended), try card(cardBytes(bits: 1, fate: $0)))
        }
        #expect(records.map(\.phase) == [.closed(.ended), .withdrawn, .withdrawn, .revoked(.device), .revoked(.user)])
        #expect(records.map(\.card?.fate) == [.unchanged, .withdrawn, .restarted, .withdrawn, .withdrawn])
    }

    /// A revoked card is always written as ended, which no rule tells from its other states.
    @Test(arguments: StoredCard.Fate.allCases)
    func everyCardInEveryState(fate: StoredCard.Fate) throws {
        for bits in UInt8.min...UInt8.max {
            let bytes = cardBytes(bits: bits, fate: fate.rawValue)
            let stored = try card(bytes)
            var copy = stored
            #expect(Coder.encode { copy.code(&$0) } == bytes)
            #expect(stored.exported(startID: []).map { StoredCard($0).fate } == fate)
            let isKept = Self.states.allSatisfy { state in
                // The marks take all values too.
                var status = StoredStatus(
                    state: state, marks: CardMarks(rawValue: bits &* 37 &+ state.rawValue), since: 9)
                let record = CardRecord(status, stored)
                if stored.revocation != nil { status.state = .ended }
                return record.storedStatus == status && record.storedCard == stored
            }
            #expect(isKept, "\(stored)")
        }
    }

    @Test(arguments: states)
    func everyStateInRowsAndPages(state: StartState) throws {
        var ledger = StartLedger(app: 0, instance: 1)
        for bits in UInt8.min...UInt8.max {
            let reason = state == .refused ? ["", "activities-off", "BadDeviceToken"][Int(bits % 3)] : ""
            let status = StoredStatus(state: state, marks: CardMarks(rawValue: bits), reason: reason, since: 9)
            #expect(CardRecord(status, nil).storedStatus == status)
            DeviceName(app: 0, user: [1], device: [bits]).withParts { ledger.append(user: $0, device: $1, status) }
            // Neighbors differ in their counts, or not at all, or have no card.
            if bits % 7 > 0 { ledger.setCard(try card(cardBytes(bits: bits & ~1, fate: bits / 2 % 5)), at: Int(bits)) }
        }
        let page = try #require(StartPageRows.decodeStates(StartPageRows.encodeStates(0..<256, of: ledger)))
        #expect(page.states == ledger.indices.map(ledger.status) && page.cards == ledger.indices.map(ledger.storedCard))
        for start in ledger.prefix(16) {
            let key = DeviceStartRows.startKey([1], start.name)
            #expect(DeviceStartRows.decodeStart(key: key, value: DeviceStartRows.startValue(start))?.start == start)
        }
    }

    @Test func aLedgersCardTakesFortyBytes() { #expect(MemoryLayout<StoredCard?>.stride == 40) }
}
