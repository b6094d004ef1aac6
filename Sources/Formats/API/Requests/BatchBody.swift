internal import Codes
internal import LiveActivity

/// Splits the body of a batch into events. It may be NDJSON, a JSON array, `{"events":[…]}` or one event.
package enum BatchBody {
    /// Whether the body has the form `{"events":[…]}`, which gets one JSON object as its response.
    package static func isWrapped(_ body: [UInt8]) -> Bool {
        body.lazy.filter { $0 > UInt8(ascii: " ") }.starts(with: #"{"events":["#.utf8)
    }

    package static func events(in body: [UInt8]) throws(APIRequest.Refused) -> [ArraySlice<UInt8>] {
        var elements = Elements(arrayDepth: isWrapped(body) ? 1 : 0)
        do throws(JSONFault) {
            try JSONScanner.scan(body.span, limits: JSONLimits(bytesMax: body.count, depthMax: 64), visitor: &elements)
        } catch {
            guard elements.arrayDepth == 1 || elements.isArray && error.reason != .trailingBytes else {
                return lines(in: body)
            }
            throw APIRequest.Refused(HTTPResponse(invalidJSON: error, in: body))
        }
        guard elements.outerFieldCount <= 1 else {
            throw APIRequest.Refused(HTTPResponse(refusing: .badField, "A batch can have no field besides `events`"))
        }
        return elements.ranges.map { body[$0] }
    }

    private static func lines(in body: [UInt8]) -> [ArraySlice<UInt8>] {
        let separator = body.contains(UInt8(ascii: "\n")) ? UInt8(ascii: "\n") : UInt8(ascii: "\r")
        return body.split(separator: separator).filter { line in line.contains { $0 > UInt8(ascii: " ") } }
    }

    /// Collects the byte ranges of a batch's events: the array's elements, or else the single top-level value. It stops
    /// at one more than `APIRequest.linesMax`, which is enough to detect an oversized batch.
    private struct Elements: JSONVisitor {
        let arrayDepth: Int
        private(set) var outerFieldCount: Int = 0
        private(set) var isArray: Bool = false
        private(set) var ranges: [Range<Int>] = []

        mutating func name(_ range: Range<Int>, escaped: Bool, depth: Int, in bytes: Span<UInt8>) {
            if depth == arrayDepth { outerFieldCount += 1 }
        }

        mutating func scalar(_ kind: JSONKind, _ range: Range<Int>, depth: Int, in bytes: Span<UInt8>) {
            close(kind, kind.isString ? range.lowerBound - 1..<range.upperBound + 1 : range, depth: depth)
        }

        mutating func open(_ kind: JSONKind, at offset: Int, depth: Int) {
            if depth == arrayDepth { isArray = kind == .array }
        }

        mutating func close(_ kind: JSONKind, _ range: Range<Int>, depth: Int) {
            if depth == (isArray ? arrayDepth + 1 : 0), ranges.count <= APIRequest.linesMax { ranges.append(range) }
        }
    }
}
