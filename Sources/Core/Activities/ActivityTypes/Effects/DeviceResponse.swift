package import CarillonDelivery
package import Codes
package import Wire

/// The response to a `DeviceInput`.
package enum DeviceResponse: Hashable, Sendable {
    /// All updates of the batch are stored, except the refused ones. `created` counts the devices that are new.
    case updated(accepted: Int, created: Int, refused: [DeviceRefusal])
    /// How many registered devices were affected, and how many start and ordinary tokens they lost.
    case removed(devices: Int, tokens: Int)
    case page(DevicePage)
}

/// An update that was not applied, or only in part, with its position in the batch.
package struct DeviceRefusal: Hashable, Sendable {
    package var index: Int
    package var fault: Fault
    /// Whether the update counts as accepted: the caller asked to skip such updates, or only its FCM token is left out.
    package var isSkip: Bool

    package init(index: Int, fault: Fault, isSkip: Bool = false) {
        (self.index, self.fault, self.isSkip) = (index, fault, isSkip)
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

/// What the registry knows of a device.
package struct DeviceSummary: Hashable, Sendable {
    package struct Token: Hashable, Sendable {
        package var destination: Destination
        /// Empty for an ordinary token, and for a push-to-start token that serves all types.
        package var attributesType: [UInt8]
        package var registeredAtMilliseconds: Int64
        package var fault: TokenFault?

        package init(
            destination: Destination, attributesType: [UInt8], registeredAtMilliseconds: Int64, fault: TokenFault? = nil
        ) {
            self.destination = destination
            self.attributesType = attributesType
            self.registeredAtMilliseconds = registeredAtMilliseconds
            self.fault = fault
        }
    }

    package var name: DeviceName
    package var traits: DeviceTraits
    /// In byte order.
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
