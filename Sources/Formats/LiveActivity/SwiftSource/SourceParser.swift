/// Recursive descent over the declarations of a file. It reads what a schema needs and skips the bodies of everything
/// else.
struct SourceParser {
    static let depthMax = 32
    static let modifiers: Set<String> = [
        "public", "private", "fileprivate", "internal", "package", "open", "static", "final", "lazy", "weak", "unowned",
        "mutating", "nonmutating", "override", "required", "convenience", "dynamic", "optional", "indirect",
        "nonisolated", "isolated", "prefix", "postfix", "infix", "async", "distributed", "consuming", "borrowing",
    ]

    /// The attributes and modifiers before a declaration.
    struct Prefix {
        var attributes: [String] = []
        var modifiers: Set<String> = []

        /// The first attribute that may be a property wrapper or a macro.
        var customAttribute: String? { attributes.first { !SourceParser.harmless.contains($0) } }
    }

    let file: Int
    let tokens: [SourceToken]
    var index = 0

    init(tokens: [SourceToken], file: Int) {
        self.tokens = tokens
        self.file = file
    }

    var token: SourceToken { tokens[index] }
    var place: SourcePlace { SourcePlace(file: file, offset: token.offset, branch: token.branch) }

    /// The token `count` positions ahead, or the `end` token if that is beyond the file.
    func ahead(_ count: Int = 1) -> SourceToken { tokens[min(index + count, tokens.count - 1)] }

    mutating func advance() { if index < tokens.count - 1 { index += 1 } }

    mutating func consume(_ character: Character) -> Bool {
        guard token.isMark(character) else { return false }
        advance()
        return true
    }

    /// Consumes the next tokens and returns true if their texts equal `texts`. Otherwise consumes nothing.
    mutating func consume(sequence texts: [String]) -> Bool {
        guard texts.indices.allSatisfy({ ahead($0).text == texts[$0] }) else { return false }
        for _ in texts { advance() }
        return true
    }

    func failure(_ problem: String) -> SourceFailure {
        SourceFailure(file: file, offset: token.offset, problem: problem)
    }

    /// Parses the whole file as the members of one unnamed type.
    mutating func parseFile() throws(SourceFailure) -> SourceType {
        var scope = SourceType(kind: .other("file"), name: "", place: place)
        while token.kind != .end {
            // A stray brace at the outermost level closes nothing.
            if token.isMark("}") { throw failure("unmatched '}'") }
            try declaration(&scope, depth: 0)
        }
        return scope
    }

    /// Parses one declaration, or skips one token or bracketed group that begins none.
    mutating func declaration(_ scope: inout SourceType, depth: Int) throws(SourceFailure) {
        let prefix = try self.prefix()
        guard token.kind == .word else {
            if token.isMark("{") || token.isMark("(") || token.isMark("[") { return try skipBalanced() }
            if !token.isMark("}") { advance() }
            return
        }
        switch token.text {
        case "struct": try type(.structure, prefix, &scope, depth)
        case "enum": try type(.enumeration, prefix, &scope, depth)
        case "class": try type(.class, prefix, &scope, depth)
        case "protocol": try type(.protocol, prefix, &scope, depth)
        case "actor" where ahead().isName: try type(.other(token.text), prefix, &scope, depth)
        // `extension [Item]` declares nothing that a schema can name; its brackets and body are skipped.
        case "extension" where ahead().isName: try type(.extension, prefix, &scope, depth)
        case "typealias": try alias(&scope)
        case "let", "var": try properties(prefix, &scope)
        case "case" where depth > 0: try cases(&scope)
        case "func", "init", "subscript", "deinit": try function(&scope)
        case "import": skipLine()
        default: advance()
        }
    }

    /// Parses the attributes and modifiers before a declaration.
    private mutating func prefix() throws(SourceFailure) -> Prefix {
        var prefix = Prefix()
        while true {
            if token.isMark("@"), ahead().isName {
                advance()
                prefix.attributes.append(token.text)
                advance()
                while token.isMark("."), ahead().isName {
                    advance()
                    advance()
                }
                if token.touches { _ = genericParameters() }
                if token.isMark("("), token.touches { try skipBalanced() }
            } else if token.kind == .word, Self.modifiers.contains(token.text) || isClassModifier {
                prefix.modifiers.insert(token.text)
                advance()
                if token.isMark("(") { try skipBalanced() }
            } else {
                return prefix
            }
        }
    }

    /// Whether the current token is the `class` of `class func` or `class var`, which is a modifier and declares no
    /// class.
    private var isClassModifier: Bool {
        token.text == "class" && ["func", "var", "let"].contains(ahead().text) && ahead().kind == .word
    }

