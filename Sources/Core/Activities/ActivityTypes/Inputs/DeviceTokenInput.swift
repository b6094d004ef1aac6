package import CarillonDelivery

/// A request to register or unregister a device token.
package struct DeviceTokenInput: Hashable, Sendable {
    /// The caller's connection and request.
    package var origin: UInt64
    /// The device that the token belongs to.
    package var name: DeviceName
    /// The token, of kind `startToken` or `ordinaryToken`.
    package var destination: Destination
    /// For a push-to-start token: the attributes type that it starts, 1…128 bytes.
    package var attributesType: [UInt8]
    /// Name of the producer that makes the request.
    package var producer: [UInt8] = []
    /// Most tokens that the producer may have registered.
    package var tokensMax = Int.max

    package init(origin: UInt64, name: DeviceName, destination: Destination, attributesType: [UInt8] = []) {
        self.origin = origin
        self.name = name
        self.destination = destination
        self.attributesType = attributesType
    }
}
