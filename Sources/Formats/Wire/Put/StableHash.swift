internal import LiveActivity

/// Combines values into a 64-bit hash that is never 0. Rows store these hashes, so the function must never change.
package struct StableHash {
    private var state: UInt64 = 0x9E37_79B9_7F4A_7C15

    init() {}

    var value: UInt64 { max(state, 1) }

    /// Adds a value. The order of the calls matters.
    mutating func add(_ word: UInt64) {
        state = (state ^ word) &* 0xD6E8_FEB8_6659_FD93
        state ^= state >> 32
    }

    mutating func add(_ number: (some BinaryInteger)?) {
        add(number == nil ? 0 : 1 as UInt64)
        add(UInt64(truncatingIfNeeded: number ?? 0))
    }

    package static func of(words: UInt64...) -> UInt64 {
        var hash = StableHash()
        for word in words { hash.add(word) }
        return hash.value
    }

    /// The hash of a name such as a `run` or an `alert_id`; 0 if it is empty.
    package static func of(_ name: String) -> UInt64 {
        name.isEmpty ? 0 : max(1, EventID.mark(of: Array(name.utf8)))
    }

    /// The hash of a valid JSON value, or 0 for nil. Spacing, escapes and the order of keys do not matter. If the value
    /// is an object, its own keys in `ignoring` are left out.
    package static func of(json: [UInt8]?, ignoring keys: [String] = []) -> UInt64 {
        guard let json else { return 0 }
        var visitor = Visitor(ignored: keys.map { SipHash.hash(Array($0.utf8)[...], seed: (0, 0)) }, json)
        try? JSONScanner.scan(json.span, limits: PutBody.limits, visitor: &visitor)
        return max(1, visitor.result)
    }

    private struct Visitor: JSONVisitor {
        /// An object or array that has not been closed yet.
        struct Container {
            let isObject: Bool
            var hash: UInt64
            var key: UInt64 = 0
        }

        private let ignored: [UInt64]
        private let json: [UInt8]
        private var containers: [Container] = []
        private(set) var result: UInt64 = 0

        init(ignored: [UInt64], _ json: [UInt8]) {
            self.ignored = ignored
            self.json = json
        }

        mutating func name(_ range: Range<Int>, escaped: Bool, depth: Int, in bytes: Span<UInt8>) {
            containers[containers.count - 1].key = hash(range, isEscaped: escaped)
        }

        mutating func scalar(_ kind: JSONKind, _ range: Range<Int>, depth: Int, in bytes: Span<UInt8>) {
            add(StableHash.of(words: kind.isString ? 1 : 2, hash(range, isEscaped: kind == .escapedString)))
        }

        mutating func open(_ kind: JSONKind, at offset: Int, depth: Int) {
            containers.append(Container(isObject: kind == .object, hash: kind == .object ? 3 : 4))
        }

        mutating func close(_ kind: JSONKind, _ range: Range<Int>, depth: Int) { add(containers.removeLast().hash) }

        private func hash(_ range: Range<Int>, isEscaped: Bool) -> UInt64 {
            SipHash.hash(isEscaped ? JSONText.bytes(json.span, range)[...] : json[range], seed: (0, 0))
        }

        private mutating func add(_ value: UInt64) {
            guard let parent = containers.last else { return result = value }
            let last: Int = containers.count - 1
            guard parent.isObject else { return containers[last].hash = StableHash.of(words: parent.hash, value) }
            if last == 0, ignored.contains(parent.key) { return }
            // A sum does not depend on the order of the fields.
            containers[last].hash &+= StableHash.of(words: parent.key, value)
        }
    }
}
