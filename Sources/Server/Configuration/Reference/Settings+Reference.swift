package import Codes

extension Settings {
    /// The text of Docs/Reference/Configuration.md, generated from the `Field` declarations that also validate
    /// settings.
    package static let reference: String = {
        var text = referenceOpening
        for section in SectionDescription.all { text += "\n" + rendered(section) }
        return text
    }()

    private static let referenceOpening = """
        # Configuration

        Generated from `Sources/Server/Configuration`; do not edit. The repository's `cluster.toml` is a short example,
        and `carillon config default` prints a file with every setting.

        - The file starts with `config_version = \(version)`.
        - Flags override environment variables, which override the file. A variable is named `CARILLON_SECTION_KEY`, in
          upper case with `_` for punctuation. Unknown variables cause a warning.
        - In a variable, write a list as `a,b` or as `["a", "b"]`. Quotes around a value are removed. They are kept,
          with a warning, around a secret, and around a path if data is already stored under the name with the quotes.
        - Unknown settings and values out of range are errors, each reported with its line and column.
        - Paths, including those in variables, are relative to the directory of the file.
        - The file holds no secrets, only their paths. `CARILLON_APP_NAME_KEY` can hold the text of an app's APNs key.
        - Suffixes give the unit: `_ms` milliseconds, `_s` seconds, `_bytes` bytes, `_percent` percent.
        - The default budgets are Carillon's own, because Apple publishes none (Docs/APNs.md 5).

        """

    private static func rendered(_ section: SectionDescription) -> String {
        var text = "## [\(section.path)]\n\n\(section.summary)\n\n"
        text += "| Setting | Type | Default | Variable | Description |\n|---|---|---|---|---|\n"
        for key in section.keys {
            let fallback = key.required ? "required" : "`\(literal(key.fallback))`"
            let variable = Variables.name(of: "\(section.path).\(key.name)")
            text += "| `\(key.name)` | \(key.type.description) | \(fallback) | `\(variable)` | \(key.meaning) |\n"
        }
        return text
    }

    /// A section, or one of its settings.
    private typealias Match = (path: String, section: SectionDescription, setting: KeyDescription?)

    /// Returns the help text of `carillon config explain` for a setting or section, such as `delivery.connections` or
    /// `budget.app`. A setting's last name is enough. Fails with `unknown-setting` if there is no such name.
    package static func explain(_ key: String) -> Result<String, Fault> {
        find(key).map { matches in
            matches.map { path, section, setting in setting.map { explained($0, path) } ?? explained(section) }
                .joined(separator: "\n")
        }
    }

    /// What `explain` says of each setting, by field. `fallback` is a JSON value, and null if the setting is required.
    package static func describe(_ key: String) throws(Fault) -> [(texts: [(String, String)], fallback: String)] {
        let settings: [(String, KeyDescription)] = try find(key).get().flatMap { path, section, setting in
            setting.map { [(path, $0)] } ?? section.keys.map { ("\(path).\($0.name)", $0) }
        }
        return settings.map { path, one in
            let texts: [(String, String)] = [
                ("key", path), ("description", one.meaning), ("type", one.type.description),
                ("variable", Variables.name(of: path)),
            ]
            return (texts, one.required ? "null" : literal(one.fallback))
        }
    }

    private static func find(_ key: String) -> Result<[Match], Fault> {
        for section in SectionDescription.all {
            if matches(section, key) { return .success([(key, section, nil)]) }
            guard let dot = key.lastIndex(of: "."), matches(section, String(key[..<dot])) else { continue }
            let name = key[key.index(after: dot)...]
            if let found = section.keys.first(where: { $0.name == name }) { return .success([(key, section, found)]) }
        }
        let settings: [Match] = SectionDescription.all.flatMap { section in
            section.keys.map { ("\(section.path).\($0.name)", section, $0) }
        }
        let namesakes: [Match] = settings.filter { $0.path.hasSuffix(".\(key)") }
        guard namesakes.isEmpty else { return .success(namesakes) }
        let known: [String] =
            SectionDescription.all.map(\.path) + settings.map(\.path) + settings.compactMap(\.setting?.name)
        return .failure(Fault(.unknownSetting, "unknown setting '\(key)'\(Suggestion.phrase(for: key, among: known))"))
    }

    private static func matches(_ section: SectionDescription, _ path: String) -> Bool {
        guard section.isNamed, path.hasPrefix(section.path.dropLast(4)) else { return section.path == path }
        let name = String(path.dropFirst(section.path.count - 4))
        return name == "NAME" || TextForm.isName(name)
    }

    private static func explained(_ key: KeyDescription, _ path: String) -> String {
        """
        \(path)
          \(wrapped(key.meaning, width: 78).joined(separator: "\n  "))

          type      \(key.type.description)
          default   \(key.required ? "none: required" : literal(key.fallback))
          variable  \(Variables.name(of: path))

        """
    }

    private static func explained(_ section: SectionDescription) -> String {
        let width = section.keys.map(\.name.count).max() ?? 0
        let lines = section.keys.map { key in
            "  " + key.name + String(repeating: " ", count: width - key.name.count + 2) + key.rule
        }
        return "[\(section.path)] \(section.summary)\n" + lines.joined(separator: "\n") + "\n"
    }
}
