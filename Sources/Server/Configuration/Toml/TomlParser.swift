internal import CToml
internal import Codes

/// Reads TOML 1.0 into a tree with positions, through the C wrapper around toml++.
enum TomlParser {
    /// The root table, or the first syntax error at `file:line:column`.
    static func parse(_ input: [UInt8], file: String, isExtra: Bool = false) -> Result<TomlNode, Fault> {
        do throws(Fault) { try TextDecoder.requireMark(input, code: .configurationSyntax, at: file) } catch {
            return .failure(error)
        }
        let saved = SavedText(input)
        let bytes: [UInt8] = saved.bytes
        // toml++ accepts invalid UTF-8 that it cannot print later, so reject it here.
        if let line = saved.firstInvalidLine {
            return .failure(Fault(.configurationSyntax, "line \(line) is not UTF-8; save the file as UTF-8", at: file))
        }
        if let line = TomlPaths.lineOfTooLong(bytes) {
            let text = "a key has more than \(TomlPaths.partsMax) parts"
            return .failure(Fault(.configurationSyntax, text, at: "\(file):\(line)"))
        }
        var builder = TomlBuilder(isExtra: isExtra)
        var error = crl_toml_error()
        let outcome = bytes.withUnsafeBytes { raw in
            withUnsafeMutablePointer(to: &builder) { builder in
                // An empty file has no buffer address to pass, so it is not parsed and becomes an empty table below.
                raw.baseAddress.map { text in
                    crl_toml_parse(
                        text.assumingMemoryBound(to: CChar.self), raw.count, tomlVisit,
                        UnsafeMutableRawPointer(builder),
                        &error)
                }
            }
        }
        guard outcome != -1 else { return .failure(fault(error, saved, file)) }
        return .success(builder.root ?? TomlNode(value: .table([]), position: SourcePosition(line: 1, column: 1)))
    }

    private static func fault(_ error: crl_toml_error, _ text: SavedText, _ file: String) -> Fault {
        let message = withUnsafeBytes(of: error.message) { raw in
            String(decoding: raw.prefix { $0 != 0 }, as: UTF8.self)
        }
        let place = error.line == 0 ? file : "\(file):\(error.line):\(error.column)"
        let lines: [ArraySlice<UInt8>] = text.bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
        let line = String(decoding: lines.prefix(Int(error.line)).last ?? [], as: UTF8.self)
        // The parser's message quotes the input, so it must not be shown for a line that holds a secret.
        if let kind = line.contains("PRIVATE KEY-") ? .privateKey : SecretKind(in: line) {
            return kind.misplaced(at: place)
        }
        if line.hasPrefix("```") { return Fault(.configurationSyntax, "remove this Markdown code fence", at: place) }
        if let lookalike = text.lookalike(onLine: Int(error.line)), lookalike.column <= error.column {
            return Fault(.configurationSyntax, "\(message.replacingNewlines); \(lookalike)", at: place)
        }
        return Fault(.configurationSyntax, message.replacingNewlines, at: place)
    }
}

extension String {
    /// The text on one line. The parser's messages may quote a line break from the input.
    fileprivate var replacingNewlines: String {
        String(map { $0.isNewline ? " " : $0 })
    }
}

/// Builds the tree from the parser's callbacks, using a stack of open tables and arrays.
private struct TomlBuilder {
    private struct Open {
        var key: String
        var keyPosition: SourcePosition
        var position: SourcePosition
        var isTable: Bool
        var entries: [TomlEntry] = []
        var elements: [TomlNode] = []
    }

    private let isExtra: Bool
    private var stack: [Open] = []
    var root: TomlNode?

    init(isExtra: Bool) { self.isExtra = isExtra }

    mutating func visit(_ event: crl_toml_event) {
        let key = text(event.key, event.key_length)
        let keyPosition = SourcePosition(line: event.key_line, column: event.key_column, isExtra: isExtra)
        let position = SourcePosition(line: event.line, column: event.column, isExtra: isExtra)
        switch Int(event.kind) {
        case CRL_TOML_TABLE_BEGIN, CRL_TOML_ARRAY_BEGIN:
            let isTable = Int(event.kind) == CRL_TOML_TABLE_BEGIN
            stack.append(Open(key: key, keyPosition: keyPosition, position: position, isTable: isTable))
        case CRL_TOML_TABLE_END, CRL_TOML_ARRAY_END: close()
        case CRL_TOML_STRING:
            add(key, keyPosition, .string(text(event.text, event.text_length)), position)
        case CRL_TOML_INTEGER: add(key, keyPosition, .integer(event.integer), position)
        case CRL_TOML_FLOAT: add(key, keyPosition, .number(event.number), position)
        case CRL_TOML_BOOLEAN: add(key, keyPosition, .boolean(event.integer != 0), position)
        default: add(key, keyPosition, .date, position)
        }
    }

    private func text(_ start: UnsafePointer<CChar>?, _ length: Int) -> String {
        String(decoding: UnsafeRawBufferPointer(start: start, count: length), as: UTF8.self)
    }

    private mutating func close() {
        guard let open = stack.popLast() else { return }
        add(open.key, open.keyPosition, open.isTable ? .table(open.entries) : .array(open.elements), open.position)
    }

    private mutating func add(
        _ key: String, _ keyPosition: SourcePosition, _ value: TomlNode.Value, _ position: SourcePosition
    ) {
        let node = TomlNode(value: value, position: position)
        guard let last = stack.indices.last else {
            root = node
            return
        }
        if stack[last].isTable {
            stack[last].entries.append(TomlEntry(key: key, keyPosition: keyPosition, node: node))
        } else {
            stack[last].elements.append(node)
        }
    }
}

private func tomlVisit(_ context: UnsafeMutableRawPointer?, _ event: UnsafePointer<crl_toml_event>?) {
    guard let context, let event else { return }
    context.assumingMemoryBound(to: TomlBuilder.self).pointee.visit(event.pointee)
}
