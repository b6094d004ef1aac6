/// Splits Swift source into tokens. Any input is safe: invalid source throws an error and never traps.
struct SourceTokeniser {
    private static let directives: Set<String> = [
        "if", "elseif", "else", "endif", "sourceLocation", "warning", "error",
    ]

    private static let operandMarks: Set<String> = ["=", "(", ",", ":", "[", "{"]

    private let bytes: [UInt8]
    private let file: Int
    private var position = 0
    private var startsLine = true
    private var touches = false
    private var conditions = BuildConditions()
    /// Whether an expression starts here, so that a slash opens a regex literal.
    private var expectsOperand: Bool = false

    private init(_ bytes: [UInt8], file: Int) {
        self.bytes = bytes
        self.file = file
    }

    /// All tokens of a file, the last one `end`. Branches of `#if` that iOS never compiles are dropped.
    static func tokens(of bytes: [UInt8], file: Int) throws(SourceFailure) -> [SourceToken] {
        var tokeniser = SourceTokeniser(bytes, file: file)
        var tokens: [SourceToken] = []
        // Another encoding is harmless in comments, but would change a name or a string.
        let isValid = String(validating: bytes, as: UTF8.self) != nil
        while let token = try tokeniser.next() {
            guard isValid || tokeniser.isUTF8(from: token.offset) else {
                throw tokeniser.failure(token.offset, "the text is not UTF-8; save the file as UTF-8")
            }
            tokeniser.expectsOperand = token.kind == .mark ? operandMarks.contains(token.text) : token.isWord("return")
            if tokeniser.conditions.mayCompile { tokens.append(token) }
        }
        tokens.append(
            SourceToken(kind: .end, text: "", offset: bytes.count, startsLine: true, touches: false))
        return tokens
    }

    private mutating func next() throws(SourceFailure) -> SourceToken? {
        touches = position > 0
        while try skipBlank() { touches = false }
        guard let byte = peek() else { return nil }
        let start = position
        defer { startsLine = false }
        switch byte {
        case UInt8(ascii: "`"): return try quoted(start)
        case UInt8(ascii: "\""): return try string(start, hashes: 0)
        case UInt8(ascii: "#"):
            var hashes = 0
            while peek(hashes) == UInt8(ascii: "#") { hashes += 1 }
            if peek(hashes) == UInt8(ascii: "\"") { return try string(start, hashes: hashes) }
            if peek(hashes) == UInt8(ascii: "/") {
                guard skipRegex(hashes: hashes) else { throw failure(start, "unterminated regex literal") }
                return token(.regex, start..<position, start)
            }
        case UInt8(ascii: "/") where expectsOperand && peek(1) != 0x20 && peek(1) != UInt8(ascii: ")"):
            if skipRegex(hashes: 0) { return token(.regex, start..<position, start) }
        case 0x1B: throw failure(start, "found a terminal color code; remove it")
        case 0xE2 where peek(1) == 0x80 && (0x9C...0x9E).contains(peek(2) ?? 0):
            throw failure(start, "found a typographic quote; replace it with \"")
        case UInt8(ascii: "0")...UInt8(ascii: "9"): return number(start)
        case _ where Self.isLetter(byte):
            while let byte = peek(), Self.isLetter(byte) || Self.isDigit(byte), unicodeSpaceBytes == 0 { position += 1 }
            return token(.word, start..<position, start)
        default: break
        }
        position += 1
        return token(.mark, start..<position, start)
    }

    private func token(_ kind: SourceToken.Kind, _ range: Range<Int>, _ start: Int) -> SourceToken {
        SourceToken(
            kind: kind, text: String(decoding: bytes[range], as: UTF8.self), offset: start, startsLine: startsLine,
            touches: touches, branch: conditions.branch)
    }

    private func isUTF8(from start: Int) -> Bool { String(validating: bytes[start..<position], as: UTF8.self) != nil }

    private func peek(_ ahead: Int = 0) -> UInt8? {
        position + ahead < bytes.count ? bytes[position + ahead] : nil
    }

