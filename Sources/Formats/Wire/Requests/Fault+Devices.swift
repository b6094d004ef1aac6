package import Codes

extension Fault {
    /// The refusal of a device whose user has `ProducerProtocol.devicesPerUserMax` others.
    package static let tooManyDevices = Fault(
        .badField, "the user has the maximum of \(ProducerProtocol.devicesPerUserMax) devices; unregister one",
        at: "device")
}
