import CarillonConfiguration
import Codes
import Loops

/// Finds what an editor or a deploy tool has left on values that may still be accepted, and then keep their meaning.
struct SetupMistakes {
    private static let secrets: [String] = ["TOKEN", "PASSWORD", "SECRET"].flatMap { ["_\($0)", "_\($0)_NEXT"] }
    /// The usual ports of a node's other listeners.
    private static let otherPorts: [Int] = [7701, 7721, 7771, 7781, 7791]

    private let environment: [String: String]
    private let variables: ContainerVariables

    init(_ environment: [String: String]) {
        self.environment = environment
        variables = ContainerVariables(environment)
    }

    /// Enough for `fileWarnings`.
    init(_ variables: ContainerVariables) {
        environment = [:]
        self.variables = variables
    }

    var warnings: [Fault] {
        variables.names(withPrefix: "CARILLON_").compactMap(warning(about:)) + portWarnings + overriddenFiles
            + missingNextSecret
    }

    /// Those about the files that a reload reads.
    var fileWarnings: [Fault] {
        variables.names(withPrefix: "CARILLON_").filter { $0.hasSuffix("_FILE") }.compactMap(warning(about:))
            + overriddenFiles
    }

    /// A mistyped path would let the first roll of a rotation pass, and cut off the first node of the second.
    private var missingNextSecret: [Fault] {
        let name: String = ClusterSecret.nextVariable + "_FILE"
        guard let path = variables[name], !VolumeFile(path).exists else { return [] }
        return [Fault(variable: name, "names no file, so the node has no second secret")]
    }

    /// Overwriting such a file would revoke nothing.
    private var overriddenFiles: [Fault] {
        variables.names(withPrefix: "CARILLON_").compactMap { name in
            let isCredential: Bool =
                name.hasPrefix("CARILLON_PRODUCER_") || Self.secrets.contains(where: name.hasSuffix)
            guard isCredential, variables[name + "_FILE"] != nil else { return nil }
            return Fault(variable: name + "_FILE", "has no effect, because \(name) is set; remove one of them")
        }
    }

    var portWarnings: [Fault] {
        guard let peers = try? ContainerPeers(environment) else { return [] }
        return ([peers.own] + peers.others).filter { Self.otherPorts.contains($0.control.port) }.map {
            Fault(
                variable: ContainerPeers.variable,
                "\($0.name) has port \($0.control.port), but peers connect to the control port, "
                    + "\(ContainerPeers.controlPort); leave the port out unless you have moved that one")
        }
    }

    private func warning(about name: String) -> Fault? {
        let isSecretFile: Bool = Self.secrets.contains { name.hasSuffix($0 + "_FILE") }
        let content: String? = isSecretFile ? try? variables.secret(inFileOf: name) : nil
        let text: String = content ?? variables[name] ?? ""
        if isSecretFile || Self.secrets.contains(where: name.hasSuffix), Quotes.inside(text) != nil {
            return Fault(
                variable: name, "the quotes around the value are part of the secret; remove them unless intended")
        }
        // Keys and TOML have readers that understand these.
        let isDocument: Bool = text.contains("-----") || text.contains("{") || name == "CARILLON_EXTRA_CONFIG"
        guard !isDocument, let stray = StrayText(in: text), [.byteOrderMark, .escapedLineBreak].contains(stray) else {
            return nil
        }
        return Fault(variable: name, stray.rawValue)
    }
}
