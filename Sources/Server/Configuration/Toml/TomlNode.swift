/// A line and column in a file, both counted from 1; 0 when the parser does not know them.
struct SourcePosition: Sendable, Hashable {
    var line: UInt32 = 0
    var column: UInt32 = 0
    /// Whether it is in the extra configuration rather than the main file.
    var isExtra: Bool = false

    func place(in file: String) -> String { line == 0 ? file : "\(file):\(line):\(column)" }
}

/// A value of a TOML document with its position.
struct TomlNode: Sendable, Equatable {
    indirect enum Value: Sendable, Equatable {
        case table([TomlEntry])
        case array([TomlNode])
        case string(String)
        case integer(Int64)
        case number(Double)
        case boolean(Bool)
        /// Dates and times; no setting takes one.
        case date
    }

    var value: Value
    var position: SourcePosition

    /// The entries of a table; nil for anything else.
    var table: [TomlEntry]? {
        guard case .table(let entries) = value else { return nil }
        return entries
    }

    /// The value's type, as error messages describe it.
    var typeName: String {
        switch value {
        case .table: "a section"
        case .array: "a list"
        case .string: "text"
        case .integer: "an integer"
        case .number: "a decimal number"
        case .boolean: "true or false"
        case .date: "a date"
        }
    }
}

/// A key of a table, with the key's position and its value.
struct TomlEntry: Sendable, Equatable {
    var key: String
    var keyPosition: SourcePosition
    var node: TomlNode
}
