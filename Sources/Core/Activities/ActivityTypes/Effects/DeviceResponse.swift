package import CarillonDelivery
package import CarillonPrimitives
package import Codes
package import Wire

/// The response to a `DeviceInput`.
package enum DeviceResponse: Hashable, Sendable {
    /// The batch is stored, apart from the updates in `refused`. `created` counts the devices that are new.
    /// `hasEnded` means that an update token belongs to an instance that is over.
    case updated(accepted: Int, created: Int, refused: [DeviceRefusal], hasEnded: Bool = false)
    /// How many registered devices were affected, and how many push-to-start and ordinary notification tokens they
    /// lost.
    case removed(devices: Int, tokens: Int)
    case page(DevicePage)
}

/// A `DeviceUpdate` that was refused, skipped or only partly applied, with its index in the batch.
package struct DeviceRefusal: Hashable, Sendable {
    package var index: Int
    package var fault: Fault
    /// True if the update still counts as accepted: it was skipped because of `DeviceInput.keepsOwners`, or was applied
    /// without its FCM token.
    package var isSkip: Bool

    package init(index: Int, fault: Fault, isSkip: Bool = false) {
        self.index = index
        self.fault = fault
        self.isSkip = isSkip
    }
}

/// A page of devices. It may be short or empty without being the last.
package struct DevicePage: Hashable, Sendable {
    package var devices: [DeviceSummary] = []
    /// How many devices match the query, including those of users whom the caller may not see.
    package var total: Int = 0
    /// The cursor of the next page; nil on the last.
    package var next: UInt64?

    package init(devices: [DeviceSummary] = [], total: Int = 0, next: UInt64? = nil) {
        self.devices = devices
        self.total = total
        self.next = next
    }
}

/// What the device registry knows about one device, as listed to callers.
package struct DeviceSummary: Hashable, Sendable {
    package struct Token: Hashable, Sendable {
        package var destination: Destination
        /// The attributes type that a push-to-start token starts. Empty if it serves all types, and for an ordinary
        /// token.
        package var attributesType: [UInt8]
        package var registeredAtMilliseconds: WallTime
        package var fault: TokenFault?

        package init(
            destination: Destination, attributesType: [UInt8], registeredAtMilliseconds: WallTime,
            fault: TokenFault? = nil
        ) {
            self.destination = destination
            self.attributesType = attributesType
            self.registeredAtMilliseconds = registeredAtMilliseconds
            self.fault = fault
        }
    }

    package var name: DeviceName
    package var traits: DeviceTraits
    /// The topics that the device follows, sorted by their bytes.
    package var topics: [[UInt8]]
    package var mutedTopics: [[UInt8]] = []
    package var tokens: [Token]

    package init(name: DeviceName, traits: DeviceTraits, topics: [[UInt8]], tokens: [Token]) {
        self.name = name
        self.traits = traits
        self.topics = topics
        self.tokens = tokens
    }
}
