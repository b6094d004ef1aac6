@testable import CarillonKit

/// What a phone of either platform shows.
@MainActor protocol Screen: AnyObject {
    var index: Int { get }
    /// The address to which its starts go.
    var startToken: String { get }
    /// Whether its cards of a topic follow a channel.
    var usesChannels: Bool { get }
    /// Running and ended ones.
    var shownCards: [ShownCard] { get }
    /// Whether it would drop a start.
    var isFull: Bool { get }

    /// Whether the system may have taken away an ended card before its time.
    func mayHaveCleared(_ match: Int) -> Bool
}

extension Screen {
    func runningCards(of match: Match) -> [ShownCard] {
        shownCards.filter { $0.match == match.number && $0.stage == .running }
    }
}

struct ShownCard {
    enum Stage {
        case running, ended
        /// Ended by the eight-hour limit.
        case expired
    }

    enum Link { case token, channel, missing }

    let id: String
    let match: Int
    let number: Int
    let stage: Stage
    /// How it gets updates.
    let link: Link
    let address: String?
    let startedAt: Int64
    /// When the app first saw it.
    let seenAt: Int64?
    /// When an idle phone last dropped one of its priority-5 updates.
    var skippedAt: Int64?
    /// How long its start took from APNs to the phone.
    var delay: Int64 = 0

    /// Whether its start took over five seconds, because APNs had stored it.
    var wasStored: Bool { delay > 5 * Time.second }
}

extension Handset: Screen {
    var usesChannels: Bool { version >= 18 }

    var shownCards: [ShownCard] {
        cards.map {
            ShownCard(
                id: $0.id, match: $0.run, number: $0.number,
                stage: $0.state == .running ? .running : $0.hasExpired ? .expired : .ended,
                link: $0.channel != nil ? .channel : $0.token != nil ? .token : .missing,
                address: $0.token ?? $0.channel,
                startedAt: $0.startedAt, seenAt: $0.seenAt, skippedAt: $0.skippedAt, delay: $0.delay)
        }
    }
}

/// Someone with a phone of either platform.
@MainActor protocol PhoneHolder: AnyObject {
    var person: Person { get }
    var inspector: Inspector { get }
    var screen: any Screen { get }
    /// The ID of the app's installation.
    var device: String { get }
    var isOnline: Bool { get }

    func perform(_ action: PhoneAction) async
    /// Replaces the app with a new installation that nobody has opened.
    func wipe()
    func goOnline()
    func close()
}
