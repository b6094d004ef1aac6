internal import Wire

/// Judges a column whose header is no known name, by that header and its first cells.
struct UnnamedColumn {
    /// Parts of headers that suggest a field, for a column of flags.
    private static let flagHints: [(field: CSVColumns.Field, parts: [String])] = [
        (
            .inactive,
            ["revoked", "invalid", "expired", "unregistered", "uninstalled", "deleted", "disabled", "inactive"]
        ),
        (.optedOut, ["pushoptout", "pushoptedout"]), (.active, ["valid"]),
        (.optedIn, ["activitiesenabled", "activityenabled", "notificationsenabled"]),
    ]

    private let header: String
    private let cells: [String]

    init(header: String, cells: [String]) {
        self.header = CSVColumns.normalized(header)
        self.cells = cells.filter { !["", "null", "\\n"].contains($0.lowercased()) }
    }

    /// The field that the column seems to hold, if that decides whether a push arrives. One that is not certain is only
    /// warned of.
    var field: (field: CSVColumns.Field, isCertain: Bool)? {
        guard !cells.isEmpty else { return nil }
        if mostly({ Self.environment($0, header: header) != nil }) {
            // `app_env` may be the backend's stage, which says nothing about the token.
            return (.environment, has("apns", "aps", "push", "gateway") || Self.environment("1", header: header) != nil)
        }
        if has("apnsenv", "apsenv", "pushenv") { return (.environment, false) }
        if mostly({ TokenShape($0) == .apns }), has("start", "pts", "p2s") {
            return (.startToken, Self.namesStartTokens(header))
        }
        if mostly({ TokenShape($0) == .fcm }) { return (.fcmToken, false) }
        if mostly({ $0.hasSuffix("Attributes") }) { return (.attributesType, false) }
        guard mostly({ CSVValue.allows($0, in: .active) != nil }) else { return nil }
        return Self.flagHints.first { $0.parts.contains { header.contains($0) } }.map { ($0.field, false) }
    }

    static func namesStartTokens(_ normalized: String) -> Bool {
        let isFormer: Bool = ["old", "prev", "former"].contains(where: normalized.hasPrefix)
        return !isFormer && ["starttoken", "pushtostart", "ptstoken", "p2stoken"].contains(where: normalized.hasSuffix)
    }

    /// Reads a word, or a flag under a header such as `is_sandbox`.
    static func environment(_ cell: String, header: String) -> TokenEnvironment? {
        let word: String = cell.lowercased()
        if let named = TokenEnvironment(word: ["prod": "production", "dev": "sandbox"][word] ?? word) { return named }
        guard let isSet = CSVValue.allows(word, in: .active) else { return nil }
        let name: String = CSVColumns.normalized(header)
        func asks(_ word: String) -> Bool { ["", "is", "use", "apns", "aps", "push"].contains { name == $0 + word } }
        if asks("sandbox") { return isSet ? .sandbox : .production }
        return asks("production") ? (isSet ? .production : .sandbox) : nil
    }

    private func has(_ parts: String...) -> Bool { parts.contains { header.contains($0) } }

    private func mostly(_ holds: (String) -> Bool) -> Bool { 2 * cells.count(where: holds) > cells.count }
}
