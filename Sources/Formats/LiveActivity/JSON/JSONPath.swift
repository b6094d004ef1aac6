/// The path from the root to an error, such as `aps.content-state.rows[3]`, for messages. Building it scans the
/// document again, so use it only for documents that were refused.
package struct JSONPath: Sendable, CustomStringConvertible {
    /// The path as text, with dots between field names and array indices in brackets. Empty for the root.
    package let description: String

    /// Finds the path of `fault`, which must have come from scanning `bytes` with `limits`.
    package init(to fault: JSONFault, in bytes: Span<UInt8>, limits: JSONLimits = .standard) {
        var visitor = PathVisitor()
        do throws(JSONFault) {
            try JSONScanner.scan(bytes, limits: limits, visitor: &visitor)
        } catch {
            if fault.reason == .duplicateKey { visitor.enter(duplicateAt: fault.offset, bytes) }
        }
        description = visitor.path
    }
}

private struct PathVisitor: JSONVisitor {
    private enum Step {
        case name(String)
        case position(Int)
    }

    private var steps: [Step] = []

    /// The path at which the scan stopped, cut to 16 steps.
    var path: String {
        var path = ""
        for step in steps.prefix(16) {
            switch step {
            case .name(""): continue
            case .name(let name): path += path.isEmpty ? name : ".\(name)"
            case .position(let position): path += "[\(position)]"
            }
        }
        return path
    }

    /// Adds a duplicate key to the path, because the scanner stops before it reports that key.
    mutating func enter(duplicateAt offset: Int, _ bytes: Span<UInt8>) {
        var end = offset + 1
        while end < bytes.count, bytes[end] != 0x22 { end += bytes[end] == 0x5C ? 2 : 1 }
        replace(.name(Self.short(bytes, offset + 1..<min(end, bytes.count))))
    }

    private static func short(_ bytes: Span<UInt8>, _ range: Range<Int>) -> String {
        String(JSONText.string(bytes, range).prefix(64))
    }

    private mutating func replace(_ step: Step) {
        guard !steps.isEmpty else { return }
        steps[steps.count - 1] = step
    }

    mutating func name(_ range: Range<Int>, escaped: Bool, depth: Int, in bytes: Span<UInt8>) {
        replace(.name(Self.short(bytes, range)))
    }

    mutating func scalar(_ kind: JSONKind, _ range: Range<Int>, depth: Int, in bytes: Span<UInt8>) {
        advance()
    }

    mutating func open(_ kind: JSONKind, at offset: Int, depth: Int) {
        steps.append(kind == .array ? .position(0) : .name(""))
    }

    mutating func close(_ kind: JSONKind, _ range: Range<Int>, depth: Int) {
        steps.removeLast()
        advance()
    }

    /// Moves the path on to the next element, if the innermost container is an array.
    private mutating func advance() {
        guard case .position(let position)? = steps.last else { return }
        replace(.position(position + 1))
    }
}
