/// The `end_after_idle_s` that applies to an event, and who has chosen it.
package struct IdleTime: LineCoded, Hashable, Sendable {
    /// Raw values are stored, so never renumber them.
    package enum Source: UInt8, CaseIterable, Sendable {
        case builtIn = 1
        /// The app's configuration.
        case setting = 2
        /// The event's own field.
        case call = 3

        fileprivate var name: String {
            switch self {
            case .builtIn: "built-in"
            case .setting: "setting"
            case .call: "call"
            }
        }
    }

    package private(set) var seconds: Int32 = 1
    package private(set) var source: Source = .setting

    package init() {}

    /// Nil for a time that turns the automatic end off.
    package init?(seconds: Int32, source: Source) {
        guard seconds > 0 else { return nil }
        self.seconds = seconds
        self.source = source
    }

    mutating func code(row coder: inout Coder) {
        coder.field(&seconds)
        coder.require(seconds > 0)
        coder.choice(&source)
    }

    mutating func code(_ coder: inout LineCoder) {
        coder.integer("seconds", &seconds, 1...Int32.max)
        var name: String = source.name
        coder.text("source", &name, 1...16)
        let named: Source? = Source.allCases.first { $0.name == name }
        coder.require(named != nil, "source", "must be built-in, setting or call")
        source = named ?? source
    }
}
