import Wire

/// The devices that a start is for, and how the new activity will get its updates.
package struct StartAudience: Hashable, Sendable {
    /// The user as the tokens were registered; empty for devices without one.
    package var user: [UInt8]
    /// The device; empty: every device of the user.
    package var device: [UInt8]
    /// `aps.attributes-type`: which push-to-start token is used.
    package var attributesType: [UInt8]
    /// The payload asks for `input-push-channel`: no update token will come.
    package var followsChannel: Bool
    /// Whether the alert goes to the ordinary token if the activity cannot be started.
    package var fallback: Bool

    /// Makes an audience.
    package init(
        user: [UInt8], device: [UInt8] = [], attributesType: [UInt8], followsChannel: Bool = false,
        fallback: Bool = false
    ) {
        self.user = user
        self.device = device
        self.attributesType = attributesType
        self.followsChannel = followsChannel
        self.fallback = fallback
    }

    /// The fields packed into one array, so that records of other events pay only for an empty array.
    package var packed: [UInt8] {
        var copy = self
        return Coder.encode { copy.code(&$0) }
    }

    /// Whether all fields are short enough to be stored.
    package var isShort: Bool {
        user.count <= DeviceName.bytesMax && device.count <= DeviceName.bytesMax
            && attributesType.count <= DeviceName.bytesMax
    }

    /// Longest packed form.
    static let bytesMax = 3 * (DeviceName.bytesMax + 2) + 2

    package init?(packed: [UInt8]) {
        self.init(user: [], attributesType: [])
        guard Coder.decode(packed, { code(&$0) }) else { return nil }
    }

    private mutating func code(_ coder: inout Coder) {
        coder.bytes(&user, limit: DeviceName.bytesMax)
        coder.bytes(&device, limit: DeviceName.bytesMax)
        coder.bytes(&attributesType, limit: DeviceName.bytesMax)
        coder.field(&followsChannel)
        coder.field(&fallback)
    }
}
