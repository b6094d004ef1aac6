import LiveActivity

/// Reads or writes the fields of a `TypedReport`.
///
/// Its generic methods are not specialized: a copy for each of several hundred fields would slow the build.
package struct ReportCoder {
    private static let countMax: Int64 = 1 << 43

    /// The object that is read; nil while writing.
    private let source: JSONValue?
    private var writer = JSONWriter()

    init(reading source: JSONValue?) { self.source = source }

    static func write(to json: inout JSONWriter, _ body: (inout ReportCoder) -> Void) {
        var coder = ReportCoder(reading: nil)
        // Swapping leaves the buffer with one owner, so appending does not copy it.
        swap(&coder.writer, &json)
        body(&coder)
        swap(&coder.writer, &json)
    }

    /// A field that is always written.
    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    package mutating func field<Value: ReportValue>(_ name: String, _ value: inout Value) {
        guard source != nil else { return write(name, value) }
        if let read: Value = read(name) { value = read }
    }

    /// A field that is omitted when nil.
    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    package mutating func field<Value: ReportValue>(_ name: String, _ value: inout Value?) {
        if source != nil { value = read(name) } else if let value { write(name, value) }
    }

    /// A field that is omitted when it equals `usual`, which must also be its default.
    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    package mutating func field<Value: ReportValue & Equatable>(
        _ name: String, _ value: inout Value, omitting usual: Value
    ) {
        if source != nil || value != usual { field(name, &value) }
    }

    /// A field that is written as `null` when nil.
    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    package mutating func nullable<Value: ReportValue>(_ name: String, _ value: inout Value?) {
        if source == nil, value == nil { write(name, JSONValue.null) } else { field(name, &value) }
    }

    /// A count or time that is clamped when read, so that sums of those in a corrupt file cannot overflow.
    package mutating func clamped(_ name: String, _ value: inout Int64) {
        field(name, &value)
        if source != nil { value = min(max(0, value), Self.countMax) }
    }

    /// Fields whose names are data. Reading collects every field of the object that is a wanted `Value`.
    package mutating func inline<Value: ReportValue>(
        _ map: inout ReportMap<Value>, isWanted: (String) -> Bool = { _ in true }
    ) {
        guard let source else {
            for entry in map.entries { write(entry.name, entry.value) }
            return
        }
        map.entries = (source.object ?? []).compactMap { member in
            isWanted(member.name) ? Value(reported: member.value).map { (member.name, $0) } : nil
        }
    }

    private func read<Value: ReportValue>(_ name: String) -> Value? { source?[name].flatMap { Value(reported: $0) } }

    private mutating func write(_ name: String, _ value: some ReportValue) {
        writer.name(name)
        value.write(to: &writer)
    }
}
