/// What a phone of either platform shows.
@MainActor protocol Screen: AnyObject {
    var index: Int { get }
    /// The address to which its starts go.
    var startToken: String { get }
    /// Whether its cards of a topic follow a channel.
    var usesChannels: Bool { get }

    func shownCards(of match: Int) -> [ShownCard]
}

struct ShownCard {
    let number: Int
    let startedAt: Int64
    /// False for a card that has neither a token nor a channel.
    let getsUpdates: Bool
}

extension Handset: Screen {
    var usesChannels: Bool { version >= 18 }

    func shownCards(of match: Int) -> [ShownCard] {
        runningCards(of: match).map {
            ShownCard(number: $0.number, startedAt: $0.startedAt, getsUpdates: $0.token != nil || $0.channel != nil)
        }
    }
}

/// Someone with a phone of either platform.
@MainActor protocol PhoneHolder: AnyObject {
    var person: Person { get }
    var inspector: Inspector { get }
    var screen: any Screen { get }

    func perform(_ action: PhoneAction) async
    func goOnline()
    func close()
}
