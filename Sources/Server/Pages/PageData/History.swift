package import LiveActivity

/// Recent status documents of one node, from which pages compute rates. At most two are kept, and only while the
/// console is in use.
package struct History: Sendable {
    /// The shortest interval over which a rate is computed, in milliseconds.
    private static let shortest: Int64 = 900
    private static let step: Int64 = 5_000
    private static let keepMilliseconds: Int64 = 30_000

    private var former: (document: JSONValue, at: Int64)?
    private var latest: (document: JSONValue, at: Int64)?

    /// Makes an empty history.
    package init() {}

    /// Records a node's fresh status document, and returns an earlier one from which to compute rates. Nil if none is
    /// at least 900 ms old.
    package mutating func record(_ document: JSONValue, at now: Int64) -> JSONValue? {
        if let latest, now - latest.at > Self.keepMilliseconds {
            self.former = nil
            self.latest = nil
        }
        let earlier = [former, latest].compactMap(\.self).first { now - $0.at >= Self.shortest }
        guard let latest else {
            self.latest = (document, now)
            return earlier?.document
        }
        if now - latest.at >= Self.step {
            former = latest
            self.latest = (document, now)
        }
        return earlier?.document
    }

    /// Whether no document was recorded in the last 30 seconds.
    package func isOld(at now: Int64) -> Bool { latest.map { now - $0.at > Self.keepMilliseconds } ?? true }
}
