internal import Codes

/// HTML markup. Interpolated strings are escaped, so that a channel named `<script>` is shown as text.
struct HTML: Sendable, Hashable, ExpressibleByStringInterpolation {
    private(set) var text = ""

    init() {}
    init(stringLiteral value: String) { text = value }
    init(stringInterpolation: StringInterpolation) { text = stringInterpolation.text }

    static func += (left: inout HTML, right: HTML) { left.text += right.text }

    var isEmpty: Bool { text.isEmpty }

    struct StringInterpolation: StringInterpolationProtocol {
        fileprivate var text = ""

        init(literalCapacity: Int, interpolationCount: Int) {
            text.reserveCapacity(literalCapacity + 16 * interpolationCount)
        }

        @inline(never)
        mutating func appendLiteral(_ literal: String) { text += literal }
        @inline(never)
        mutating func appendInterpolation(_ value: HTML) { text += value.text }
        @inline(never)
        mutating func appendInterpolation(_ values: [HTML]) { for value in values { text += value.text } }
        @inline(never)
        mutating func appendInterpolation(_ value: Int64) { text += String(value) }
        @inline(never)
        mutating func appendInterpolation(_ value: String) { text += HTML.escaped(value) }
    }

    /// Escapes for use as text or in a quoted attribute. Control characters other than newline and tab become U+FFFD.
    static func escaped(_ text: String) -> String {
        var result = ""
        result.reserveCapacity(text.utf8.count)
        for scalar in text.unicodeScalars {
            switch scalar {
            case "&": result += "&amp;"
            case "<": result += "&lt;"
            case ">": result += "&gt;"
            case "\"": result += "&quot;"
            case "'": result += "&#39;"
            case "\n", "\t": result.unicodeScalars.append(scalar)
            case "\u{0}"..."\u{1F}", "\u{7F}"..."\u{9F}": result += "\u{FFFD}"
            default: result.unicodeScalars.append(scalar)
            }
        }
        return result
    }
}

/// An address of the console.
struct Link: Sendable, Hashable {
    let path: String
    var query: [(name: String, value: String)] = []

    init(_ path: String, _ query: (String, String)...) {
        self.path = path
        self.query = query.map { (name: $0.0, value: $0.1) }
    }

    static func == (left: Link, right: Link) -> Bool { left.text == right.text }
    func hash(into hasher: inout Hasher) { hasher.combine(text) }

    /// The URL: the path with its percent-encoded query.
    var text: String {
        guard !query.isEmpty else { return path }
        let pairs = query.map { "\($0.name)=\(Self.escaped($0.value))" }
        return path + "?" + pairs.joined(separator: "&")
    }

    /// Percent-encodes a path segment or a query value.
    static func escaped(_ text: String) -> String { PercentCoding.encode(Array(text.utf8)) }
}
