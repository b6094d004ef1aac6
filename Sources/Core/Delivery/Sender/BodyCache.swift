internal import LiveActivity

/// Renders request bodies. Consecutive requests for the same item share one array.
struct BodyCache {
    private var source: SharedItem?
    private var body: [UInt8]?

    /// Returns the item's payload with its timestamp inserted, and without its alert if it is `quiet`. Nil if the
    /// item's layout does not match its payload.
    mutating func body(of shared: SharedItem) -> [UInt8]? {
        guard shared.item.isBulk else { return Self.render(shared.item) }
        if shared !== source {
            source = shared
            body = Self.render(shared.item)
        }
        return body
    }

    private static func render(_ item: PushItem) -> [UInt8]? {
        var body: [UInt8] = []
        let fits: Bool = item.layout.render(
            item.payload.span, stampSeconds: item.timestampSeconds, quiet: item.quiet, into: &body)
        return fits ? body : nil
    }
}
