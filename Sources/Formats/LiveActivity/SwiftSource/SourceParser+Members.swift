/// Parses stored properties and enum cases.
extension SourceParser {
    /// Swift attributes that are known not to change how a type or property is decoded.
    static let harmless: Set<String> = [
        "available", "MainActor", "objc", "usableFromInline", "inlinable", "preconcurrency", "backDeployed",
        "frozen", "objcMembers", "nonobjc", "dynamicMemberLookup", "propertyWrapper", "_spi", "_documentation",
    ]

    /// Parses a `let` or `var` declaration, such as `let a, b: Int`, and adds its stored instance properties to
    /// `scope`.
    mutating func properties(_ prefix: Prefix, _ scope: inout SourceType) throws(SourceFailure) {
        let isConstant = token.text == "let"
        advance()
        var found: [SourceProperty] = []
        repeat {
            let start = place
            guard token.isName else {
                found += try pattern()
                continue
            }
            let name = token.text
            advance()
            if let property = try property(name, isConstant, start, &scope.computed) { found.append(property) }
        } while consume(",")
        guard prefix.modifiers.isDisjoint(with: ["static", "class", "lazy"]) else { return }
        fillTypes(&found)
        if let wrapper = prefix.customAttribute {
            for index in found.indices { found[index].problem = "@\(wrapper) can change how it is decoded" }
        }
        scope.properties += found
    }

    /// Parses a tuple pattern such as `var (a, b) = (1, 2)`, and returns its names as properties that cannot be
    /// checked.
    private mutating func pattern() throws(SourceFailure) -> [SourceProperty] {
        let first = index
        let start = place
        if token.isMark("(") { try skipBalanced() }
        let names = tokens[first..<index].filter(\.isName)
        try skipExpression()
        return names.map {
            SourceProperty(name: $0.text, isDecoded: true, problem: "it is declared in a tuple pattern", place: start)
        }
    }

    /// Parses the type, initial value and accessors that follow a property's name. Returns the stored property, or nil
    /// for a computed one, whose type is recorded in `computed` instead.
    private mutating func property(
        _ name: String, _ isConstant: Bool, _ start: SourcePlace, _ computed: inout [String: TypeSpelling]
    ) throws(SourceFailure) -> SourceProperty? {
        var property = SourceProperty(name: name, type: nil, isDecoded: true, problem: nil, place: start)
        if consume(":") { property.type = try declaredType() }
        if token.isMark("="), !ahead().isMark("=") {
            advance()
            property.hasValue = true
            var value = self
            try skipExpression()
            if property.type == nil, let type = value.inferredType(), value.index == index { property.type = type }
        }
        property.isDecoded = !(isConstant && property.hasValue)
        if token.isMark("{") {
            let isStored = isAccessors || property.hasValue
            try skipBalanced()
            guard isStored else {
                computed[name] = property.type
                return nil
            }
        }
        return property
    }

    /// Infers a type from an initial value that begins with a literal, `Name(…)` or `Name.member`; nil for anything
    /// else. The caller must check that this consumed the whole expression.
    private mutating func inferredType() -> TypeSpelling? {
        let start = place
        _ = consume("-")
        if let name = literalType {
            advance()
            return .named([name], arguments: [], start)
        }
        guard let type = try? spelling(depth: 0) else { return nil }
        guard token.isMark("(") else {
            guard case .named(let path, let arguments, _) = type, path.count > 1 else { return nil }
            return .member(path[path.count - 1], of: .named(Array(path.dropLast()), arguments: arguments, start))
        }
        let hasArguments = !ahead().isMark(")")
        guard (try? skipBalanced()) != nil else { return nil }
        if type.name == "UUID", consume(sequence: [".", "uuidString"]) {
            return .named(["String"], arguments: [], start)
        }
        return consume("!") ? type : .call(type, hasArguments: hasArguments)
    }

