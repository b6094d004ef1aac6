import CarillonActivityTypes
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCards

/// What the rules say about the cards, tokens and former names that a phone presents.
@Suite struct VerdictTests {
    let startedTwice = CardRules.showing.with { $0.card.generation = 2 }

    @Test func aCheckedCard() {
        let row = Table(usual: startedTwice) { $0.decideRemoval(ofCard: 1, isForeign: false) }
        row("stays", nil)
        row("goes after a producer's end", .endedByProducer) { $0.apply(.revoked(.device)) }
        row("after a dismissal, even at the end", .dismissed) {
            ($0.phase, $0.wanted.stage) = (.closed(.dismissed), .ended)
        }
        row("after the app's end", .endedByApp) { $0.phase = .closed(.ended) }
        row("with its topic", .unfollowed) { $0.wanted.audience = .dropped }
        row("not after a mere unfollow", nil) { $0.wanted.audience = .left }
        row("with its user", .signedOut) { $0.wanted.audience = .signedOut }
        row("stays if its record is lost", nil) { ($0.wanted.audience, $0.sent) = (.never, CardRecord()) }
        row("goes once it is retired", .replaced) { $0.card.floor = 2 }
        row("the floor itself stays", nil) { $0.card.floor = 1 }
        row("stays until the restart", nil) { $0.apply(.restarted) }
        row("and until its successor has come", nil) { ($0.card.floor, $0.card.hasPredecessor) = (2, true) }
        row("if one is on its way", .replaced) {
            ($0.card.floor, $0.card.hasPredecessor, $0.phase) = (2, true, .waiting)
        }
        row("goes as a duplicate", .replaced) { $0.card.confirmed = 2 }
        row("not while it is the confirmed one", nil) { $0.card.confirmed = 1 }
        row("not on a channel", nil) { ($0.card.confirmed, $0.card.isOnChannel) = (2, true) }
        row("not on Android", nil) { ($0.card.confirmed, $0.seen.phone) = (2, .android) }

        let own = Table(usual: startedTwice) { $0.decideRemoval(ofCard: 0, isForeign: true) }
        own("the app's own card stays", nil) { $0.wanted.audience = .dropped }
        own("unless a producer ends it", .endedByProducer) { $0.apply(.revoked(.user)) }

        let stranger = CardRules.withoutCard.with { $0.wanted.audience = .never }
        #expect(stranger.decideRemoval(ofCard: 1, isForeign: true) == .notInAudience)
    }

