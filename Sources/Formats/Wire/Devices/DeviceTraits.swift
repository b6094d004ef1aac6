/// What a device reports about itself. In an update, a nil field stays as it is and an empty text clears it.
///
/// Requests, listings, exports, OpenAPI and the command line all follow `Field`. To add a field, add a case there, fix
/// what no longer compiles, and append it to the row in `DeviceProfile`. Older nodes refuse fields they do not know.
package struct DeviceTraits: Hashable, Sendable {
    package var osVersion: [UInt8]?
    package var language: [UInt8]?
    package var activitiesEnabled: Bool?
    package var frequentUpdates: Bool?
    package var muted: Bool?

    package init() {}

    /// The fields, in the order in which they are written.
    package enum Field: CaseIterable, Sendable {
        case osVersion, language, activitiesEnabled, frequentUpdates, muted

        package var name: StaticString {
            switch self {
            case .osVersion: "os_version"
            case .language: "language"
            case .activitiesEnabled: "activities_enabled"
            case .frequentUpdates: "frequent_updates"
            case .muted: "muted"
            }
        }

        package var kind: Kind {
            switch self {
            case .osVersion: .text(.version, bytesMax: 32)
            case .language: .text(.languageTag, bytesMax: 64)
            case .activitiesEnabled, .frequentUpdates, .muted: .flag
            }
        }

        package var help: Help {
            switch self {
            case .osVersion:
                Help("The iOS version, such as 18.2. Beside an FCM token, such as Android 15.", column: "IOS")
            case .language:
                Help(
                    "A language tag, such as de or pt-BR.", option: "The language, such as de or pt-BR.",
                    column: "LANGUAGE")
            case .activitiesEnabled: Help("Whether the user allows Live Activities.")
            case .frequentUpdates: Help("Whether the user allows frequent updates.")
            case .muted: Help("Whether the device gets its cards without alerts.")
            }
        }
    }

    /// The value of one trait, or nil if it is not set. It uses switches because key paths are too slow for bulk
    /// registration, which reads every trait of every device.
    package subscript(field: Field) -> Value? {
        get {
            switch field {
            case .osVersion: osVersion.map(Value.text)
            case .language: language.map(Value.text)
            case .activitiesEnabled: activitiesEnabled.map(Value.flag)
            case .frequentUpdates: frequentUpdates.map(Value.flag)
            case .muted: muted.map(Value.flag)
            }
        }
        set {
            switch field {
            case .osVersion: osVersion = newValue?.bytes
            case .language: language = newValue?.bytes
            case .activitiesEnabled: activitiesEnabled = newValue?.bool
            case .frequentUpdates: frequentUpdates = newValue?.bool
            case .muted: muted = newValue?.bool
            }
        }
    }
}

// MARK: The Swift client's properties

extension DeviceRegistration {
    /// The OS version, such as `18.2`. With `fcmToken`, use a value such as `Android 15` to confirm the platform.
    public var osVersion: String? {
        get { traits[.osVersion]?.string }
        set { traits.osVersion = newValue.map { Array($0.utf8) } }
    }
    /// A language tag, such as `de` or `pt-BR`.
    public var language: String? {
        get { traits[.language]?.string }
        set { traits.language = newValue.map { Array($0.utf8) } }
    }
    /// Whether the user allows Live Activities: `ActivityAuthorizationInfo.areActivitiesEnabled`.
    public var activitiesEnabled: Bool? {
        get { traits.activitiesEnabled }
        set { traits.activitiesEnabled = newValue }
    }
    /// Whether the user allows frequent updates: `ActivityAuthorizationInfo.frequentPushesEnabled`.
    public var frequentUpdates: Bool? {
        get { traits.frequentUpdates }
        set { traits.frequentUpdates = newValue }
    }
    /// Whether the device gets its cards without alerts.
    public var muted: Bool? {
        get { traits.muted }
        set { traits.muted = newValue }
    }
}

extension DeviceList.Entry {
    /// The iOS version.
    public var osVersion: String { traits[.osVersion]?.string ?? "" }
    /// The language tag.
    public var language: String { traits[.language]?.string ?? "" }
    /// Whether the user allows Live Activities: `ActivityAuthorizationInfo.areActivitiesEnabled`.
    public var activitiesEnabled: Bool? { traits.activitiesEnabled }
    /// Whether the user allows frequent updates: `ActivityAuthorizationInfo.frequentPushesEnabled`.
    public var frequentUpdates: Bool? { traits.frequentUpdates }
    /// Whether the device gets its cards without alerts.
    public var muted: Bool { traits.muted == true }
}
