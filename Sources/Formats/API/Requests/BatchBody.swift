internal import LiveActivity

/// Splits the body of a batch into events. It may be NDJSON, a JSON array, or one object on several lines.
enum BatchBody {
    static func events(in body: [UInt8]) throws(APIRequest.Refused) -> [ArraySlice<UInt8>] {
        var elements = Elements()
        do throws(JSONFault) {
            try JSONScanner.scan(body.span, limits: JSONLimits(bytesMax: body.count, depthMax: 64), visitor: &elements)
            return elements.ranges.map { body[$0] }
        } catch {
            if elements.isArray, error.reason != .trailingBytes {
                throw APIRequest.Refused(HTTPResponse(invalidJSON: error, in: body))
            }
        }
        let separator = body.contains(UInt8(ascii: "\n")) ? UInt8(ascii: "\n") : UInt8(ascii: "\r")
        return body.split(separator: separator).filter { line in line.contains { $0 > UInt8(ascii: " ") } }
    }

    /// Collects the top-level value or, for an array, its elements: up to one more than a batch may have.
    private struct Elements: JSONVisitor {
        private(set) var isArray: Bool = false
        private(set) var ranges: [Range<Int>] = []

        mutating func name(_ range: Range<Int>, escaped: Bool, depth: Int, in bytes: Span<UInt8>) {}

        mutating func scalar(_ kind: JSONKind, _ range: Range<Int>, depth: Int, in bytes: Span<UInt8>) {
            close(kind, kind.isString ? range.lowerBound - 1..<range.upperBound + 1 : range, depth: depth)
        }

        mutating func open(_ kind: JSONKind, at offset: Int, depth: Int) {
            if depth == 0 { isArray = kind == .array }
        }

        mutating func close(_ kind: JSONKind, _ range: Range<Int>, depth: Int) {
            if depth == (isArray ? 1 : 0), ranges.count <= APIRequest.linesMax { ranges.append(range) }
        }
    }
}