    @Test func aCheckedCardTakesTheLatestEvent() {
        let rows: [(CheckedInstance, CardVerdict)] = [
            (.unknown, .keep),
            (.superseded, .remove(.activityEnded)),
            (.released(isEnd: false, isExpired: false, awaitsOlder: false), .refresh),
            (.released(isEnd: true, isExpired: false, awaitsOlder: false), .refresh),
            (.released(isEnd: false, isExpired: false, awaitsOlder: true), .keep),
            (.released(isEnd: false, isExpired: true, awaitsOlder: false), .keep),
            (.released(isEnd: true, isExpired: true, awaitsOlder: true), .remove(.activityEnded)),
        ]
        for (state, verdict) in rows { #expect(CardRules.decideCheck(in: state) == verdict, "\(state)") }
        #expect(CardRules.decideCheck(ofForgottenOn: Seen.Capabilities()) == .keep)
        #expect(CardRules.decideCheck(ofForgottenOn: .android) == .remove(.activityEnded))
    }

    @Test func aRegisteredToken() {
        func token(_ generation: UInt16?, isForeign: Bool = false) -> Table<TokenRole> {
            Table(usual: startedTwice) { CardRules.decideRole(ofToken: generation, $0.sent, isForeign: isForeign) }
        }
        token(2)("of the card", .ordinary)
        token(2)("of a successor", .successor) { ($0.card.attempts, $0.card.confirmed) = (1, 1) }
        token(nil)("without a generation", .successor) { ($0.card.hasPredecessor, $0.card.confirmed) = (true, 1) }
        token(1)("of its predecessor", .ordinary) { ($0.card.attempts, $0.card.confirmed) = (1, 1) }
        token(1)("of a replaced card", .outdated) { $0.card.confirmed = 2 }
        token(1)("of a retired card", .outdated) { $0.card.floor = 2 }
        token(0)("of the app's own card", .ordinary) { ($0.card.confirmed, $0.card.floor) = (2, 2) }
        token(0)("after a producer's end", .outdated) { $0.apply(.revoked(.device)) }
        token(1)("without a record", .ordinary) { $0.sent = CardRecord() }
        token(1, isForeign: true)("of another user's card", .outdated) { $0.sent = CardRecord() }
        token(nil, isForeign: true)("that was not pushed", .ordinary) { $0.sent = CardRecord() }
    }

    @Test func theSubscriberOfAStart() {
        let row = Table(usual: .started) { CardRules.keepsSubscriber(of: 1, $0.sent) }
        row("stays", true) { $0.card.floor = 1 }
        row("until a restart has replaced it", true) { $0.apply(.restarted) }
        row("not after a dismissal", false) { $0.phase = .closed(.dismissed) }
        row("nor below the floor", false) { $0.card.floor = 2 }
    }

    @Test func aRemovalIsOnlyThatOfAnOldCard() {
        func removal(_ token: TokenRemoval.Token, _ end: ActivityEnd?, _ generation: UInt16?) -> Table<Bool> {
            Table(usual: startedTwice) { $0.isOfOldCard(TokenRemoval(token: token, end: end, generation: generation)) }
        }
        removal(.current, .ended, 1)("not usually", false) { $0.card.confirmed = 2 }
        removal(.replaced, .ended, 2)("with a replaced token", true)
        removal(.current, .dismissed, 2)("after a restart", true) { $0.card.fate = .restarted }
        removal(.current, .dismissed, 1)("below the floor", true) { $0.card.floor = 2 }
        removal(.current, .ended, 1)("an end for a successor", true) { $0.card.attempts = 1 }
        removal(.current, .ended, nil)("of a known token", true) { $0.card.attempts = 1 }
        removal(.unknown, .ended, nil)("not of an unknown one", false) { $0.card.attempts = 1 }
        removal(.current, .ended, 2)("not the successor's end", false) { $0.card.attempts = 1 }
        removal(.current, .dismissed, 1)("not a dismissal", false) { $0.card.attempts = 1 }
        removal(.unknown, .dismissed, 1)("below the confirmed generation", true) { $0.card.confirmed = 2 }
        removal(.unknown, .dismissed, 2)("not at it", false) { $0.card.confirmed = 2 }
        removal(.other, .dismissed, nil)("beside a successor's token", true) { $0.card.confirmed = 1 }
        removal(.other, .dismissed, nil)("not beside a first one", false)
        removal(.unknown, .dismissed, nil)("nor beside none", false) { $0.card.confirmed = 1 }

        let late = Table(
            usual: startedTwice.with { $0.wanted.policy = .renewing }, ask: removal(.current, .ended, 2).ask)
        late("an end when the renewal is late", true) { $0.now += 260 * minute }
        late("not before", false) { $0.now += 260 * minute - 1 }
        late("nor once it has left", false) { $0.card.attempts = 1 }

        let renewed = startedTwice.with { ($0.card.confirmed, $0.card.isOnChannel) = (2, true) }.with {
            $0.list([1: .running])
        }
        let channel = Table(usual: renewed, ask: removal(.unknown, .dismissed, 1).ask)
        channel("not if a channel's renewal never came", false)
        channel("if it did", true) { $0.list([2: .running]) }
        channel("or the app lists nothing", true) { $0.seen = Seen() }
        channel("or a token confirmed it", true) { $0.card.isOnChannel = false }
        removal(.unknown, .ended, 1)("or it is no dismissal", true) { $0 = renewed }
    }

    @Test func aFormerName() {
        let (live, gone) = (startedTwice.sent, startedTwice.with { $0.apply(.withdrawn(endsToken: false)) }.sent)
        func heir(of former: CardRecord, sameID: Bool = true, hasRecord: Bool = false) -> Table<CardEvent?> {
            Table(usual: .withoutCard) {
                $0.decideInheritance(from: former, hasSameDeviceID: sameID, hasRecord: hasRecord)
            }
        }
        heir(of: live)("a guest keeps the card", .inherited(live, keepsCard: true)) { $0.card.generation = 1 }
        heir(of: live, hasRecord: true)("unless the user has had it", .inherited(live, keepsCard: false)) {
            $0.card.generation = 2
        }
        heir(of: live, sameID: false)("a new installation gets another", .inherited(live, keepsCard: false))
        heir(of: live)("no card after the user's end", .inherited(live, keepsCard: false)) {
            $0.wanted.isUserRevoked = true
        }
        let plain = CardRecord(.showing(.token))
        heir(of: plain, sameID: false)("a card without identity stays", .inherited(plain, keepsCard: true))
        heir(of: gone, hasRecord: true)("a higher generation is passed on", .inherited(gone, keepsCard: true))
        heir(of: gone, hasRecord: true)("an equal one is not", nil) { $0.card.generation = 2 }
        let none = CardRecord(.withdrawn, card: Card().retired(as: .withdrawn))
        heir(of: none)("a new record takes any", .inherited(none, keepsCard: false))

        let worthy = [live, gone, plain, CardRecord(.closed(.dismissed)), CardRecord(.closed(.ended), card: Card())]
        #expect(worthy.allSatisfy { $0.isWorthInheriting })
        for phase: CardPhase in [.waiting, .signedOut, .failed(.limited), .closed(.ended)] {
            #expect(!CardRecord(phase).isWorthInheriting, "\(phase)")
        }
    }
}
