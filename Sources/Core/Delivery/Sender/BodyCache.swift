internal import LiveActivity

/// Renders request bodies. Consecutive requests for the same item share one array.
struct BodyCache {
    private struct Source: Equatable {
        let timestampSeconds: Int64
        let isQuiet: Bool
        let layout: PayloadLayout
        let payload: [UInt8]
    }

    private var source: Source?
    private var body: [UInt8] = []

    /// Returns the item's payload with its timestamp inserted, and without its alert if it is `quiet`. Nil if the
    /// item's layout does not match its payload.
    mutating func body(of item: PushItem) -> [UInt8]? {
        guard item.isBulk else { return Self.render(item) }
        let wanted: Source = Source(
            timestampSeconds: item.timestampSeconds, isQuiet: item.quiet, layout: item.layout, payload: item.payload)
        if wanted != source {
            guard let rendered = Self.render(item) else { return nil }
            body = rendered
        }
        // Store `wanted` even if it is equal, so that the next comparison sees the same payload buffer and is fast.
        source = wanted
        return body
    }

    private static func render(_ item: PushItem) -> [UInt8]? {
        var body: [UInt8] = []
        let fits: Bool = item.layout.render(
            item.payload.span, stampSeconds: item.timestampSeconds, quiet: item.quiet, into: &body)
        return fits ? body : nil
    }
}
