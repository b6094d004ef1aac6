package import CarillonActivityTypes
package import CarillonDelivery
import CarillonPrimitives
import CarillonRows

/// A token that belongs to a device and not to an activity.
package struct DeviceToken: Hashable, Sendable {
    /// The token's refusals since APNs last accepted a push for it. Times are in milliseconds since boot.
    struct Refusal: Hashable, Sendable {
        /// When the token was first refused.
        var since: Int64
        /// When the token was last tried.
        var triedAt: Int64
        var count = 0
        /// Whether most other tokens were refused too, so that this one may still be valid.
        var isMassRefused = false
    }

    /// The type of a push-to-start token that serves all types.
    package static let anyType: [UInt8] = []

    /// Of kind `startToken` or `ordinaryToken`.
    package internal(set) var destination: Destination
    /// What a push-to-start token starts, or `anyType`; empty for an ordinary one.
    package var attributesType: [UInt8]
    package var registeredAtMilliseconds: Int64
    package var fault: TokenFault?
    /// The refusals that this node has seen. Nil if there were none since it loaded the row, so APNs may accept the
    /// token.
    var refusal: Refusal?
    /// A hash of the registering producer, known on every node, so that bad tokens count only against that producer.
    package var registrant = StartTime.number(of: [])
    /// APNs has called it dead as of a time before its registration. Known to this node only.
    package var isDisputed = false

    package init(
        destination: Destination, attributesType: [UInt8], registeredAtMilliseconds: Int64, fault: TokenFault? = nil,
        registrant: UInt32 = StartTime.number(of: [])
    ) {
        self.destination = destination
        self.attributesType = attributesType
        self.registeredAtMilliseconds = registeredAtMilliseconds
        self.fault = fault
        self.registrant = registrant
    }

    /// Whether FCM has refused it as not being of the app's Firebase project. `StartTrials` does not limit its trials.
    package var isOfOtherProject: Bool { fault == .wrongTopic && destination.provider == .fcm }

    /// Records a trial send after APNs had refused the token.
    mutating func noteTrial(now: Int64) {
        refusal = refusal ?? Refusal(since: now, triedAt: now)
        refusal?.triedAt = now
    }

    /// Records that APNs refused a push from this node.
    mutating func noteRefusal(now: Int64) {
        noteTrial(now: now)
        refusal?.count += 1
        refusal?.isMassRefused = false
    }
}
