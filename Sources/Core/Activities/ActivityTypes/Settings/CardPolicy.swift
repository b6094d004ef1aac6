import Wire

/// When an app's cards are started again. An app without a policy neither identifies nor tracks its cards.
package struct CardPolicy: Hashable, Sendable {
    /// 0 turns renewal off.
    package let renewAfterMilliseconds: Int64
    /// A string attribute that also carries each card's identity.
    package let attribute: String?

    package init(renewAfterMilliseconds: Int64, attribute: String? = nil) {
        (self.renewAfterMilliseconds, self.attribute) = (renewAfterMilliseconds, attribute)
    }

    package var renews: Bool { renewAfterMilliseconds > 0 }
}
