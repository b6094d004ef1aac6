package import Codes

/// Further sections from `CARILLON_EXTRA_CONFIG` or its `_FILE`. They name no node, so one text serves every host.
package struct ExtraConfiguration {
    static let variables: [String] = [variable, fileVariable]
    private static let variable: String = "CARILLON_EXTRA_CONFIG"
    private static let fileVariable: String = variable + "_FILE"
    private static let kinds: [String] = ["app", "producer", "reader", "admin", "webhook"]
    private static let lineAdvice: String =
        "if its line breaks were lost or written as \\n, give it in base64, or restore them in \(fileVariable)"

    /// The variable or the file, as messages name it.
    let origin: String
    private let entries: [TomlEntry]
    let warnings: [Fault]

    package init(_ environment: [String: String]) throws(Fault) {
        let text: String = environment[Self.variable].map { Quotes.inside($0) ?? $0 } ?? ""
        let path: String = Quotes.removed(from: environment[Self.fileVariable] ?? "").filter { !$0.isNewline }
        origin = path.isEmpty ? "environment variable \(Self.variable)" : path
        guard text.isEmpty || path.isEmpty else {
            throw Fault(.conflictingSettings, "set either \(Self.variable) or \(Self.fileVariable)", at: origin)
        }
        let bytes: [UInt8] = if path.isEmpty { try Self.decoded(text) } else { try Self.read(path) }
        let isOneLine: Bool = bytes.split(separator: UInt8(ascii: "\n")).count == 1
        let root: TomlNode = try TomlParser.parse(bytes, file: origin, isExtra: true).mapError {
            isOneLine ? Fault($0.code, "\($0.detail); \(Self.lineAdvice)", at: $0.place) : $0
        }.get()
        entries = (root.table ?? []).filter { !Self.isVersion($0) }
        // On a single line, the first comment swallows all that follows.
        let comment: ArraySlice<UInt8> = isOneLine ? bytes.drop { $0 != UInt8(ascii: "#") } : []
        let hidesSettings: Bool = comment.contains { "[=".utf8.contains($0) }
        let problem: String = entries.isEmpty ? "has no section" : "has settings inside a comment"
        let isSuspect: Bool = hidesSettings || entries.isEmpty && bytes.contains { $0 > 0x20 }
        warnings = isSuspect ? [Fault(.badValue, "\(problem); \(Self.lineAdvice)", at: origin)] : []
        guard let other = entries.first(where: { !Self.kinds.contains($0.key) }) else { return }
        let sections: String = Self.kinds.map { "[\($0).NAME]" }.joined(separator: ", ")
        throw Fault(
            .unknownSetting, "only the sections \(sections) belong here; other settings have variables",
            at: other.keyPosition.place(in: origin))
    }

    /// The names of its sections `[kind.NAME]`.
    package func names(of kind: String) -> [String] { entries.first { $0.key == kind }?.node.table?.map(\.key) ?? [] }

    /// The settings of `[app.NAME]` that are strings.
    package func strings(ofApp name: String) -> [String: String] {
        let section: TomlEntry? = entries.first { $0.key == "app" }?.node.table?.first { $0.key == name }
        return (section?.node.table ?? []).reduce(into: [:]) { all, entry in
            if case .string(let text) = entry.node.value { all[entry.key] = text }
        }
    }

    /// The entries of the main file with these added. Where both have a key, this one wins.
    func added(to main: [TomlEntry]) -> [TomlEntry] { Self.merged(main, entries) }

    private static func merged(_ main: [TomlEntry], _ extra: [TomlEntry]) -> [TomlEntry] {
        extra.reduce(into: main) { all, entry in
            guard let index = all.firstIndex(where: { $0.key == entry.key }) else { return all.append(entry) }
            if let former = all[index].node.table, let added = entry.node.table {
                all[index].node.value = .table(merged(former, added))
            } else {
                all[index] = entry
            }
        }
    }

    private static func isVersion(_ entry: TomlEntry) -> Bool {
        entry.key == "config_version" && entry.node.value == .integer(Int64(Settings.version))
    }

    /// An env file cannot hold several lines, so the text may be in base64.
    private static func decoded(_ text: String) throws(Fault) -> [UInt8] {
        let isPath: Bool = text.hasPrefix("/") || text.hasSuffix(".toml") && !text.contains("=")
        guard !isPath else {
            let detail: String = "holds a path instead of TOML; use \(fileVariable)"
            throw Fault(.badValue, detail, at: "environment variable \(variable)")
        }
        return Base64.decode(text.utf8.filter { $0 > 0x20 }) ?? Array(text.utf8)
    }

    private static func read(_ path: String) throws(Fault) -> [UInt8] {
        try ConfigurationFile.read(path).mapError {
            Fault(.inputUnreadable, $0.detail, at: "environment variable \(fileVariable)")
        }.get()
    }
}
