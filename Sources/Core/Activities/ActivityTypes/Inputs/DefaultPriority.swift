import CarillonPrimitives
import LiveActivity

/// Chooses `apns-priority` for an event whose producer gave none.
enum DefaultPriority {
    /// 10 for what a phone should show at once. Plain updates get 5, which does not count against the phone's budget.
    static func of(_ event: EventKind, isImportant: Bool, alerts: Bool) -> UInt8 {
        isImportant || alerts || event != .update ? 10 : 5
    }
}
