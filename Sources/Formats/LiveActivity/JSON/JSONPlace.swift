/// Finds the offset of a field by its path, for messages about files. It scans the document again.
enum JSONPlace {
    /// Returns the byte offset of the field at `path`. If it is missing, returns that of its deepest existing parent,
    /// or 0 if there is none.
    static func offset(of path: [String], in bytes: Span<UInt8>, limits: JSONLimits) -> Int {
        var visitor = PlaceVisitor(path: path)
        // A fault can be ignored: the caller has already parsed the document, and an offset found earlier is valid.
        do throws(JSONFault) { try JSONScanner.scan(bytes, limits: limits, visitor: &visitor) } catch {}
        return visitor.offset
    }
}

private struct PlaceVisitor: JSONVisitor {
    let path: [String]
    var offset = 0
    /// How many leading steps of `path` match the scanner's position.
    private var matched = 0

    init(path: [String]) { self.path = path }

    mutating func name(_ range: Range<Int>, escaped: Bool, depth: Int, in bytes: Span<UInt8>) {
        if depth <= matched { matched = depth - 1 }
        guard depth == matched + 1, depth <= path.count, JSONText.string(bytes, range) == path[depth - 1] else {
            return
        }
        matched = depth
        offset = range.lowerBound - 1
    }

    mutating func scalar(_ kind: JSONKind, _ range: Range<Int>, depth: Int, in bytes: Span<UInt8>) {}
    mutating func open(_ kind: JSONKind, at offset: Int, depth: Int) {}
    mutating func close(_ kind: JSONKind, _ range: Range<Int>, depth: Int) {}
}
