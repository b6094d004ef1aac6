package import LiveActivity

/// A JSON object of the event log, which is written and read from one list of fields. Empty texts are omitted.
package protocol LogRecord: Sendable, Hashable {
    init()
    mutating func code(_ fields: inout LogRecordCoder)
}

extension LogRecord {
    /// Reads a record. Fields that are missing or of another type keep their defaults.
    package init(json: JSONValue) {
        self.init()
        var coder: LogRecordCoder = LogRecordCoder(source: json)
        code(&coder)
    }

    package var json: JSONValue {
        var (copy, coder): (Self, LogRecordCoder) = (self, LogRecordCoder(source: nil))
        copy.code(&coder)
        return .object(coder.members)
    }
}

/// Reads the fields of a `LogRecord` from `source`, or writes them if there is none.
package struct LogRecordCoder {
    /// Numbers are clamped to this, so that sums of those in a corrupt file cannot overflow.
    private static let numberMax: Int64 = 1 << 43

    fileprivate let source: JSONValue?
    fileprivate var members: [JSONValue.Member] = []

    package mutating func field(_ name: String, _ value: inout String) {
        if let source {
            value = source[name]?.string ?? value
        } else if !value.isEmpty {
            members.append(.init(name, .string(value)))
        }
    }

    package mutating func field(_ name: String, _ value: inout Int64) {
        guard let source else { return members.append(.init(name, .integer(value))) }
        value = min(max(0, source[name]?.integer ?? value), Self.numberMax)
    }

    package mutating func field(_ name: String, _ value: inout Bool) {
        guard let source else { return members.append(.init(name, .bool(value))) }
        value = source[name]?.bool ?? value
    }

    package mutating func field<Word: RawRepresentable<String>>(_ name: String, _ value: inout Word) {
        var text: String = value.rawValue
        field(name, &text)
        value = Word(rawValue: text) ?? value
    }

    package mutating func field<Record: LogRecord>(_ name: String, _ value: inout [Record]) {
        guard let source else { return members.append(.init(name, .array(value.map(\.json)))) }
        value = source[name]?.array?.map { Record(json: $0) } ?? value
    }
}
