internal import CarillonActivityTypes
internal import CarillonDelivery

/// A device with a push-to-start token, whose activities are all started by push.
final class StartDevice {
    /// Its place among the world's devices, by which requests name it.
    let index: Int
    let producer: Int
    /// APNs' index of the device.
    let device: Int
    let name: DeviceName
    /// The push-to-start token.
    let token: [UInt8]
    /// When the cluster confirmed the token's registration; nil while it is not registered.
    var registeredAt: Int64?
    /// See `Phone.requests` and `Phone.isSettled`.
    var requests = 0
    private(set) var isSettled = false
    /// When the cluster confirmed that the token was unregistered; nil if it never was, or has been registered again.
    private(set) var leftAt: Int64?
    /// APNs was told that the token is dead.
    var isDead = false
    /// The phone that each instance's start has made, by instance.
    var phones: [Int: Int] = [:]
    /// The token for ordinary notifications, and when the cluster confirmed its registration.
    var ordinaryToken: [UInt8]?
    var ordinarySince: Int64?
    /// For which of its tokens APNs has accepted the alert of each instance's start.
    var alerts: [Int: Set<Destination.Kind>] = [:]
    /// The token to which that alert was last offered.
    var lastOffers: [Int: Destination.Kind] = [:]

    /// The `attributes-type` of the started activities.
    static let attributesType = Array("Score".utf8)

    /// The user whose devices a producer's starts are for.
    static func user(_ producer: Int) -> [UInt8] { Array("u\(producer)".utf8) }

    init(index: Int, producer: Int, device: Int, name: DeviceName, token: [UInt8]) {
        self.index = index
        self.producer = producer
        self.device = device
        self.name = name
        self.token = token
    }

    /// Records that the cluster has confirmed the push-to-start token.
    func register(at time: Int64) {
        registeredAt = time
        leftAt = nil
        settle()
    }

    /// Records that the cluster has confirmed the removal of the push-to-start token.
    func leave(at time: Int64) {
        registeredAt = nil
        leftAt = time
        settle()
    }

    private func settle() {
        isSettled = requests == 1
        requests = 0
    }
}
