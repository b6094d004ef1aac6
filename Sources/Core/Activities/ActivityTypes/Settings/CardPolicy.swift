import Wire

/// When an app's cards are started again. An app without a policy neither identifies nor tracks its cards.
package struct CardPolicy: Hashable, Sendable {
    /// 0 turns renewal off.
    package let renewAfterMilliseconds: Int64

    package init(renewAfterMilliseconds: Int64) { self.renewAfterMilliseconds = renewAfterMilliseconds }

    package var renews: Bool { renewAfterMilliseconds > 0 }
}
