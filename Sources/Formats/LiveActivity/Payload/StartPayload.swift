/// The push that starts an activity on one kind of device: the producer's start with the newest state, the alert in
/// the device's language, and the way the device gets its updates. Values are copied byte for byte.
package struct StartPayload: Hashable, Sendable {
    /// How the started activity gets its updates.
    package enum Subscription: Hashable, Sendable {
        /// Keeps any `input-push-token` or `input-push-channel` of the producer's payload.
        case unchanged
        case token
        /// Removes both `input-push-token` and `input-push-channel`. iOS 17 knows neither, and always issues an update
        /// token.
        case neither
        /// Subscribes the card to the broadcast channel with this APNs channel ID.
        case channel([UInt8])
    }

    /// A stand-in timestamp for computing a push's size. Every real timestamp has ten digits too.
    private static let sampleSeconds: Int64 = 1_800_000_000
    /// A placeholder with the length of an APNs channel ID, used to check that a start still fits once it has one.
    private static let sampleChannelID = [UInt8](repeating: UInt8(ascii: "A"), count: 24)
    /// More than a timestamp, a channel ID and the names of their fields and the alert's take together.
    private static let addedBytesMax: Int = 128
    private static let stateKeys: [String] = ["content-state", "stale-date", "relevance-score"]
    private static let tokenKey: String = "input-push-token"
    private static let channelKey: String = "input-push-channel"

    package let bytes: [UInt8]
    package let layout: PayloadLayout

    /// Builds the push. Nil if a part is not JSON, or if the result with its timestamp exceeds APNs' size limit.
    ///
    /// `update` is the whole payload of the newest update. Its content state, stale date and relevance score replace
    /// the start's, and the last two are removed if it omits them. A device that starts late thus shows what the others
    /// show. `alert` is the JSON that replaces `aps.alert`.
    package init?(start: [UInt8], update: [UInt8]?, alert: [UInt8]?, subscription: Subscription) {
        guard let bytes = Self.compose(start: start, update: update, alert: alert, subscription: subscription),
            let layout = Self.layout(of: bytes),
            layout.renderedBytes(payloadBytes: bytes.count, stampSeconds: Self.sampleSeconds, quiet: false)
                <= RequestKind.start.payloadBytesMax
        else { return nil }
        self.bytes = bytes
        self.layout = layout
    }

    /// Builds the start's JSON as `init` does, but without checking its size. Nil if `start` or `update` cannot be
    /// parsed.
    package static func compose(
        start: [UInt8], update: [UInt8]?, alert: [UInt8]?, subscription: Subscription
    ) -> [UInt8]? {
        if update == nil, alert == nil, subscription == .unchanged { return start }
        guard var root = RawObject(start), var aps = RawObject(root["aps"] ?? []) else { return nil }
        if let update {
            guard let newest = Self.aps(of: update) else { return nil }
            if newest["content-state"] != nil { for key in stateKeys { aps[key] = newest[key] } }
        }
        if let alert { aps["alert"] = alert }
        switch subscription {
        case .unchanged: break
        case .neither:
            aps[channelKey] = nil
            aps[tokenKey] = nil
        case .token:
            aps[channelKey] = nil
            aps[tokenKey] = Array("1".utf8)
        case .channel(let id):
            aps[tokenKey] = nil
            aps[channelKey] = Array(JSONValue.string(String(decoding: id, as: UTF8.self)).line.utf8)
        }
        root["aps"] = aps.bytes
        return root.bytes
    }

    /// Whether the start, with this alert, still fits once its timestamp and a subscription are added. A start for
    /// topics may get a channel.
    package static func fits(_ start: [UInt8], alert: [UInt8]? = nil, hasTopics: Bool) -> Bool {
        if surelyFits(bytes: start.count + (alert?.count ?? 0)) { return true }
        let subscription: Subscription = hasTopics ? .channel(sampleChannelID) : .token
        return StartPayload(start: start, update: nil, alert: alert, subscription: subscription) != nil
    }

    /// Composing a start only to measure it would be half of the core's work for a poller's `put`.
    package static func surelyFits(bytes: Int) -> Bool { bytes + addedBytesMax <= RequestKind.start.payloadBytesMax }

    /// Whether the payload has `input-push-token` or `input-push-channel`.
    package static func choosesSubscription(_ start: [UInt8]) -> Bool {
        guard let aps = aps(of: start) else { return false }
        return aps[tokenKey] != nil || aps[channelKey] != nil
    }

    private static func aps(of payload: [UInt8]) -> RawObject? { RawObject(RawObject(payload)?["aps"] ?? []) }

    private static func layout(of bytes: [UInt8]) -> PayloadLayout? {
        var rules = PayloadRules(
            inspector: PayloadInspector(), kind: .start, nowSeconds: sampleSeconds, payloadBytes: bytes.count)
        do { try JSONScanner.scan(bytes.span, visitor: &rules.visitor) } catch { return nil }
        guard let aps = rules.visitor.aps, aps.kind == .object else { return nil }
        return rules.layout(aps.range, bytes.span)
    }
}
