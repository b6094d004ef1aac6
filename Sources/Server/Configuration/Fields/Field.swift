/// One setting of a TOML section: its type, its documentation, and access to the property that holds its value.
struct Field<Section>: Sendable {
    let name: String
    let type: FieldType
    /// What the setting means and what changing it does, in full sentences for Docs/Reference/Configuration.md.
    let meaning: String
    /// Whether the setting has no default, so that its section is invalid unless the file or a variable sets it.
    let required: Bool
    let set: @Sendable (inout Section, FieldValue) -> Void
    let get: @Sendable (Section) -> FieldValue

    /// Declares a setting that takes a whole number within `range`.
    static func integer(
        _ name: String, _ path: any WritableKeyPath<Section, Int> & Sendable, _ range: ClosedRange<Int64>,
        _ meaning: String
    ) -> Field {
        Field(name: name, type: .integer(range), meaning: meaning, required: false) { section, value in
            if case .integer(let number) = value { section[keyPath: path] = Int(number) }
        } get: {
            .integer(Int64($0[keyPath: path]))
        }
    }

    /// Declares a setting that takes a whole or decimal number within `range`.
    static func number(
        _ name: String, _ path: any WritableKeyPath<Section, Double> & Sendable, _ range: ClosedRange<Double>,
        _ meaning: String
    ) -> Field {
        Field(name: name, type: .number(range), meaning: meaning, required: false) { section, value in
            if case .number(let number) = value { section[keyPath: path] = number }
        } get: {
            .number($0[keyPath: path])
        }
    }

    static func boolean(
        _ name: String, _ path: any WritableKeyPath<Section, Bool> & Sendable, _ meaning: String
    ) -> Field {
        Field(name: name, type: .boolean, meaning: meaning, required: false) { section, value in
            if case .boolean(let truth) = value { section[keyPath: path] = truth }
        } get: {
            .boolean($0[keyPath: path])
        }
    }

    /// Declares a setting that takes a string accepted by `form`.
    static func text(
        _ name: String, _ path: any WritableKeyPath<Section, String> & Sendable, _ form: TextForm, _ meaning: String,
        required: Bool = false
    ) -> Field {
        string(name, path, .text(form), meaning, required)
    }

    /// Declares a setting that takes the path of a file or directory. It may be empty if `optional`.
    static func path(
        _ name: String, _ path: any WritableKeyPath<Section, String> & Sendable, _ meaning: String,
        optional: Bool = false,
        required: Bool = false
    ) -> Field {
        string(name, path, .path(optional: optional), meaning, required)
    }

    /// Declares a setting that takes the raw value of one of the cases of `Word`.
    static func word<Word: RawRepresentable<String> & CaseIterable & Sendable>(
        _ name: String, _ path: any WritableKeyPath<Section, Word> & Sendable, _ meaning: String, required: Bool = false
    ) -> Field {
        let words = Word.allCases.map(\.rawValue)
        return Field(name: name, type: .word(words), meaning: meaning, required: required) { section, value in
            if case .text(let text) = value, let word = Word(rawValue: text) { section[keyPath: path] = word }
        } get: {
            .text($0[keyPath: path].rawValue)
        }
    }

    /// Declares a setting that takes a list of strings, each accepted by `form`. The list may be empty if `optional`.
    static func list(
        _ name: String, _ path: any WritableKeyPath<Section, [String]> & Sendable, of form: TextForm, _ meaning: String,
        optional: Bool = false, required: Bool = false
    ) -> Field {
        Field(name: name, type: .list(of: form, optional: optional), meaning: meaning, required: required) {
            section, value in
            if case .list(let words) = value { section[keyPath: path] = words }
        } get: {
            .list($0[keyPath: path])
        }
    }

    private static func string(
        _ name: String, _ path: any WritableKeyPath<Section, String> & Sendable, _ type: FieldType, _ meaning: String,
        _ required: Bool
    ) -> Field {
        Field(name: name, type: type, meaning: meaning, required: required) { section, value in
            if case .text(let text) = value { section[keyPath: path] = text }
        } get: {
            .text($0[keyPath: path])
        }
    }
}

/// A struct of settings that is read from one section of the file.
protocol SettingsSection: Sendable {
    /// Creates the default settings.
    init()
    /// The section's settings, in the order in which Docs/Reference/Configuration.md lists them.
    static var fields: [Field<Self>] { get }
}

/// A kind of section that the file can have several of, each under its own name, such as `[node.n1]`.
protocol NamedSection: SettingsSection {
    /// The name in the section's header.
    var name: String { get set }
}
