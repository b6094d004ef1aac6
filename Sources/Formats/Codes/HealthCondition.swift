/// A problem that `carillon status` reports. Its code is one of `Code.troubles`.
package struct HealthCondition: Hashable, Sendable {
    /// The kind of problem, and what to do about it.
    package let code: Code
    /// The affected node, app or key. Conditions with the same code and the same `about` count as one.
    package let about: String
    /// What is wrong, with names and numbers, as a sentence without its final period.
    package let text: String
    /// The step that applies to this very case, with real names; nil if only the code's general advice is known.
    package var remedy: String?

    /// What to do about it.
    package var advice: String { remedy ?? code.action }

    /// Creates a condition.
    package init(_ code: Code, about: String, _ text: String) {
        self.code = code
        self.about = about
        self.text = text
    }
}
