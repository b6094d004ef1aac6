package import CarillonActivityTypes
import CarillonDelivery

/// Shorthands for devices and topics.
extension DeviceName {
    /// Parses `user/device`, of which either may be empty.
    package init(_ text: String) {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        self.init(app: 0, user: Array(parts[0].utf8), device: Array(parts[1].utf8))
    }
}

extension DeviceUpdate {
    package init(_ name: String, token: String? = nil, topics: [String]? = nil) {
        self.init(name: DeviceName(name))
        self.topics = topics?.map { Array($0.utf8) }
        if let token { tokens = [Token(CoreDriver.startToken(token), attributesType: CoreDriver.type)] }
    }
}

extension OwnerInput {
    package static func updating(_ updates: [DeviceUpdate], origin: UInt64 = 1) -> OwnerInput {
        .devices(DeviceInput(origin: origin, .update(updates)))
    }

    package static func signingOut(_ name: String, ends: Bool) -> OwnerInput {
        .devices(DeviceInput(origin: 1, .signOut(DeviceName(name), ends: ends)))
    }
}
