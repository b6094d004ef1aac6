internal import Cluster
internal import Delivery

/// A device with a push-to-start token, whose activities are all started by push.
struct StartDevice: Sendable {
    var producer: Int
    /// APNs' index of the device.
    var device: Int
    var name: DeviceName
    /// The push-to-start token.
    var token: [UInt8]
    /// When the cluster confirmed the token's registration; nil while it is not registered.
    var registeredAt: Int64?
    /// See `Phone.requests` and `Phone.isSettled`.
    var requests = 0
    var isSettled = false
    /// When the cluster confirmed that the token was unregistered; nil if it never was, or has been registered again.
    var leftAt: Int64?
    /// APNs was told that the token is dead.
    var isDead = false
    /// The phone that each instance's start has made, by instance.
    var phones: [Int: Int] = [:]
    /// The token for ordinary notifications, and when the cluster confirmed its registration.
    var ordinaryToken: [UInt8]?
    var ordinarySince: Int64?
    /// For which of its tokens APNs has accepted the alert of each instance's start.
    var rings: [Int: Destination.Kind] = [:]

    /// The `attributes-type` of the started activities.
    static let attributesType = Array("Score".utf8)

    /// The user whose devices a producer's starts are for.
    static func user(_ producer: Int) -> [UInt8] { Array("u\(producer)".utf8) }
}
