internal import CarillonTerminal
internal import Codes

extension Invocation {
    /// Whether the command line has `-o json`. CARILLON_OUTPUT must not change a file that a script redirects.
    var asksForJSON: Bool { origin("output") == .commandLine && text("output") == "json" }

    /// Refuses options that would have no effect: who gives one expects something else than what would be done.
    func refuse(_ options: [String], because reason: String) throws(Fault) {
        guard let given = options.first(where: { origin($0) == .commandLine }) else { return }
        throw Fault(.noSuchOption, reason, at: "--\(given)")
    }
}
