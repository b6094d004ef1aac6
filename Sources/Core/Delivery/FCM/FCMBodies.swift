import CarillonPrimitives
import LiveActivity

/// Renders the bodies of FCM requests. Requests for the same message in the same second differ only in their target.
struct FCMBodies {
    /// An item without the fields that only route it. An audience's start comes in many offers, which differ in those.
    private struct Message: Hashable {
        private var item: PushItem

        init(_ offered: PushItem) {
            item = offered
            item.keyHandle = 0
            item.sequence = 0
            item.collapseID = 0
            item.traceMark = 0
            item.registrant = 0
            item.offer = Offer()
            item.isBulk = false
            item.offer.subject = offered.offer.subject
        }

        /// Leaves out the payloads, which are too long to hash for every request.
        func hash(into hasher: inout Hasher) {
            hasher.combine(item.payload.count)
            hasher.combine((item.envelope?.content.began ?? .zero).milliseconds)
            item.envelope?.content.activity.withUnsafeBytes { hasher.combine(bytes: $0) }
        }
    }

    /// The most entries in `tails`. Pushes for several activities, their parts and their languages are interleaved.
    static let keptMax: Int = 256
    private static let installationIDLength: Int = 22
    private static let tokenHead: [UInt8] = Array(#"{"message":{"token":""#.utf8)
    private static let installationHead: [UInt8] = Array(#"{"message":{"fid":""#.utf8)

    /// The bodies that were rendered in the second `renderedAt`, from the target on; nil for one that is too large.
    private var tails: [Message: [UInt8]?] = [:]
    private var renderedAt: Int64 = 0
    private(set) var renderingCount: Int = 0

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
        // The starts of a large audience may leave in chunks that are too small to be marked as bulk.
        guard item.isBulk || item.event == .start else { return render(item, seconds) }
        if seconds != renderedAt {
            tails = [:]
            renderedAt = seconds
        }
        let message = Message(item)
        if let known = tails[message] { return known }
        if tails.count == Self.keptMax { tails = [:] }
        let tail: [UInt8]? = render(item, seconds)
        tails.updateValue(tail, forKey: message)
        return tail
    }

    private mutating func render(_ item: PushItem, _ seconds: Int64) -> [UInt8]? {
        renderingCount += 1
        return FCMMessage(item, nowSeconds: seconds)?.bodyAfterTarget
    }
}
