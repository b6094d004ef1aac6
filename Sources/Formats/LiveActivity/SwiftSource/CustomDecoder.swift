/// What a hand-written `init(from:)` certainly requires.
///
/// Only statements that always run and always throw on a mismatch count: `x = try container.decode(T.self, forKey: .k)`
/// and its `decodeIfPresent` form, outside any block and before any `return`.
struct CustomDecoder {
    let place: SourcePlace
    /// The name of the keys enum in `container(keyedBy:)`. Nil unless that call is the only use of the decoder.
    private(set) var keysName: String?
    /// The type that the initializer decodes for each coding key, by the key's case name.
    private(set) var reads: [String: TypeSpelling] = [:]

    /// Analyzes the tokens of an `init(from:)`. `body` includes its braces, and `argument` names the decoder parameter.
    init(body: ArraySlice<SourceToken>, argument: String, place: SourcePlace) {
        self.place = place
        guard body.count(where: { $0.isWord(argument) }) == 1, body.allSatisfy({ $0.branch == place.branch }),
            !body.contains(where: { $0.isWord("typealias") || $0.isWord("struct") || $0.isWord("enum") })
        else { return }
        let end = SourceToken(kind: .end, text: "", offset: place.offset, startsLine: true, touches: false)
        var parser = SourceParser(
            tokens: Array(body.dropFirst().prefix { !$0.isWord("return") }) + [end], file: place.file)
        var container = ""
        var isCondition = false
        while parser.token.kind != .end {
            let token = parser.token
            if "{([".contains(where: token.isMark) {
                guard (try? parser.skipBalanced()) != nil else { return }
                if token.isMark("{") { isCondition = false }
                continue
            }
            if token.isWord("if") || token.isWord("guard") || token.isWord("while") { isCondition = true }
            parser.advance()
            if isCondition { continue }
            if parser.consume(sequence: ["=", "try", argument, ".", "container"]) {
                var call = parser
                guard call.consume(sequence: ["(", "keyedBy", ":"]), call.ahead(2).isWord("self") else { return }
                container = token.text
                keysName = call.token.text
            } else if keysName != nil, parser.consume(sequence: ["=", "try", container, "."]) {
                noteRead(parser)
            }
        }
    }

    private mutating func noteRead(_ start: SourceParser) {
        var parser = start
        let isOptional = parser.consume(sequence: ["decodeIfPresent", "("])
        guard isOptional || parser.consume(sequence: ["decode", "("]), var type = try? parser.spelling(depth: 0) else {
            return
        }
        if case .named(let path, let arguments, let place) = type, path.count > 1, path.last == "self" {
            type = .named(Array(path.dropLast()), arguments: arguments, place)
        } else if !parser.consume(sequence: [".", "self"]) {
            return
        }
        guard parser.consume(sequence: [",", "forKey", ":", "."]), parser.ahead().isMark(")") else { return }
        reads[parser.token.text] = isOptional ? .optional(type) : type
    }
}
