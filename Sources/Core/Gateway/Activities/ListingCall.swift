import Codes
import Wire

/// Collects the owners' parts of one page of activities.
final class ListingCall: Hashable {
    let request: PendingRequest
    private let listing: ActivityListing
    private var missing: Int
    private var parts: [ActivityListPart] = []
    private var refusal: Nack?

    init(_ request: PendingRequest, _ listing: ActivityListing, partCount: Int) {
        self.request = request
        self.listing = listing
        missing = partCount
    }

    /// Records one owner's response. Returns the merged page or a refusal once every owner has responded or timed out,
    /// and nil until then.
    func collect(_ message: GatewayMessage) -> GatewayMessage? {
        if case .nack(let nack) = message { refusal = nack }
        if let document = message.devicesDocument { parts.append(ActivityListPart(document)) }
        missing -= 1
        guard missing == 0 else { return nil }
        if let refusal { return .nack(refusal) }
        guard let page = ActivityListPart.merge(parts, for: listing) else {
            let wait: Int64 = Gateway.moveRetryMilliseconds
            return .nack(Nack(.shardMoves, sequence: request.sequence, retryMilliseconds: wait))
        }
        return GatewayMessage(devices: page.json, sequence: request.sequence)
    }

    static func == (left: ListingCall, right: ListingCall) -> Bool { left === right }

    func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}
