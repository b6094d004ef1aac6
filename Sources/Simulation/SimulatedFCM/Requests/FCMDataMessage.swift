/// A message as FCM hands it to the app.
package struct FCMDataMessage: Hashable, Sendable {
    package let data: [String: String]
    package let isHighPriority: Bool
    package let ttlMilliseconds: Int64
}

/// What the app's messaging service is called with.
package enum AndroidDelivery: Hashable, Sendable {
    case message(FCMDataMessage)
    /// FCM discarded the messages that it had stored for the phone.
    case deletedMessages
}
