import CarillonActivityTypes
package import CarillonCards
import CarillonDelivery
import CarillonKeys

/// Rows of a forgotten key, or of an earlier instance of a key, that are still to be deleted.
package struct PendingDeletion {
    /// Which update tokens are deleted.
    enum Tokens {
        case none
        case instance(UInt32)
        case all
    }

    let shard: UInt16
    /// The key whose update tokens are deleted; nil if only start rows are.
    var keyState: KeyState?
    var tokens = Tokens.none
    var quarantined: [Destination] = []
    var cards: CardDeletion?
    /// The reply to send once all rows are deleted.
    var response: (origin: UInt64, reply: Reply)?

    var count: Int { (cards?.count ?? 0) + quarantined.count + tokenCount }

    private var tokenCount: Int {
        switch tokens {
        case .none: 0
        case .instance(let instance): keyState?.subscribers.tokenCount(of: instance) ?? 0
        case .all: keyState?.subscribers.tokenCount ?? 0
        }
    }

    var lastToken: Destination? {
        switch tokens {
        case .none: nil
        // If the key has been forgotten or has moved since, this deletion must no longer remove its tokens.
        case .instance(let instance):
            keyState?.isUsed == true ? keyState?.subscribers.tokens(of: instance).last?.destination : nil
        case .all: keyState?.subscribers.lastToken?.destination
        }
    }
}

extension PendingDeletion {
    init(of keyState: KeyState) { self.init(shard: keyState.shard, keyState: keyState) }

    package init(_ cards: CardDeletion) { self.init(shard: cards.shard, cards: cards) }
}
