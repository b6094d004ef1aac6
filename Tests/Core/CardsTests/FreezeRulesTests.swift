import CarillonActivityTypes
import CarillonClockLiterals
import LiveActivity
import Testing
import Wire

@testable import CarillonCards

/// Which cards count as frozen, and how a card's channel is stored.
@Suite struct FreezeRulesTests {
    private static let overdue = StoredStatus(state: .overdue, marks: [.sent, .accepted])

    private func isLost(_ label: String, _ rules: FreezeRules) -> Bool {
        rules.cause(of: StoredStatus(state: .channel, marks: [.accepted, .onChannel], reason: label)) == .channelLost
    }

    @Test func aCardIsJudgedByTheChannelThatItWasStartedOn() {
        let labels: [String] = ["", "channel-1", "channel-2", "muted-0", "muted-1"]
        let cases: [(rules: FreezeRules, lost: [String])] = [
            (FreezeRules(), []),
            (FreezeRules(alerting: .live(replacements: 0), muted: .live(replacements: 0)), []),
            (FreezeRules(alerting: .live(replacements: 2), muted: .live(replacements: 0)), ["", "channel-1"]),
            (FreezeRules(alerting: .live(replacements: 0), muted: .live(replacements: 1)), ["muted-0"]),
            (FreezeRules(alerting: .missing, muted: .live(replacements: 0)), ["", "channel-1", "channel-2"]),
            (FreezeRules(alerting: .unused, muted: .missing), labels),
        ]
        for (rules, lost) in cases { #expect(labels.filter { isLost($0, rules) } == lost, "\(rules)") }
    }

    @Test func aChannelThatIsBackOrWasDeletedAfterTheEndIsNotLost() {
        var entry = ChannelEntry(app: 0, policy: .none, state: .live)
        entry.replacements = 1
        #expect(FreezeRules.Channel(entry, hasEnded: true) == .live(replacements: 1))
        entry.alsoServed = [.init(id: [1])]
        #expect(FreezeRules.Channel(entry, hasEnded: false) == .live(replacements: 0))
        entry.state = .deleting
        for gone in [entry, nil] {
            #expect(FreezeRules.Channel(gone, hasEnded: true) == .unused)
            #expect(FreezeRules.Channel(gone, hasEnded: false) == .missing)
        }
    }

    @Test func slowPhonesDoNotMakeAnAppSilent() {
        let joined = StoredStatus(state: .joined, marks: [.sent, .accepted, .tokenReported])
        #expect(FreezeRules.isSilent([(Self.overdue, 1)], hasAppReported: false))
        #expect(FreezeRules.isSilent([(Self.overdue, 20)], hasAppReported: true))
        #expect(!FreezeRules.isSilent([(Self.overdue, 19)], hasAppReported: true))
        #expect(!FreezeRules.isSilent([(Self.overdue, 500), (joined, 1)], hasAppReported: true))
        for status in [StoredStatus(state: .pending, marks: .accepted), StoredStatus(state: .overdue, marks: .sent)] {
            #expect(!FreezeRules.isSilent([(status, 500)], hasAppReported: false))
            #expect(FreezeRules(isAppSilent: true).cause(of: status) == nil)
        }
    }

    @Test func aLabelMovesWithItsPhoneAndGoesWithItsCard() {
        let label = ChannelLabel(isMuted: true, replacements: 3)
        let record = CardRecord(.showing(.channel), marks: .onChannel, channel: label)
        #expect(CardRecord(record.storedStatus, nil) == record && record.storedStatus.failureReason.isEmpty)
        var heir = CardRecord()
        _ = heir.apply(.inherited(record, keepsCard: true), now: 1)
        #expect(heir.channel == label)
        for event in [CardEvent.withdrawn(endsToken: false), .chosen] { _ = heir.apply(event, now: 2) }
        #expect(heir.channel == .first)
    }

    @Test func aPageKeepsTheLabelsOfChannels() throws {
        func page(_ label: String) -> [UInt8] {
            var ledger = StartLedger(app: 0, instance: 1)
            let states: [StoredStatus] = [
                StoredStatus(state: .channel, since: 9_000), StoredStatus(state: .refused, reason: "Bad", since: 5_000),
                StoredStatus(state: .channel, reason: label, since: 9_000), StoredStatus(state: .pending, since: 9_000),
            ]
            for (number, status) in zip(UInt8(1)..., states) {
                DeviceName(app: 0, user: [], device: [number]).withParts { ledger.append(user: $0, device: $1, status) }
            }
            return StartPageRows.encodeStates(0..<4, of: ledger)
        }
        let read: [StoredStatus] = try #require(StartPageRows.decodeStates(page("muted-1"))).states
        #expect(read.map(\.reason) == ["", "Bad", "muted-1", ""])
    }
}
