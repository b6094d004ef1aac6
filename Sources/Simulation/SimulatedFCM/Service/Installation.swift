/// An app installed on a phone, with the messages that FCM stores while the phone is offline.
package struct Installation: Sendable {
    private struct Stored {
        let message: FCMDataMessage
        let expiresAt: Int64
    }

    private static let storedMax: Int = 100
    private static let inboxMax: Int = 10_000

    /// The current token or installation ID; nil after an uninstall.
    package private(set) var token: String?
    package private(set) var phone = AndroidPhone()
    package private(set) var isOnline: Bool
    let isOfOtherProject: Bool
    private let keepsMessages: Bool
    private var stored: [Stored] = []
    private var hasDiscarded: Bool = false
    private var inbox: [AndroidDelivery] = []

    init(token: String, isOnline: Bool, isOfOtherProject: Bool, keepsMessages: Bool) {
        self.token = token
        self.isOnline = isOnline
        self.isOfOtherProject = isOfOtherProject
        self.keepsMessages = keepsMessages
    }

    /// Delivers a message, or stores it if the phone is offline.
    mutating func receive(_ message: FCMDataMessage, at now: Int64, counters: inout FCMCounters) {
        guard token != nil else { return }
        guard !isOnline else {
            counters.delivered += 1
            if !phone.receive(message.data, at: now) { counters.unreadable += 1 }
            return keep(.message(message))
        }
        stored.append(Stored(message: message, expiresAt: now + message.ttlMilliseconds))
        dropExpired(at: now, counters: &counters)
        guard stored.count > Self.storedMax else { return }
        counters.discarded += stored.count
        stored = []
        hasDiscarded = true
    }

    mutating func disconnect() { isOnline = false }

    /// Goes online, and returns the stored messages that are still to be delivered.
    mutating func connect(at now: Int64, counters: inout FCMCounters) -> [FCMDataMessage] {
        if hasDiscarded { keep(.deletedMessages) }
        dropExpired(at: now, counters: &counters)
        defer {
            stored = []
            hasDiscarded = false
            isOnline = true
        }
        return stored.map(\.message)
    }

    mutating func takeDeliveries() -> [AndroidDelivery] {
        defer { inbox = [] }
        return inbox
    }

    mutating func swipe(_ activity: String, at now: Int64) -> Bool { phone.swipe(activity, at: now) }

    mutating func replaceToken(with token: String) { self.token = token }

    mutating func uninstall() {
        token = nil
        phone = AndroidPhone()
        stored = []
        hasDiscarded = false
        inbox = []
    }

    private mutating func dropExpired(at now: Int64, counters: inout FCMCounters) {
        let before: Int = stored.count
        stored.removeAll { $0.expiresAt <= now }
        counters.expired += before - stored.count
    }

    private mutating func keep(_ delivery: AndroidDelivery) {
        guard keepsMessages else { return }
        // An app that reads too late learns of the gap as it would from FCM.
        if inbox.count == Self.inboxMax { inbox = [.deletedMessages] }
        inbox.append(delivery)
    }
}
