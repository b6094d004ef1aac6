/// Parses the types that are written in declarations into `TypeSpelling` values.
extension SourceParser {
    /// Parses the type in a declaration. Unsupported syntax is skipped and returned as `.other`, so that the rest of
    /// the file can still be read.
    mutating func declaredType() throws(SourceFailure) -> TypeSpelling {
        let first = index
        let start = place
        if let type = try? spelling(depth: 0) { return type }
        index = first
        while token.kind != .end, index == first || !token.startsLine, !"={};)".contains(where: token.isMark) {
            if token.isMark("(") || token.isMark("[") { try skipBalanced() } else { advance() }
        }
        return .other("this type syntax", start)
    }

    /// Parses one type. An unknown form is skipped and returned as `other`.
    mutating func spelling(depth: Int) throws(SourceFailure) -> TypeSpelling {
        guard depth < Self.depthMax else { throw failure("the type is nested too deeply") }
        while token.isMark("@"), ahead().isName {
            advance()
            advance()
        }
        let start = place
        var type = try base(depth)
        while token.isMark("?") || token.isMark("!"), !token.startsLine {
            // Wrap only once: `T??` decodes like `T?`, and a million nested optionals would overflow the stack.
            if case .optional = type {} else { type = .optional(type) }
            advance()
        }
        while token.isWord("async") || token.isWord("throws"), !token.startsLine {
            advance()
            if token.isMark("(") { try skipBalanced() }
        }
        if token.isMark("-"), ahead().isMark(">") {
            advance()
            advance()
            _ = try spelling(depth: depth + 1)
            return .other("a function", start)
        }
        if token.isMark("&") {
            advance()
            _ = try spelling(depth: depth + 1)
            return .other("a composition of protocols", start)
        }
        return type
    }

    private mutating func base(_ depth: Int) throws(SourceFailure) -> TypeSpelling {
        let start = place
        if token.isMark("(") { return try parenthesised(depth) }
        if consume("[") {
            let first = try spelling(depth: depth + 1)
            if consume("]") { return .array(first) }
            guard consume(":") else { throw failure("expected a type") }
            let value = try spelling(depth: depth + 1)
            guard consume("]") else { throw failure("expected a type") }
            return .dictionary(key: first, value: value)
        }
        guard token.isName else { throw failure("expected a type") }
        if token.isWord("any") || token.isWord("some") {
            let word = token.text
            advance()
            _ = try spelling(depth: depth + 1)
            return .other("a type with '\(word)'", start)
        }
        return try named(start, depth)
    }

    private mutating func named(_ start: SourcePlace, _ depth: Int) throws(SourceFailure) -> TypeSpelling {
        var path: [String] = []
        var arguments: [TypeSpelling] = []
        repeat {
            guard token.isName else { throw failure("expected a type") }
            path.append(token.text)
            advance()
            if token.isMark("<"), token.touches {
                advance()
                repeat { arguments.append(try spelling(depth: depth + 1)) } while consume(",")
                guard consume(">") else { throw failure("expected a type") }
            }
        } while takeDot()
        return .named(path, arguments: arguments, start)
    }

    private mutating func takeDot() -> Bool {
        guard token.isMark("."), ahead().isName, !token.startsLine else { return false }
        advance()
        return true
    }

    /// Parses a type in parentheses. Returns `T` for `(T)`, and `.other` for a tuple or a function's parameters.
    private mutating func parenthesised(_ depth: Int) throws(SourceFailure) -> TypeSpelling {
        let start = place
        let opening = index
        advance()
        if token.isName || token.isMark("[") || token.isMark("(") {
            do throws(SourceFailure) {
                let inner = try spelling(depth: depth + 1)
                if consume(")") { return inner }
            } catch {}
        }
        index = opening
        try skipBalanced()
        return .other("a tuple", start)
    }
}
