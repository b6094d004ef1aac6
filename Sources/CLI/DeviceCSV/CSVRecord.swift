package import Codes
package import Wire

/// What one row says about a device.
package struct CSVRecord {
    package var device: DeviceRegistration
    /// What was left out: unreadable descriptive cells, and what other rows supersede.
    package var ignored: [Fault] = []
    /// Whether the row is left out in favor of another, which `ignored` names.
    package var isSuperseded: Bool = false
    /// Whether the row says that its device is Android, which an FCM token alone does not.
    package var namesAndroid: Bool = false
    /// In seconds since 1970; 0 if the row has no date, and nil if it cannot be read.
    var updatedAt: Int? = 0

    var hasToken: Bool { device.startToken != nil || device.ordinaryToken != nil || device.fcmToken != nil }

    mutating func supersede(by line: UInt32, _ difference: String) {
        isSuperseded = true
        ignored = [Self.loss(of: "row", to: line, difference)]
    }

    mutating func removeToken(isStart: Bool, by line: UInt32, _ difference: String) {
        guard device.fcmToken == nil else {
            // Without its token, the row would be stored as a device of no platform.
            device.fcmToken = nil
            device.addTopics = []
            return supersede(by: line, difference)
        }
        if isStart { device.startToken = nil } else { device.ordinaryToken = nil }
        ignored.append(Self.loss(of: isStart ? "push-to-start token" : "ordinary token", to: line, difference))
    }

    private static func loss(of part: String, to line: UInt32, _ difference: String) -> Fault {
        Fault(.badField, "the \(part) is superseded by line \(line), which has \(difference)", at: "token")
    }
}

/// What the platform and status cells of a row say.
struct CSVStatus {
    var isOtherPlatform: Bool = false
    var isActive: Bool = true
    /// Live Activities need no permission for alerts, so on iOS this concerns only the ordinary token.
    var allowsAlerts: Bool = true
    /// Cells of guessed columns that count as empty.
    var unreadable: [Fault] = []
}

/// Why a row is only counted. The raw value completes "because they are".
package enum CSVExclusion: String, CaseIterable {
    case otherPlatform = "for other platforms"
    case optedOut = "opted out or inactive"
}
