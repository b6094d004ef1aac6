import CarillonActivityTypes
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCards

let second: Int64 = 1_000
let minute: Int64 = 60 * second
let hour: Int64 = 60 * minute
let now = WallTime(milliseconds: 1_000 * hour)

/// A table of rules. Each row changes a few facts of a usual case, and says what the rules then answer.
struct Table<Answer: Equatable> {
    let usual: CardRules
    let ask: (CardRules) -> Answer

    func callAsFunction(
        _ name: Comment, _ expected: Answer, sourceLocation: SourceLocation = #_sourceLocation,
        given change: (inout CardRules) -> Void = { _ in }
    ) {
        #expect(ask(usual.with(change)) == expected, name, sourceLocation: sourceLocation)
    }
}

func decisions(_ usual: CardRules) -> Table<CardDecision> { Table(usual: usual) { $0.decide() } }

extension CardDecision {
    static func start(_ purpose: StartPurpose, _ reason: CardReason) -> CardDecision {
        CardDecision(.start(purpose, isQuiet: true), reason)
    }

    static func fail(_ failure: StartFailure, _ reason: CardReason) -> CardDecision {
        CardDecision(.fail(failure), reason)
    }
}

extension CardPolicy {
    static let identifying = CardPolicy(renewAfterMilliseconds: 0)
    /// A renewal's first start is given 10 minutes.
    static let renewing = CardPolicy(renewAfterMilliseconds: 320 * minute)
}

extension CardRules {
    /// A named user's iPhone, a second after a start that has not reached it yet.
    static let withoutCard = CardRules(
        wanted: Wanted(
            policy: .identifying, lateStartMilliseconds: minute, dueAt: CardsTests.now - second,
            startToken: Wanted.StartToken(registeredAt: CardsTests.now - 100 * hour),
            hasSignedOut: false,
            mayStartAgain: true),
        sent: CardRecord(), seen: Seen(), now: CardsTests.now)

    /// APNs has accepted the phone's first start an hour ago, and nothing has been heard since.
    static let started = withoutCard.with {
        let time = $0.now - hour
        $0.wanted.dueAt = time
        $0.sent = CardRecord(
            .sent(.accepted), since: time,
            card: Card(sentAt: time, expiresAt: time, generation: 1))
    }

    /// Its update token came at once.
    static let showing = started.with {
        ($0.phase, $0.seen.tokenSince) = (.showing(.token), $0.now - hour)
    }
    static let onChannel = started.with { ($0.phase, $0.card.isOnChannel) = (.showing(.channel), true) }

    func with(_ change: (inout CardRules) -> Void) -> CardRules {
        var rules = self
        change(&rules)
        return rules
    }

    var phase: CardPhase {
        get { sent.phase }
        set { sent = CardRecord(newValue, marks: sent.marks, since: sent.since, card: sent.card) }
    }

    var since: WallTime {
        get { sent.since }
        set {
            sent = CardRecord(sent.phase, marks: sent.marks, since: newValue, card: sent.card)
        }
    }

    var card: Card {
        get { sent.card ?? Card() }
        set { sent = CardRecord(sent.phase, marks: sent.marks, since: sent.since, card: newValue) }
    }

    mutating func apply(_ event: CardEvent) { _ = sent.apply(event, now: sent.since) }

    /// An app that does not identify its cards.
    mutating func dropIdentity() {
        (wanted.policy, sent) = (nil, CardRecord(sent.phase, marks: sent.marks, since: sent.since))
    }

    /// The phone lists these generations.
    mutating func list(_ cards: KeyValuePairs<UInt16, ReportedCard.Status?>, ago: Int64 = minute) {
        seen.reportedAt = now - ago
        seen.cards = cards.map { ReportedCard(generation: $0.key, status: $0.value) }
    }
}

extension Seen.Capabilities {
    static let android = Seen.Capabilities(subscribesAtStart: true, deduplicates: true, limitsCardLifetime: false)
}
