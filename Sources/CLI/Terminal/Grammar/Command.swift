/// A positional argument.
package struct CommandArgument: Sendable, Hashable {
    /// In capitals, as the help shows it: `APP`.
    package let name: String
    /// One sentence.
    package let help: String
    /// May be left out; only the last ones.
    package var isOptional = false
    /// Takes all that follow; only the last one.
    package var isRepeated = false
    /// Shells complete file names.
    package var isPath = false
    /// The words that shells offer for it; only the first argument has any.
    package var words: [String] = []

    /// Makes an argument.
    package init(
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
package struct CommandExample: Sendable, Hashable {
    /// Begins with the program's name.
    package let line: String
    /// One sentence.
    package let does: String

    /// Makes an example.
    package init(_ line: String, _ does: String) {
        self.line = line
        self.does = does
    }
}

/// A command: a verb, or a noun and a verb.
package struct Command: Sendable, Hashable {
    /// `publish`, or `channel create`.
    package let name: String
    /// One sentence: what it does.
    package let summary: String
    /// Further sentences for its own help.
    package let details: String
    /// In order.
    package let arguments: [CommandArgument]
    /// The command's own options, in the order of the help.
    package let options: [CommandOption]
    /// Two or three, shown first.
    package let examples: [CommandExample]

    /// Makes a command.
    package init(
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