    private static func isLetter(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "a")...UInt8(ascii: "z"): true
        default: byte >= 0x80 || byte == UInt8(ascii: "_") || byte == UInt8(ascii: "$")
        }
    }

    private static func isDigit(_ byte: UInt8) -> Bool { byte >= 0x30 && byte <= 0x39 }

    // MARK: - Whitespace, comments and directives

    /// Skips one whitespace character, comment or `#if`-style directive. Returns false if there is none to skip.
    private mutating func skipBlank() throws(SourceFailure) -> Bool {
        guard let byte = peek() else { return false }
        switch byte {
        case 0x0A, 0x0D:
            startsLine = true
            position += 1
            return true
        case 0x20, 0x09, 0x0B, 0x0C, 0:
            position += 1
            return true
        case UInt8(ascii: "/") where peek(1) == UInt8(ascii: "/"):
            skipLine()
            return true
        case UInt8(ascii: "/") where peek(1) == UInt8(ascii: "*"):
            try skipComment()
            return true
        case UInt8(ascii: "#") where startsLine && isDirective:
            let start = position
            skipLine()
            conditions.apply(String(decoding: bytes[start..<position], as: UTF8.self))
            return true
        default:
            let count = unicodeSpaceBytes
            position += count
            return count > 0
        }
    }

    /// The length in bytes of the no-break, typographic or zero-width space or byte order mark at the current position;
    /// 0 for any other character.
    private var unicodeSpaceBytes: Int {
        guard let first = peek(), first >= 0x80 else { return 0 }
        return switch (first, peek(1) ?? 0, peek(2) ?? 0) {
        case (0xC2, 0xA0, _): 2
        case (0xE2, 0x80, 0x80...0x8B), (0xE2, 0x80, 0xAF), (0xE3, 0x80, 0x80), (0xEF, 0xBB, 0xBF): 3
        default: 0
        }
    }

    private var isDirective: Bool {
        var end = position + 1
        while end < bytes.count, Self.isLetter(bytes[end]) { end += 1 }
        return Self.directives.contains(String(decoding: bytes[position + 1..<end], as: UTF8.self))
    }

    private mutating func skipLine() {
        while let byte = peek(), byte != 0x0A, byte != 0x0D { position += 1 }
    }

    private mutating func skipComment() throws(SourceFailure) {
        let start = position
        var depth = 0
        repeat {
            guard let byte = peek() else { throw failure(start, "unterminated comment") }
            if byte == UInt8(ascii: "/"), peek(1) == UInt8(ascii: "*") {
                depth += 1
                position += 2
            } else if byte == UInt8(ascii: "*"), peek(1) == UInt8(ascii: "/") {
                depth -= 1
                position += 2
            } else {
                if byte == 0x0A { startsLine = true }
                position += 1
            }
        } while depth > 0
    }

    private func failure(_ offset: Int, _ problem: String) -> SourceFailure {
        SourceFailure(file: file, offset: offset, problem: problem)
    }

    // MARK: - Literals

    private mutating func quoted(_ start: Int) throws(SourceFailure) -> SourceToken {
        position += 1
        while let byte = peek(), byte != UInt8(ascii: "`"), byte != 0x0A { position += 1 }
        guard peek() == UInt8(ascii: "`") else { throw failure(start, "missing closing backtick") }
        position += 1
        return token(.quoted, start + 1..<position - 1, start)
    }

    /// Skips `/…/` or `#/…/#`. Returns false, without moving, if it is not closed.
    private mutating func skipRegex(hashes: Int) -> Bool {
        var length = hashes + 1
        while let byte = peek(length), hashes > 0 || byte != 0x0A {
            length += byte == UInt8(ascii: "\\") ? 2 : 1
            if byte == UInt8(ascii: "/"), (0..<hashes).allSatisfy({ peek(length + $0) == UInt8(ascii: "#") }) {
                position += length + hashes
                return true
            }
        }
        return false
    }

    private mutating func number(_ start: Int) -> SourceToken {
        while let byte = peek() {
            let isFraction =
                byte == UInt8(ascii: ".") && peek(1).map(Self.isDigit) ?? false
                && !bytes[start..<position].contains(UInt8(ascii: "."))
            let isExponentSign = (byte == 0x2B || byte == 0x2D) && bytes[position - 1] | 0x20 == UInt8(ascii: "e")
            guard byte < 0x80, Self.isDigit(byte) || Self.isLetter(byte) || isFraction || isExponentSign else { break }
            position += 1
        }
        return token(.number, start..<position, start)
    }

    private mutating func string(_ start: Int, hashes: Int) throws(SourceFailure) -> SourceToken {
        position += hashes
        let isLong = peek(1) == UInt8(ascii: "\"") && peek(2) == UInt8(ascii: "\"")
        let quotes = isLong ? 3 : 1
        position += quotes
        let contents = position
        var isComplex = isLong
        while true {
            guard let byte = peek(), isLong || byte != 0x0A else { throw failure(start, "unterminated string") }
            if byte == UInt8(ascii: "\""), endsString(quotes: quotes, hashes: hashes) { break }
            if byte == UInt8(ascii: "\\"), isEscape(hashes) {
                isComplex = true
                position += 1 + hashes
                if peek() == UInt8(ascii: "(") { try skipInterpolation(start) } else if peek() != nil { position += 1 }
            } else {
                position += 1
            }
        }
        let end = position
        position += quotes + hashes
        return token(isComplex ? .complexString : .string, contents..<end, start)
    }

    private func endsString(quotes: Int, hashes: Int) -> Bool {
        (0..<quotes).allSatisfy { peek($0) == UInt8(ascii: "\"") }
            && (0..<hashes).allSatisfy { peek(quotes + $0) == UInt8(ascii: "#") }
    }

    private func isEscape(_ hashes: Int) -> Bool {
        (0..<hashes).allSatisfy { peek(1 + $0) == UInt8(ascii: "#") }
    }

    /// Skips a string interpolation, from its opening parenthesis to just after the closing one. String literals inside
    /// it are assumed to have no interpolations of their own.
    private mutating func skipInterpolation(_ start: Int) throws(SourceFailure) {
        var depth = 0
        var isInString = false
        repeat {
            guard let byte = peek() else { throw failure(start, "unterminated string") }
            switch byte {
            case UInt8(ascii: "\\") where isInString: position += 1
            case UInt8(ascii: "\""): isInString.toggle()
            case UInt8(ascii: "(") where !isInString: depth += 1
            case UInt8(ascii: ")") where !isInString: depth -= 1
            default: break
            }
            position += 1
        } while depth > 0
    }
}
