/// What is kept of an alert, or of the event that began an instance, in order to recognize a late retry of it.
package struct RememberedEvent: LineCoded, Hashable, Sendable {
    /// For how many of its latest instances a key keeps the event that began them.
    package static let openingsMax: Int = 16
    /// How many alerts of its run a key keeps.
    package static let alertsMax: Int = 1_000

    /// The hash of the event's ID, from `EventID.mark(of:)`.
    package var idHash: UInt64 = 0
    package var payloadHash: UInt16 = 0
    package var instance: UInt32 = 1
    package var version: UInt64 = 1
    /// When the event was due, in milliseconds since 1970.
    package var dueAt: Int64 = 0

    package init() {}

    mutating func code(_ coder: inout LineCoder) {
        coder.hash("id_hash", &idHash)
        coder.integer("payload_hash", &payloadHash, 0...UInt16.max)
        coder.integer("instance", &instance, 1...UInt32.max)
        coder.integer("version", &version, 1...1 << 53)
        coder.time("due_at_ms", &dueAt)
    }
}

extension LineCoder {
    /// Reads or writes the optional hash of a `run`.
    mutating func run(_ value: inout UInt64?) {
        var digits: String = value.map { String($0, radix: 16) } ?? ""
        text("run_hash", &digits, 0...16)
        value = UInt64(digits, radix: 16)
        require(digits.isEmpty || value ?? 0 > 0, "run_hash", "must be hexadecimal, and not 0")
    }

    /// Reads or writes a 64-bit hash in hexadecimal, because JSON numbers cannot carry one.
    mutating func hash(_ name: StaticString, _ value: inout UInt64) {
        var digits = String(value, radix: 16)
        text(name, &digits, 1...16)
        let parsed: UInt64? = UInt64(digits, radix: 16)
        require(parsed != nil, name, "must be hexadecimal")
        value = parsed ?? 0
    }
}
