import CarillonPrimitives
import LiveActivity

/// Chooses `apns-priority` for an event whose producer gave none.
enum DefaultPriority {
    /// Returns 10 for a start, an end, an alert or an important event. Plain updates get 5, which does not count
    /// against the phone's hourly allowance.
    static func of(_ event: EventKind, isImportant: Bool, alerts: Bool) -> UInt8 {
        isImportant || alerts || event != .update ? 10 : 5
    }
}
