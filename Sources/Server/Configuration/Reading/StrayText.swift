package import Codes

/// What an editor or an env file has left on a value, and a refusal would not make visible.
package enum StrayText: String, Sendable {
    case comment = "the value includes a comment; put that on a line of its own"
    case leadingSpace = "the value begins with a space; remove it"
    case trailingSpace = "the value ends with a space; remove it"
    case quote = "the value has a stray quote; remove it"
    case quotes = "the value is in quotes; remove them"
    case byteOrderMark = "the value begins with a byte order mark; save its file as plain UTF-8"
    case escapedLineBreak = #"the value ends with an escaped line break, \n or \r; remove it"#
    case carriageReturn = "the value ends with a carriage return; save its file with LF instead of CRLF"

    /// An argument keeps its quotes and line breaks, which a variable loses.
    package init?(inArgument value: String) {
        if value.utf8.last == UInt8(ascii: "\r") {
            self = .carriageReturn
        } else if Quotes.inside(value) != nil {
            self = .quotes
        } else {
            self.init(in: value)
        }
    }

    package init?(in value: String) {
        let text: String = value.filter { !$0.isNewline }
        func isUnmatched(_ quote: Character) -> Bool {
            (text.first == quote || text.last == quote) && !text.count { $0 == quote }.isMultiple(of: 2)
        }
        if text.unicodeScalars.first == "\u{FEFF}" {
            self = .byteOrderMark
        } else if text.hasSuffix(#"\n"#) || text.hasSuffix(#"\r"#) {
            self = .escapedLineBreak
        } else if text.hasPrefix("# ") || zip(text, text.dropFirst()).contains(where: { $0.isWhitespace && $1 == "#" })
        {
            self = .comment
        } else if text.first?.isWhitespace == true {
            self = .leadingSpace
        } else if text.last?.isWhitespace == true {
            self = .trailingSpace
        } else if "\"'".contains(where: isUnmatched) {
            self = .quote
        } else {
            return nil
        }
    }

    /// Looks at a string, or those of a list. The file's syntax has removed one pair of quotes, so any more are stray.
    init?(in node: TomlNode) {
        let found: StrayText? =
            switch node.value {
            case .string(let text): StrayText(in: text) ?? (Quotes.inside(text) == nil ? nil : .quote)
            case .array(let nodes): nodes.compactMap { StrayText(in: $0) }.first
            default: nil
            }
        guard let found else { return nil }
        self = found
    }
}

extension Fault {
    package func naming(_ stray: StrayText?) -> Fault {
        guard let stray, !detail.contains(stray.rawValue) else { return self }
        return Fault(code, "\(detail.isEmpty ? code.meaning : detail); \(stray.rawValue)", at: place)
    }

    /// Adds what is stray in the variable that this fault names, or whose value it quotes.
    package func namingStrayText(in environment: [String: String]) -> Fault {
        let strays: [StrayText] = environment.sorted(by: <).compactMap { name, given in
            let value: String = Quotes.removed(from: given)
            let isQuoted: Bool =
                name.hasPrefix(Variables.prefix) && value.contains(where: \.isLetter)
                && (place.hasSuffix(value) || detail.contains(value + "'") || detail.contains(value + "]"))
            return isQuoted || place == "environment variable \(name)" ? StrayText(in: value) : nil
        }
        return naming(strays.first)
    }
}
