import LiveActivity

/// Renders the bodies of FCM requests. Requests for the same item in the same second differ only in their target.
struct FCMBodies {
    private struct Rendered {
        let item: PushItem
        let seconds: Int64
        let tail: [UInt8]?
    }

    /// How many rendered bodies `recent` holds. One is not enough, because pushes to several audiences are interleaved.
    private static let keptMax: Int = 8
    private static let installationIDLength: Int = 22
    private static let tokenHead: [UInt8] = Array(#"{"message":{"token":""#.utf8)
    private static let installationHead: [UInt8] = Array(#"{"message":{"fid":""#.utf8)

    private var recent: [Rendered] = []

    /// Returns the JSON body that sends the item to a device; nil if it is too large for FCM or has no `envelope`.
    mutating func body(of item: PushItem, to destination: Destination, nowSeconds: Int64) -> [UInt8]? {
        guard let tail = tail(of: item, nowSeconds) else { return nil }
        return destination.withFCMToken { token in
            let isInstallation: Bool = token.count == Self.installationIDLength && !token.contains(UInt8(ascii: ":"))
            var body: [UInt8] = []
            body.reserveCapacity(Self.tokenHead.count + token.count + tail.count)
            body += isInstallation ? Self.installationHead : Self.tokenHead
            body += token
            body += tail
            return body
        }
    }

    private mutating func tail(of item: PushItem, _ seconds: Int64) -> [UInt8]? {
        guard item.isBulk else { return FCMMessage(item, nowSeconds: seconds)?.bodyAfterTarget }
        for known in recent where known.item.envelope === item.envelope {
            if known.seconds == seconds, known.item == item { return known.tail }
        }
        let tail: [UInt8]? = FCMMessage(item, nowSeconds: seconds)?.bodyAfterTarget
        recent = [Rendered(item: item, seconds: seconds, tail: tail)] + recent.prefix(Self.keptMax - 1)
        return tail
    }
}
