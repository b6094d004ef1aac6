/// A positional argument.
public struct CommandArgument: Sendable, Hashable {
    /// In capitals, as the help shows it: `APP`.
    public let name: String
    /// One sentence.
    public let help: String
    /// May be left out; only the last ones.
    public var isOptional = false
    /// Takes all that follow; only the last one.
    public var isRepeated = false
    /// Shells complete file names.
    public var isPath = false
    /// The words that shells offer for it; only the first argument has any.
    public var words: [String] = []

    /// Makes an argument.
    public init(
        _ name: String, _ help: String, optional: Bool = false, repeated: Bool = false, path: Bool = false,
        words: [String] = []
    ) {
        self.name = name
        self.help = help
        self.words = words
        isOptional = optional
        isRepeated = repeated
        isPath = path
    }
}

/// A line that can be typed as it stands, and what it does.
public struct CommandExample: Sendable, Hashable {
    /// Begins with the program's name.
    public let line: String
    /// One sentence.
    public let does: String

    /// Makes an example.
    public init(_ line: String, _ does: String) {
        self.line = line
        self.does = does
    }
}

/// A command: a verb, or a noun and a verb.
public struct Command: Sendable, Hashable {
    /// `publish`, or `channel create`.
    public let name: String
    /// One sentence: what it does.
    public let summary: String
    /// Further sentences for its own help.
    public let details: String
    /// In order.
    public let arguments: [CommandArgument]
    /// The command's own options, in the order of the help.
    public let options: [CommandOption]
    /// Two or three, shown first.
    public let examples: [CommandExample]

    /// Makes a command.
    public init(
        _ name: String, _ summary: String, details: String = "", arguments: [CommandArgument] = [],
        options: [CommandOption] = [], examples: [CommandExample]
    ) {
        self.name = name
        self.summary = summary
        self.details = details
        self.arguments = arguments
        self.options = options
        self.examples = examples
    }

    /// The words of the name: one or two.
    var words: [String] { name.split(separator: " ").map(String.init) }
}
