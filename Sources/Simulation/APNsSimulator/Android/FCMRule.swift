internal import CarillonSimulatedFCM

/// A field of the `fcm-rules` command (Docs/Simulator.md).
package enum FCMRule: String, Sendable, CaseIterable {
    case perMinute = "per_minute"
    case devicePerMinute = "device_per_minute"
    case devicePerHour = "device_per_hour"
    case reorderMilliseconds = "reorder_ms"
    case accessTokenSeconds = "access_token_s"

    var path: WritableKeyPath<FCMRules, Int> {
        switch self {
        case .perMinute: \.perMinute
        case .devicePerMinute: \.devicePerMinute
        case .devicePerHour: \.devicePerHour
        case .reorderMilliseconds: \.reorderMilliseconds
        case .accessTokenSeconds: \.accessTokenSeconds
        }
    }
}
