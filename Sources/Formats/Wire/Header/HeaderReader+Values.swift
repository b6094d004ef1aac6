import LiveActivity

/// Reads the value types that several messages share.
extension HeaderReader {
    /// Reads `id`, which must be there.
    mutating func requireEventID() throws(WireFault) -> EventID {
        EventID(checked: try requireName("id", limit: EventID.bytesMax).withUnsafeBytes { Array($0) })
    }

    /// Reads an event's kind, if it is there.
    mutating func eventKind(_ name: StaticString) throws(WireFault) -> EventKind? {
        guard let text = try self.name(name, limit: 16) else { return nil }
        for kind in EventKind.allCases where text.elementsEqual(kind.name.utf8) { return kind }
        throw fault(name, "must be start, update or end")
    }

    /// Reads `priority`, if it is there.
    mutating func priority() throws(WireFault) -> UInt8? {
        guard let priority = try integer("priority", in: 5...10) else { return nil }
        guard priority == 5 || priority == 10 else { throw fault("priority", "must be 5 or 10") }
        return UInt8(priority)
    }

    /// Reads one of a closed set of words that must be there.
    mutating func requireWord<Word: RawRepresentable & CaseIterable>(
        _ name: StaticString, _ type: Word.Type
    ) throws(WireFault) -> Word where Word.RawValue == String {
        try requireWord(name, type) { $0.rawValue }
    }

    /// Reads a required field as a case of `type`, using `spelling` instead of raw values to get each case's word.
    mutating func requireWord<Word: CaseIterable>(
        _ name: StaticString, _ type: Word.Type, spelling: (Word) -> String
    ) throws(WireFault) -> Word {
        let text = try requireName(name, limit: 32)
        for word in Word.allCases where text.elementsEqual(spelling(word).utf8) { return word }
        throw fault(name, "must be " + Word.allCases.map(spelling).joined(separator: ", "))
    }

    /// Reads an unsigned 32-bit count; 0 when it is not there.
    mutating func count(_ name: StaticString) throws(WireFault) -> UInt32 {
        UInt32(try integer(name, in: 0...Int64(UInt32.max)) ?? 0)
    }

    /// Reads a time in milliseconds since 1970; 0 when it is not there.
    mutating func time(_ name: StaticString) throws(WireFault) -> Int64 {
        try integer(name, in: 0...Int64.max) ?? 0
    }

    /// Reads a user ID or device ID; empty if the field is absent.
    mutating func subject(_ name: StaticString) throws(WireFault) -> String {
        guard let text = try self.name(name, limit: ProducerProtocol.subjectBytesMax) else { return "" }
        return String(decoding: text, as: UTF8.self)
    }

    /// Reads a required member as text.
    mutating func requireText(_ name: StaticString, limit: Int) throws(WireFault) -> String {
        String(decoding: try requireName(name, limit: limit), as: UTF8.self)
    }
}
