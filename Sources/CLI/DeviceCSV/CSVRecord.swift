package import Codes
package import Wire

/// What one row says about a device.
package struct CSVRecord {
    package var device: DeviceRegistration
    /// Invalid cells that were left out so that the row's token is not lost.
    package var ignored: [Fault] = []
    /// Whether the row is left out in favor of another, which `ignored` names.
    package var isSuperseded: Bool = false
    /// In seconds since 1970; 0 if the row has no date, and nil if it cannot be read.
    var updatedAt: Int? = 0
}

/// Why a row is only counted. The raw value completes "because they are".
package enum CSVExclusion: String, CaseIterable {
    case otherPlatform = "for other platforms"
    case optedOut = "opted out or inactive"
}
