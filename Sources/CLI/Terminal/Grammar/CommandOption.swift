/// An option of a command: `--name VALUE`, `--name=VALUE`, or a flag.
package struct CommandOption: Sendable, Hashable {
    /// What the option takes.
    package enum Kind: Sendable, Hashable {
        /// Nothing: it is there or not.
        case flag
        /// Any text.
        case text
        /// A whole number in a range.
        case integer(ClosedRange<Int>)
        /// One of a few words.
        case word([String])
        /// A file or directory; `-` is standard input or output where the help says so.
        case path
        /// A time with its unit: `250ms`, `5s`, `2m`, `1h`; read with `Invocation.milliseconds`.
        case duration
    }

    /// Without dashes.
    package let name: String
    /// What it takes.
    package let kind: Kind
    /// What the help calls its value, in capitals.
    package let placeholder: String
    /// One sentence.
    package let help: String
    /// A letter for `-x`.
    package var short: Character?
    /// The environment variable that stands in when the option is not given.
    package var variable: String?
    /// What holds when neither is given.
    package var fallback: String?
    /// Whether it may be given several times.
    package var isRepeatable = false
    /// Whether it must be given, here or by its variable.
    package var isRequired = false

    /// A flag.
    package static func flag(_ name: String, _ help: String) -> CommandOption {
        CommandOption(name: name, kind: .flag, placeholder: "", help: help)
    }

    /// Any text.
    package static func text(_ name: String, _ placeholder: String, _ help: String) -> CommandOption {
        CommandOption(name: name, kind: .text, placeholder: placeholder, help: help)
    }

    /// A whole number in a range.
    package static func integer(_ name: String, _ range: ClosedRange<Int>, _ help: String) -> CommandOption {
        CommandOption(name: name, kind: .integer(range), placeholder: "NUMBER", help: help)
    }

    /// One of a few words.
    package static func word(_ name: String, _ words: [String], _ help: String) -> CommandOption {
        CommandOption(name: name, kind: .word(words), placeholder: words.joined(separator: "|"), help: help)
    }

    /// A file or directory.
    package static func path(_ name: String, _ placeholder: String, _ help: String) -> CommandOption {
        CommandOption(name: name, kind: .path, placeholder: placeholder, help: help)
    }

    /// A time with its unit.
    package static func duration(_ name: String, _ help: String) -> CommandOption {
        CommandOption(name: name, kind: .duration, placeholder: "TIME", help: help)
    }

    /// The same with a letter.
    package func short(_ letter: Character) -> CommandOption { changed { $0.short = letter } }
    /// The same with a variable that stands in.
    package func variable(_ name: String) -> CommandOption { changed { $0.variable = name } }
    /// The same with a default.
    package func fallback(_ value: String) -> CommandOption { changed { $0.fallback = value } }
    /// The same, as often as wanted.
    package func repeatable() -> CommandOption { changed { $0.isRepeatable = true } }
    /// The same, never left out.
    package func required() -> CommandOption { changed { $0.isRequired = true } }

    private func changed(_ change: (inout CommandOption) -> Void) -> CommandOption {
        var option = self
        change(&option)
        return option
    }
}
