/// A token of Swift source. Comments and `#if` lines produce none.
struct SourceToken: Hashable {
    enum Kind: Hashable {
        /// A word that may be a keyword.
        case word
        /// A word in backticks, which is never a keyword.
        case quoted
        case number
        /// A string literal without escapes; the text is its contents.
        case string
        /// A string literal with escapes or interpolation, whose contents are not read.
        case complexString
        case regex
        /// One character of punctuation.
        case mark
        case end
    }

    let kind: Kind
    let text: String
    /// Byte offset in the file.
    let offset: Int
    /// Whether this is the first token on its line.
    let startsLine: Bool
    /// Whether it follows the previous token without whitespace.
    let touches: Bool
    /// A number for the innermost `#if` branch around the token that only some builds compile; 0 if there is none.
    var branch: Int = 0

    func isMark(_ character: Character) -> Bool { kind == .mark && text.first == character }

    func isWord(_ word: String) -> Bool { kind == .word && text == word }

    /// Whether the token can be an identifier: a word, with or without backticks.
    var isName: Bool { kind == .word || kind == .quoted }
}

/// Something that the reader of Swift source does not understand.
struct SourceFailure: Error, Hashable {
    let file: Int
    let offset: Int
    let problem: String
}
