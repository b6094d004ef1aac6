package import CarillonDelivery
package import Wire

/// A request about devices and their topics, for the owner of the device registry.
package struct DeviceInput: Hashable, Sendable {
    package enum Operation: Hashable, Sendable {
        /// Applies at most `updatesMax` updates in order. Each is applied whole or refused.
        case update([DeviceUpdate])
        /// Removes the tokens and the profile of a device, and stops its update tokens. An empty `device` means all
        /// devices of the user. With `ends`, each update token first gets an end with immediate dismissal.
        case signOut(DeviceName, ends: Bool)
        /// Removes the push-to-start or ordinary tokens of a device, or of all devices of the user if `device` is
        /// empty. An empty `attributesType` means all types.
        case removeTokens(DeviceName, kind: Destination.Kind, attributesType: [UInt8])
        /// Removes a user's devices, and has all nodes end the user's cards and remove the rest of the user's data. The
        /// name's `device` must be empty.
        case erase(DeviceName)
        case list(DeviceQuery)
    }

    package static let updatesMax: Int = 1_000

    /// The caller's connection and request.
    package var origin: UInt64
    package var operation: Operation
    /// Name of the producer that makes the request.
    package var producer: [UInt8] = []
    /// Most device tokens that the producer may have. A device without tokens counts as one.
    package var tokensMax: Int = .max
    /// The topic prefixes that the producer may use. `DeviceUpdate.topics` replaces only topics that begin with one of
    /// them.
    package var topicScope: [[UInt8]] = [[]]
    /// Whether to skip an update if another device has one of its tokens, or if its device recently signed out. It also
    /// replaces only imported tokens. The CSV import sets this, because its file may be outdated.
    package var keepsOwners: Bool = false

    package init(origin: UInt64, _ operation: Operation) {
        self.origin = origin
        self.operation = operation
    }
}

/// Changes to one device. A nil field stays as it is, and an empty one is cleared.
package struct DeviceUpdate: Hashable, Sendable {
    package struct Token: Hashable, Sendable {
        /// The token. Its kind is `startToken` or `ordinaryToken`.
        package var destination: Destination
        /// The attributes type that a push-to-start token starts. Empty if it serves all types, and for an ordinary
        /// token.
        package var attributesType: [UInt8]

        package init(_ destination: Destination, attributesType: [UInt8] = []) {
            self.destination = destination
            self.attributesType = attributesType
        }
    }

    package static let topicsMax: Int = 1_000
    package static let topicBytesMax: Int = 128

    package var name: DeviceName
    package var traits = DeviceTraits()
    package var cards: [ReportedCard]?
    /// If set, `topics` replaces only those of the device's topics that begin with one of these prefixes.
    package var topicPrefixes: [[UInt8]]?
    /// Replaces the topics that the device follows. `addedTopics` is applied next, and `removedTopics` last.
    package var topics: [[UInt8]]?
    package var addedTopics: [[UInt8]] = []
    package var removedTopics: [[UInt8]] = []
    /// Topics to unfollow. Unlike `removedTopics`, this also ends the device's cards for them.
    package var endedTopics: [[UInt8]] = []
    /// Topics whose alerts are to be muted. Each stays muted until it is unmuted, whether the device follows it or not.
    package var mutedTopics: [[UInt8]] = []
    package var unmutedTopics: [[UInt8]] = []
    package var tokens: [Token] = []
    /// Whether the caller says that the device is Android. Only then does an FCM token replace APNs tokens.
    package var namesAndroid: Bool = false
    /// The APNs environment of `tokens`. If `tokens` is empty, it applies to the tokens that the device already has.
    package var environment: Destination.Environment?

    package init(name: DeviceName) { self.name = name }
}

/// Selects a page of an app's devices. Empty fields select everything.
package struct DeviceQuery: Hashable, Sendable {
    package static let limitMax: Int = 1_000

    package var app: UInt16
    package var user: [UInt8] = []
    /// If not empty, selects only the device with this ID: that of `user`, or the one without a user if `user` is
    /// empty.
    package var device: [UInt8] = []
    package var topic: [UInt8] = []
    /// `DevicePage.next` of the previous page; 0 for the first.
    package var cursor: UInt64 = 0
    /// Most devices in the page. With 0, only `DevicePage.total` is of use.
    package var limit: Int = 100

    package init(app: UInt16) { self.app = app }
}
