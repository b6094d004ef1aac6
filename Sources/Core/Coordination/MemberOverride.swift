import Wire

/// What an admin has set for a member. It takes precedence over the member's configuration and survives restarts.
package struct MemberOverride: Hashable, Sendable {
    package var isDrained: Bool = false
    /// The weight that an admin has set; nil if the configured weight applies.
    package var weight: UInt16?

    var isEmpty: Bool { !isDrained && weight == nil }

    mutating func code(_ coder: inout Coder) {
        coder.field(&isDrained)
        coder.optional(&weight, blank: 0) { $1.field(&$0) }
    }
}
