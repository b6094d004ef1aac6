internal import CLinux
internal import CarillonTerminal
internal import Codes
internal import Loops

/// The variables of this process.
enum ProcessEnvironment {
    static func read() -> [String: String] {
        var variables: [String: String] = [:]
        guard var entry = crl_environment() else { return variables }
        while let text = entry.pointee {
            let parts = String(cString: text).split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            if parts.count == 2 { variables[String(parts[0])] = String(parts[1]) }
            entry += 1
        }
        return variables
    }

    /// Removes the quotes around the variables of options, except around secrets and paths that hold data. Those that
    /// are no paths also lose the carriage return of an env file.
    static func unquoted(_ environment: [String: String]) -> ([String: String], warnings: [Fault]) {
        var variables: [String: String] = environment
        var warnings: [Fault] = []
        var seen: Set<String> = [RequestHeaderList.variable]
        for option in Grammar.carillon.globals + Grammar.carillon.commands.flatMap(\.options) {
            guard let name = option.variable, seen.insert(name).inserted, let text = environment[name] else { continue }
            let hasReturn: Bool = option.kind != .path && text.last == "\r"
            let meant: String = Quotes.removed(from: hasReturn ? String(text.dropLast()) : text)
            if option.kind == .path, meant != text, KeyDirectory.holdsData(text) {
                let detail: String = "the quotes are kept, because \(text) exists; move it, and remove the quotes"
                warnings.append(Fault(.badOptionValue, detail, at: "environment variable \(name)"))
            } else {
                variables[name] = meant
            }
        }
        return (variables, warnings)
    }
}