    private var literalType: String? {
        switch token.kind {
        case .string, .complexString: return "String"
        case .number:
            let marks = token.text.hasPrefix("0x") ? "pP" : ".eE"
            return token.text.contains { marks.contains($0) } ? "Double" : "Int"
        default: return token.isWord("true") || token.isWord("false") ? "Bool" : nil
        }
    }

    /// Gives properties without a type or value the type of the next one, as Swift does for `a` in `let a, b: Int`.
    private func fillTypes(_ properties: inout [SourceProperty]) {
        var type: TypeSpelling?
        for index in properties.indices.reversed() {
            if properties[index].type == nil, !properties[index].hasValue {
                properties[index].type = type
            } else {
                type = properties[index].type
            }
        }
    }

    /// Parses a `case` declaration, such as `case a, b = "x"` or `case moving(km: Double)`, and adds its cases to
    /// `scope`.
    mutating func cases(_ scope: inout SourceType) throws(SourceFailure) {
        advance()
        repeat {
            let start = place
            guard token.isName else { throw failure("expected a case name") }
            let name = token.text
            advance()
            let values = token.isMark("(") ? try associatedValues() : []
            var rawValue: SourceToken?
            var isNegative = false
            if consume("=") {
                isNegative = consume("-")
                rawValue = token
                try skipExpression()
            }
            scope.cases.append(
                SourceCase(name: name, rawValue: rawValue, isNegative: isNegative, values: values, place: start))
        } while consume(",")
    }

    private mutating func associatedValues() throws(SourceFailure) -> [(label: String?, type: TypeSpelling)] {
        var values: [(label: String?, type: TypeSpelling)] = []
        advance()
        while !token.isMark(")") {
            guard token.kind != .end else { throw failure("unclosed bracket") }
            var label: String?
            if token.isName, ahead().isMark(":") {
                label = token.text == "_" ? nil : token.text
                advance()
                advance()
            } else if token.isName, ahead().isName, ahead(2).isMark(":") {
                label = token.text == "_" ? nil : token.text
                for _ in 0..<3 { advance() }
            }
            values.append((label, try declaredType()))
            if consume("=") { try skipExpression(inBrackets: true) }
            guard consume(",") || token.isMark(")") else {
                throw failure("expected ',' or ')' after an associated value")
            }
        }
        advance()
        return values
    }

    /// Skips an expression. It ends at a comma, a semicolon, a closing bracket, accessors, or a line that does not
    /// continue it.
    mutating func skipExpression(inBrackets: Bool = false) throws(SourceFailure) {
        var previousJoins = true
        while token.kind != .end {
            if token.startsLine, !previousJoins, !joins(token), !inBrackets { return }
            if token.kind == .mark, let character = token.text.first {
                switch character {
                case ",", ";", ")", "]", "}": return
                case "{" where !previousJoins && isAccessors: return
                case "(", "[", "{":
                    try skipBalanced()
                    previousJoins = false
                    continue
                case "<":
                    if skipGenericArguments() {
                        previousJoins = false
                        continue
                    }
                default: break
                }
            }
            previousJoins = joins(token) && !(token.isMark("?") || token.isMark("!"))
            advance()
        }
    }

    /// Whether the brace after a value opens observers, as in `{ didSet { … } }`.
    private var isAccessors: Bool { ahead().isWord("willSet") || ahead().isWord("didSet") }

    /// Whether the token continues an expression, as an operator does.
    private func joins(_ token: SourceToken) -> Bool {
        switch token.kind {
        case .mark: !"@#{}()[];".contains(token.text)
        case .word: ["as", "is", "try", "await"].contains(token.text)
        default: false
        }
    }

    /// Skips generic arguments such as `<String, Int>`, whose comma must not end the expression. Returns false, without
    /// moving, if the `<` does not begin such a list.
    private mutating func skipGenericArguments() -> Bool {
        guard token.touches, ahead().touches else { return false }
        let start = index
        do throws(SourceFailure) {
            advance()
            repeat { _ = try spelling(depth: 0) } while consume(",")
        } catch {
            index = start
            return false
        }
        guard consume(">") else {
            index = start
            return false
        }
        return true
    }
}
