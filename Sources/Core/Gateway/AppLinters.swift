package import LiveActivity

/// The linters by which the payloads of each app are judged.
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

    /// The rules of each app, in order. The last one matches every name.
    private let apps: [[Rule]]

    /// `apps`: for each app its rules in order, of which the last one must fit every name.
    package init(_ apps: [[Rule]]) { self.apps = apps }

    /// The linter for events of this app and name.
    package func linter(app: UInt16, name: ArraySlice<UInt8>) -> PayloadLinter {
        let rules = apps[Int(app)]
        if rules.count == 1 { return rules[0].linter }
        return (rules.first { name.starts(with: $0.prefix) } ?? rules[rules.count - 1]).linter
    }
}
