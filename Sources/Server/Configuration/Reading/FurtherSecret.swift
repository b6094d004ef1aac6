internal import Codes

/// A credential that a variable, or its `_FILE`, may give for a section of the extra configuration.
package struct FurtherSecret: Sendable, Hashable {
    package enum Kind: Sendable, CaseIterable {
        case producerToken, producerKey, readerToken, adminToken, phoneSecret

        fileprivate var setting: (section: String, key: String) {
            switch self {
            case .producerToken: ("producer", "token")
            case .producerKey: ("producer", "key")
            case .readerToken: ("reader", "token")
            case .adminToken: ("admin", "token")
            case .phoneSecret: ("app", "phone_secret")
            }
        }
    }

    package let kind: Kind
    /// The name of its section.
    package let owner: String

    package var variable: String { Variables.name(of: key) }
    /// Where a container stores it, below the directory of the configuration.
    package var file: String { "data/further/\(key)" }
    /// A phone secret's entry in `phone_keys`.
    package var phoneKey: String { "HS256=\(file)" }
    /// The variables that can give it.
    var variables: [String] { [variable, variable + "_FILE"] }
    /// Those that give its second value during a rotation.
    var nextVariables: [String] { [variable + "_NEXT", variable + "_NEXT_FILE"] }

    private var key: String { "\(kind.setting.section).\(owner).\(kind.setting.key)" }

    /// Sections of the main file have none, so a variable that an earlier release ignored grants no access.
    static func all(of extra: ExtraConfiguration) -> [FurtherSecret] {
        Kind.allCases.flatMap { kind in
            extra.names(of: kind.setting.section).map { FurtherSecret(kind: kind, owner: $0) }
        }
    }
}

extension Settings {
    /// Records the secrets that variables give, and adds those for phones to their apps' keys.
    mutating func add(given secrets: [FurtherSecret]) {
        furtherSecrets = secrets
        for secret in secrets where secret.kind == .phoneSecret {
            if let index = appIndex(secret.owner) { apps[index].phoneKeys.append(secret.phoneKey) }
        }
    }
}
