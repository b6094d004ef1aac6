package import CarillonDelivery
package import Codes
package import Wire

/// A request to register or unregister an activity's update token.
package struct RegisterInput: Hashable, Sendable {
    /// The caller's connection and request.
    package var origin: UInt64
    /// The activity.
    package var key: Key
    /// The instance that the token belongs to; nil means the newest, unless the token is already registered for
    /// another. If the newest has ended, the next one is allowed too, so that tokens can register before its first
    /// event.
    package var instance: UInt32?
    /// The generation of the card; nil if the app did not report it.
    package var generation: UInt16?
    /// The hash of the `run` that the card belongs to. If it is given, `TokenRules` chooses the instance.
    package var run: UInt64?
    /// The update token.
    package var destination: Destination
    /// The caller's name for the user, at most 128 bytes; empty if none was given.
    package var user: [UInt8]
    /// The caller's name for the device, at most 128 bytes; empty if none was given. A new token of the same user and
    /// device replaces the old one.
    package var device: [UInt8]
    /// Name of the producer that registers the token. A registration may create the activity's key.
    package var producer: [UInt8] = []
    /// Whether a phone asks whose JWT lacks the activity. It may register and report only a card that a push has
    /// started on it.
    package var isOutsideClaim: Bool = false
    /// The most keys that the producer may have created on this node.
    package var keysMax = Int.max
    /// The most update tokens that the producer may have registered on this node.
    package var tokensMax = Int.max

    package init(
        origin: UInt64, key: Key, instance: UInt32? = nil, destination: Destination, user: [UInt8] = [],
        device: [UInt8] = []
    ) {
        self.origin = origin
        self.key = key
        self.instance = instance
        self.destination = destination
        self.user = user
        self.device = device
    }

    /// An empty name is no run.
    package mutating func setRun(named name: String) { run = name.isEmpty ? nil : StableHash.of(name) }

    /// Whether the card's generation shows that a push has started it, and not the app.
    package var namesPushedCard: Bool { (generation ?? 0) > 0 }

    /// The device that the token is on.
    package var deviceName: DeviceName { DeviceName(app: destination.app, user: user, device: device) }
}

extension Fault {
    /// Refuses a request that `isOutsideClaim`. The phone listener knows it by its field, and explains the claim.
    package static let outsideClaim = Fault(
        .phoneNotAllowed, "no card of this activity was started on the device", at: "activity")
}

extension [UInt8] {
    /// Whether this is the producer name under which the phone listener makes its requests.
    package var isOfPhones: Bool { elementsEqual(ProducerProtocol.phoneCaller.utf8) }
}
