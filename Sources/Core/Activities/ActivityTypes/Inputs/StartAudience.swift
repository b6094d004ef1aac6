package import CarillonPrimitives
import Wire

/// The devices that a start is for, and how the new activity will get its updates.
package struct StartAudience: Hashable, Sendable {
    /// The user ID under which the devices were registered; empty for devices without a user.
    package var user: [UInt8]
    /// The device ID; empty means every device of the user.
    package var device: [UInt8]
    /// The payload's `aps.attributes-type`, which selects the device's push-to-start token.
    package var attributesType: [UInt8]
    /// Whether the payload has `input-push-channel`. The card then subscribes to a channel, and reports no update
    /// token.
    package var followsChannel: Bool
    /// Whether a device on which the activity cannot be started gets the alert as an ordinary notification.
    package var fallback: Bool
    /// Whether the audience is to have its cards for the whole run. They are then renewed even without
    /// `renew_after_ms`, and a card that the app has started counts however old it is.
    package var isLasting: Bool = false
    /// For a scheduled start: whether its stale date counts from itself, and not from its timeline's next entry.
    package var isStaleFromEvent: Bool = false
    /// Nil unless the run has named a channel. A device that reports a card of its app's after this time gets no other.
    /// An earlier report is of a card that the previous run's end has reached.
    package var channelCardsSince: WallTime?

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

    /// The audience encoded as one byte array. `EventRecord` stores this form, which costs other events only an empty
    /// array.
    package var packed: [UInt8] {
        var copy = self
        return Coder.encode { copy.code(&$0) }
    }

    /// Whether the audience gets only the fallback notifications of later events, and no cards.
    package var startsNoCards: Bool { isLasting && attributesType.isEmpty }

    /// Whether all fields are short enough to be stored.
    package var isShort: Bool {
        user.count <= DeviceName.bytesMax && device.count <= DeviceName.bytesMax
            && attributesType.count <= DeviceName.bytesMax
    }

    /// The maximum size of `packed`, in bytes.
    static let bytesMax = 3 * (DeviceName.bytesMax + 2) + 10

    package init?(packed: [UInt8]) {
        self.init(user: [], attributesType: [])
        guard Coder.decode(packed, { code(&$0) }) else { return nil }
    }

    private mutating func code(_ coder: inout Coder) {
        coder.bytes(&user, limit: DeviceName.bytesMax)
        coder.bytes(&device, limit: DeviceName.bytesMax)
        coder.bytes(&attributesType, limit: DeviceName.bytesMax)
        coder.field(&followsChannel)
        var flags: UInt8 = (fallback ? 1 : 0) | (isLasting ? 2 : 0) | (isStaleFromEvent ? 4 : 0)
        if channelCardsSince != nil { flags |= 8 }
        coder.field(&flags)
        coder.require(flags < 16)
        if flags & 8 != 0 {
            var since: WallTime = channelCardsSince ?? .zero
            coder.time(&since)
            channelCardsSince = since
        }
        fallback = flags & 1 != 0
        isLasting = flags & 2 != 0
        isStaleFromEvent = flags & 4 != 0
    }
}
