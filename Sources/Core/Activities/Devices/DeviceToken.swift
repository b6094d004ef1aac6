package import Delivery

/// A token that belongs to a device and not to an activity.
struct DeviceToken: Hashable, Sendable {
    /// The token's refusals since APNs last accepted a push for it. Times are in milliseconds since boot.
    struct Refusal: Hashable, Sendable {
        /// When the token was first refused.
        var since: Int64
        /// When the token was last tried.
        var triedAt: Int64
        var count = 0
        /// Whether most other tokens were refused too, so that this one may still be valid.
        var isDoubted = false
    }

    /// The type of a push-to-start token that serves all types.
    static let anyType: [UInt8] = []

    /// Of kind `startToken` or `ordinaryToken`.
    package internal(set) var destination: Destination
    /// What a push-to-start token starts, or `anyType`; empty for an ordinary one.
    var attributesType: [UInt8]
    var registeredAtMilliseconds: Int64
    var fault: TokenFault?
    /// The refusals that this node has seen. Nil if there were none since it loaded the row, so APNs may accept the
    /// token.
    var refusal: Refusal?
    /// A hash of the registering producer, known on every node, so that bad tokens count only against that producer.
    var registrant = StartTime.number(of: [])
    /// APNs has called it dead as of a time before its registration. Known to this node only.
    var isDisputed = false

    /// Records a trial send after APNs had refused the token.
    mutating func noteTrial(now: Int64) {
        refusal = refusal ?? Refusal(since: now, triedAt: now)
        refusal?.triedAt = now
    }

    /// Records that APNs refused a push from this node.
    mutating func noteRefusal(now: Int64) {
        noteTrial(now: now)
        refusal?.count += 1
        refusal?.isDoubted = false
    }
}

/// A request to register or unregister a device token.
package struct DeviceTokenInput: Hashable, Sendable {
    /// The caller's connection and request.
    package var origin: UInt64
    /// The device.
    package var name: DeviceName
    /// The token, of kind `startToken` or `ordinaryToken`.
    package var destination: Destination
    /// For a push-to-start token: what it starts, 1…128 bytes.
    package var attributesType: [UInt8]
    /// Name of the producer that makes the request.
    package var producer: [UInt8] = []
    /// Most tokens that the producer may have registered.
    package var tokensMax = Int.max

    /// Makes a registration.
    package init(origin: UInt64, name: DeviceName, destination: Destination, attributesType: [UInt8] = []) {
        self.origin = origin
        self.name = name
        self.destination = destination
        self.attributesType = attributesType
    }
}
