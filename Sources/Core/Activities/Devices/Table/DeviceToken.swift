package import CarillonActivityTypes
package import CarillonDelivery
package import CarillonPrimitives
import CarillonRows

/// A push-to-start or ordinary notification token. Unlike an update token, it belongs to a device and not to an
/// activity.
package struct DeviceToken: Hashable, Sendable {
    /// The token's refusals since APNs last accepted a push for it.
    struct Refusal: Hashable, Sendable {
        /// When the token was first refused.
        var since: BootTime
        /// When the token was last tried.
        var triedAt: BootTime
        var count = 0
        /// Whether most other tokens were refused too, so that this one may still be valid.
        var isMassRefused = false
    }

    /// The `attributesType` of a push-to-start token that serves all types.
    package static let anyType: [UInt8] = []

    /// The `registrant` of a token that only a CSV import has supplied. No producer has this name.
    static let importRegistrant: UInt32 = StartTime.number(of: Array("\0import".utf8))

    /// The token. Its kind is `startToken` or `ordinaryToken`.
    package internal(set) var destination: Destination
    /// The attributes type that a push-to-start token starts, or `anyType`. Empty for an ordinary token.
    package var attributesType: [UInt8]
    package var registeredAtMilliseconds: WallTime
    package var fault: TokenFault?
    /// APNs' refusals of the token, as this node has seen them. Nil if there were none since the row was loaded, so
    /// even a token with a `fault` is then worth a try.
    var refusal: Refusal?
    /// A hash of the registering producer, known on every node, so that bad tokens count only against that producer.
    package var registrant = StartTime.number(of: [])
    /// Whether APNs has reported the token dead as of a time before its registration, which makes the report doubtful.
    /// It is not stored, so only this node knows it.
    package var isDisputed = false

    package init(
        destination: Destination, attributesType: [UInt8], registeredAtMilliseconds: WallTime, fault: TokenFault? = nil,
        registrant: UInt32 = StartTime.number(of: [])
    ) {
        self.destination = destination
        self.attributesType = attributesType
        self.registeredAtMilliseconds = registeredAtMilliseconds
        self.fault = fault
        self.registrant = registrant
    }

    var isImported: Bool { registrant == Self.importRegistrant }

    /// Whether FCM has refused the token as belonging to another Firebase project. Responses to its retries do not
    /// count in `StartTrials`.
    package var isOfOtherProject: Bool { fault == .wrongTopic && destination.provider == .fcm }

    /// Whether the two need different rows, although they are the same token.
    func differsInRow(from other: DeviceToken) -> Bool {
        fault != other.fault || registeredAtMilliseconds != other.registeredAtMilliseconds
            || registrant != other.registrant
    }

    /// Records a trial send after APNs had refused the token.
    mutating func noteTrial(now: BootTime) {
        refusal = refusal ?? Refusal(since: now, triedAt: now)
        refusal?.triedAt = now
    }

    /// Records that APNs refused a push from this node.
    mutating func noteRefusal(now: BootTime) {
        noteTrial(now: now)
        refusal?.count += 1
        refusal?.isMassRefused = false
    }
}