    private mutating func type(_ kind: SourceType.Kind, _ prefix: Prefix, _ scope: inout SourceType, _ depth: Int)
        throws(SourceFailure)
    {
        guard depth < Self.depthMax else { throw failure("types are nested too deeply") }
        advance()
        guard token.isName else { throw failure("expected a type name") }
        var path = [token.text]
        var type = SourceType(kind: kind, name: token.text, place: place)
        advance()
        while consume(".") {
            path.append(token.text)
            advance()
        }
        type.name = path[path.count - 1]
        type.extended = path
        type.macro = prefix.customAttribute
        type.genericParameters = genericParameters()
        try inheritance(&type)
        guard consume("{") else { throw failure("\(type.name) has no body") }
        while !token.isMark("}") {
            guard token.kind != .end else { throw failure("\(type.name) has no closing '}'") }
            try declaration(&type, depth: depth + 1)
        }
        advance()
        scope.types.append(type)
    }

    /// Reads `<A, B: P>` and returns A and B.
    private mutating func genericParameters() -> [String] {
        guard token.isMark("<") else { return [] }
        var names: [String] = []
        var depth = 0
        repeat {
            if token.isMark("<") { depth += 1 }
            if token.isMark(">") { depth -= 1 }
            if depth == 1, token.isMark("<") || token.isMark(",") { names.append(ahead().text) }
            advance()
        } while depth > 0 && token.kind != .end && !token.isMark("{")
        return names
    }

    /// Reads the inheritance list and the `where` clause.
    private mutating func inheritance(_ type: inout SourceType) throws(SourceFailure) {
        var isConstraint = false
        while token.kind != .end, !token.isMark("{") {
            if consume("@") || token.isWord("nonisolated") || ahead().isMark(".") {
                advance()
                continue
            }
            if token.isWord("where") {
                isConstraint = true
            } else if token.isName {
                if isConstraint { type.constraints.append(token.text) } else { type.parents.append(token.text) }
            }
            if token.isMark("(") { try skipBalanced() } else { advance() }
            _ = genericParameters()
        }
    }

    private mutating func alias(_ scope: inout SourceType) throws(SourceFailure) {
        advance()
        let start = place
        let name = token.text
        advance()
        let parameters = genericParameters()
        guard consume("=") else { return skipLine() }
        let first = index
        var alias = SourceType(kind: .alias(try declaredType()), name: name, place: start)
        alias.genericParameters = parameters
        // Conforming to an alias of `P & Q` conforms to both.
        alias.parents = tokens[first..<index].filter(\.isName).map(\.text)
        scope.types.append(alias)
    }

    /// Skips a function, noting those that affect decoding.
    private mutating func function(_ scope: inout SourceType) throws(SourceFailure) {
        let start = place
        let isInitializer = token.isWord("init")
        let isOverload = ahead().isWord("decode") || ahead().isWord("decodeIfPresent")
        advance()
        if isOverload { advance() }
        if isInitializer, consume("?") || consume("!") { scope.hasFailableInitializer = true }
        let generics = isInitializer || isOverload ? genericParameters() : []
        let parameter = firstParameter()
        while token.kind != .end, !token.isMark("{"), !token.isMark("}") {
            if token.isMark("(") || token.isMark("[") { try skipBalanced() } else { advance() }
        }
        let body = index
        if token.isMark("{") { try skipBalanced() }
        if case .protocol = scope.kind { return }
        guard let parameter else { return }
        if isOverload { scope.decodeOverloads.append(generics.contains(parameter.type) ? "*" : parameter.type) }
        if isInitializer, parameter.label == "rawValue" { scope.hasRawValueInitializer = true }
        if isInitializer, parameter.label == "from", parameter.type.hasSuffix("Decoder") {
            scope.decoders.append(CustomDecoder(body: tokens[body..<index], argument: parameter.name, place: start))
        }
    }

    private func firstParameter() -> (label: String, name: String, type: String)? {
        var parser = self
        guard parser.consume("("), parser.token.isName else { return nil }
        let label = parser.token.text
        if parser.ahead().isName { parser.advance() }
        let name = parser.token.text
        parser.advance()
        guard parser.consume(":") else { return nil }
        if parser.token.isWord("any") { parser.advance() }
        return (label, name, (try? parser.spelling(depth: 0))?.name ?? "")
    }

    // MARK: - Skipping

    mutating func skipLine() {
        repeat { advance() } while token.kind != .end && !token.startsLine
    }

    /// Skips from the opening bracket at the current token to just after the matching closing one.
    mutating func skipBalanced() throws(SourceFailure) {
        let start = failure("unclosed bracket")
        var open: [Character] = []
        repeat {
            guard token.kind != .end else { throw start }
            if token.kind == .mark, let character = token.text.first {
                switch character {
                case "(": open.append(")")
                case "[": open.append("]")
                case "{": open.append("}")
                case ")", "]", "}":
                    guard open.popLast() == character else { throw failure("mismatched bracket") }
                default: break
                }
            }
            advance()
        } while !open.isEmpty
    }
}
