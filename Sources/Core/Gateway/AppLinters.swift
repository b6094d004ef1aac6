package import LiveActivity

/// Chooses the linter for a payload by its app and by the name of its activity or channel.
package struct AppLinters: Sendable {
    /// The linter for names with a given prefix.
    package struct Rule: Sendable {
        let prefix: [UInt8]
        let linter: PayloadLinter

        package init(prefix: [UInt8] = [], linter: PayloadLinter) {
            self.prefix = prefix
            self.linter = linter
        }
    }

    /// The rules by app index. The first rule whose prefix matches a name applies, and the last is the default.
    private let apps: [[Rule]]

    /// Takes the rules of each app in order. Each app needs at least one, and its last is the default for all names.
    package init(_ apps: [[Rule]]) { self.apps = apps }

    /// The linter for events of this app and name.
    package func linter(app: UInt16, name: ArraySlice<UInt8>) -> PayloadLinter {
        let rules = apps[Int(app)]
        if rules.count == 1 { return rules[0].linter }
        return (rules.first { name.starts(with: $0.prefix) } ?? rules[rules.count - 1]).linter
    }
}
