import CarillonDelivery
import CarillonPrimitives

/// The destinations of a key whose pushes are being retried, each until APNs gives it a final response.
///
/// On a busy activity every event reaches some devices and is superseded for those that fail, so no single event shows
/// that they stay behind.
struct Stragglers: Sendable {
    /// When a push to each destination was first deferred.
    var since: [Destination: BootTime] = [:]
    /// The reason for the key's latest deferral.
    var reason = ""
    /// Whether other destinations have got an event meanwhile, so that only the ones in `since` are late.
    var areOvertaken = false

    mutating func add(_ destination: Destination, reason: String, now: BootTime) {
        self.reason = reason
        if since[destination] == nil { since[destination] = now }
    }
}
