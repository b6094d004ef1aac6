/// A stable identifier, with its explanation, for an error, a lint finding or a health condition.
///
/// Nack texts, command-line errors, log fields and Docs/Reference/Errors.md are all generated from these values, so
/// that a problem has the same name everywhere.
///
/// No two codes in `all` share an `id` or a `slug`, and neither changes its meaning once it is released. Only this
/// module can create a code.
public struct Code: Hashable, Sendable, CustomStringConvertible {
    /// `CRL-` + area letter + three digits, for example `CRL-P104`.
    public let id: String
    /// The code's readable name, for example `unknown-channel`. It is unique across all areas.
    public let slug: String
    /// A short description of the problem, for users.
    public let meaning: String
    /// What the user should do about the problem.
    public let action: String
    /// Whether the same request may succeed later without being changed.
    public let retryable: Bool
    /// The exit status of a command that fails with this code.
    public let exit: ExitStatus

    /// Creates a code. It is internal, so that every code is declared in this module and listed in `areas`.
    init(
        _ id: String, _ slug: String, _ meaning: String, _ action: String, retryable: Bool = false,
        exit: ExitStatus = .data
    ) {
        self.id = id
        self.slug = slug
        self.meaning = meaning
        self.action = action
        self.retryable = retryable
        self.exit = exit
    }

    /// The same code with a remedy for one of its cases, where the usual one would not help.
    package func advising(_ action: String) -> Code {
        Code(id, slug, meaning, action, retryable: retryable, exit: exit)
    }

    /// The ID and the slug, such as `CRL-P104 unknown-channel`.
    public var description: String { "\(id) \(slug)" }

    /// Codes are equal when their identifiers are.
    public static func == (left: Code, right: Code) -> Bool { left.id == right.id }

    /// Hashes the identifier only.
    public func hash(into hasher: inout Hasher) { hasher.combine(id) }
}
