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
    /// Whether it is the first of its line.
    let startsLine: Bool
    /// Whether it follows the previous token without whitespace.
    let touches: Bool
    /// The innermost `#if` branch around it that depends on the build; 0 if there is none.
    var branch: Int = 0

    func isMark(_ character: Character) -> Bool { kind == .mark && text.first == character }

    func isWord(_ word: String) -> Bool { kind == .word && text == word }

    /// A name: of a type, a property, a case.
    var isName: Bool { kind == .word || kind == .quoted }
}

/// Something that the reader of Swift source does not understand.
struct SourceFailure: Error, Hashable {
    let file: Int
    let offset: Int
    let problem: String
}
