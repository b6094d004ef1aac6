/// A producer-protocol message that is encoded as a JSON header with a fixed `command`.
protocol HeaderCoded {
    /// The value of `command`.
    static var command: StaticString { get }
    /// Reads the members after `command`.
    init(_ header: inout HeaderReader) throws(WireFault)
    /// Writes the members after `command`.
    func write(_ header: inout HeaderWriter)
}

extension HeaderCoded {
    /// Encodes the message's JSON header, including `command`.
    func header() -> [UInt8] {
        var writer = HeaderWriter(command: Self.command)
        write(&writer)
        writer.finish()
        return writer.bytes
    }
}
