import Wire

/// How an app's cards are identified and renewed. The cards of an app without a policy are neither identified nor
/// tracked.
package struct CardPolicy: Hashable, Sendable {
    /// The age at which a card is replaced by a new one, to outlast iOS's eight-hour limit. With 0, only
    /// the cards of `put`, and those of devices that list their cards, are renewed (`renewing`).
    package let renewAfterMilliseconds: Int64
    /// The name of a string field in the start's `attributes` into which each card's identity is also written; nil for
    /// none.
    package let attribute: String?

    package init(renewAfterMilliseconds: Int64, attribute: String? = nil) {
        self.renewAfterMilliseconds = renewAfterMilliseconds
        self.attribute = attribute
    }

    package var renews: Bool { renewAfterMilliseconds > 0 }

    /// This policy with renewal turned on, by default after 7.5 hours.
    package var renewing: CardPolicy {
        renews ? self : CardPolicy(renewAfterMilliseconds: 27_000_000, attribute: attribute)
    }
}
