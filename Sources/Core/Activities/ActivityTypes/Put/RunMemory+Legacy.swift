package import Wire

/// Releases 0.8 and 0.9 hashed an alert as it was written, and not by what it shows. A hash cannot be converted, and
/// without it the alert would ring again.
extension RunMemory {
    /// Recognizes what an earlier call has left under the other kind of hash.
    package mutating func adoptSpelling(of call: PutDigest) {
        guard let other = call.otherSpelling else { return }
        if content == other.content { content = call.content }
        if alert == other.alert { alert = call.alert }
        for index in recentAlerts.indices where recentAlerts[index].alert == other.alert {
            recentAlerts[index].alert = call.alert
        }
    }
}
