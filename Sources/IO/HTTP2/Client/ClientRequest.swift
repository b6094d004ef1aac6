/// One HTTP/2 request: a shared header template, plus this request's own path, body and variable header values.
public struct ClientRequest: Sendable {
    /// How many variable header fields a `RequestTemplate` may have.
    public static let slots = 4

    /// The header fields that this request shares with others.
    public var template: RequestTemplate
    /// The `:path`, ASCII.
    public var path: [UInt8]
    /// The body; empty means that there is none.
    public var body: [UInt8]
    private var values: InlineArray<4, [UInt8]> = .init(repeating: [])

    /// Creates a request whose variable header fields are all empty. Set them with the subscript.
    public init(template: RequestTemplate, path: [UInt8], body: [UInt8] = []) {
        self.template = template
        self.path = path
        self.body = body
    }

    /// The value of the template's variable header field number `slot` (0 to 3). An empty field is not sent.
    public subscript(slot: Int) -> [UInt8] {
        get { values[slot] }
        _modify { yield &values[slot] }
    }

    /// The most bytes that the path and the variable header values may have together. A longer request is not sent, and
    /// fails as `unprocessed`.
    public static let maxValueBytes = 8_192

    var totalValueCount: Int {
        path.count + values[0].count + values[1].count + values[2].count + values[3].count
    }

    /// Copies the path and then the variable header values to `target`, back to back, and returns their lengths.
    func copyValues(to target: UnsafeMutablePointer<UInt8>) -> InlineArray<5, Int32> {
        var lengths = InlineArray<5, Int32>(repeating: 0)
        lengths[0] = Int32(copy(path, to: target))
        var next = target + path.count
        for slot in 0..<Self.slots where !values[slot].isEmpty {
            lengths[slot + 1] = Int32(copy(values[slot], to: next))
            next += values[slot].count
        }
        return lengths
    }

    private func copy(_ bytes: [UInt8], to target: UnsafeMutablePointer<UInt8>) -> Int {
        bytes.withUnsafeBufferPointer { source in
            if let start = source.baseAddress { target.update(from: start, count: source.count) }
        }
        return bytes.count
    }
}
