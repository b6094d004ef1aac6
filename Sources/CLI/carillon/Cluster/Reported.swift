internal import CarillonTerminal

/// Formats a value that a node may not have reported, as when it runs an older release.
enum Reported {
    static let unknown: String = "unknown"

    static func text(_ value: String?) -> String { value ?? unknown }

    static func number(_ value: Int64?) -> String { text(value?.description) }

    static func duration(_ milliseconds: Int64?) -> String {
        text(milliseconds.map { Humanized.duration(milliseconds: $0) })
    }
}
