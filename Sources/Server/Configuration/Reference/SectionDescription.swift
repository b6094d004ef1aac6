/// One setting as Docs/Reference/Configuration.md, `config default` and `config explain` describe it.
struct KeyDescription: Sendable {
    let name: String
    let type: FieldType
    let meaning: String
    let required: Bool
    /// The setting's default value.
    let fallback: FieldValue

    /// The setting's type and default as text, such as `integer, 1 to 64; default 10`.
    var rule: String {
        required ? "\(type.description); required" : "\(type.description); default \(literal(fallback))"
    }
}

/// One section of the configuration file as the settings reference and `carillon config default` describe it.
struct SectionDescription: Sendable {
    /// How `carillon config default` prints a section.
    enum Style: Sendable {
        /// Each setting is printed with its explanation.
        case explained
        /// The settings are printed without explanations, with a pointer to the named section, which explains them.
        case like(String)
    }

    /// The section's header without brackets: `delivery`, `budget.app`, or `node.NAME` when there can be several.
    let path: String
    let summary: String
    let keys: [KeyDescription]
    let style: Style
    /// The name that `carillon config default` puts in place of `NAME` in `path`, such as `n1`.
    var example = ""
    /// The example values that `carillon config default` prints instead of the defaults, by setting name.
    var values: [String: FieldValue] = [:]
    var isNamed: Bool { path.hasSuffix(".NAME") }

    /// The section's header as `carillon config default` prints it, such as `node.n1` for `node.NAME`.
    var examplePath: String { isNamed ? path.dropLast(4) + example : path }

    static func plain<Section: SettingsSection>(
        _ path: String, _ base: Section, _ summary: String, style: Style = .explained,
        fields: [Field<Section>] = Section.fields, values: [String: FieldValue] = [:]
    ) -> SectionDescription {
        let keys = fields.map {
            KeyDescription(
                name: $0.name, type: $0.type, meaning: $0.meaning, required: $0.required, fallback: $0.get(base))
        }
        return SectionDescription(path: path, summary: summary, keys: keys, style: style, values: values)
    }

    static func named<Section: NamedSection>(
        _ path: String, _ type: Section.Type, _ summary: String, example: String, values: [String: FieldValue]
    ) -> SectionDescription {
        var description = plain(path + ".NAME", Section(), summary)
        description.example = example
        description.values = values
        return description
    }

    /// The top-level section names.
    static let roots: [String] = all.reduce(into: []) { roots, section in
        let root = section.path.prefix { $0 != "." }
        if roots.last != String(root) { roots.append(String(root)) }
    }

    /// The path of the only section that has a setting named `key`; nil if none or several have one.
    static func home(of key: String) -> String? {
        let homes = all.filter { $0.keys.contains { $0.name == key } }
        return homes.count == 1 ? homes[0].path : nil
    }
}

/// A value as TOML spells it.
func literal(_ value: FieldValue) -> String {
    switch value {
    case .integer(let number): String(number)
    case .number(let number): plain(number)
    case .boolean(let truth): truth ? "true" : "false"
    case .text(let text): quoted(text)
    case .list(let words): "[" + words.map(quoted).joined(separator: ", ") + "]"
    }
}

private func quoted(_ text: String) -> String {
    "\"" + text.reduce(into: "") { $0 += $1 == "\"" || $1 == "\\" ? "\\\($1)" : String($1) } + "\""
}
