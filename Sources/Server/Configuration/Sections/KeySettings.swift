/// `[keys]`: where certificates are stored.
package struct KeySettings: Sendable, Hashable {
    /// The role of a certificate's holder, which decides what it may do.
    package enum Role: String, Sendable, CaseIterable {
        /// Publishes events.
        case producer
        /// Reads the cluster's status; sees payloads only if `[reader.NAME]` allows it.
        case reader
        /// Is a node of the cluster.
        case node
        /// May do what producers and readers may, and administers the cluster.
        case admin
    }

    /// Directory of the certificates.
    package var directory = "data/keys"
    /// The name of the key pair that all nodes use; empty if each has its own.
    package var sharedNodeKey: String = ""

    /// Creates the default settings.
    package init() {}

    /// The name of the key pair with which a node authenticates.
    package func nodeKeyName(_ node: String) -> String { sharedNodeKey.isEmpty ? node : sharedNodeKey }

    /// The directory of a role's public certificates: `<directory>/<role>`.
    package func directory(of role: Role) -> String { "\(directory)/\(role.rawValue)" }

    /// The path of a public certificate, `<directory>/<role>/<name>.key`. The file names follow pyzmq.
    package func publicFile(_ role: Role, _ name: String) -> String { "\(directory(of: role))/\(name).key" }

    /// The secret certificate of a name: `<directory>/<role>/<name>.key_secret`.
    package func secretFile(_ role: Role, _ name: String) -> String { "\(directory(of: role))/\(name).key_secret" }
}

extension KeySettings: SettingsSection {
    static let fields: [Field<Self>] = [
        .path(
            "directory", \.directory,
            """
            Directory that `carillon keys new` writes to, with the subdirectories producer/, reader/, admin/ and \
            node/. Each public NAME.key grants access; only its owner needs NAME.key_secret. Changes apply without a \
            restart, and removing NAME.key revokes access. `carillon keys rotate` adds NAME.next.key during a \
            rotation. A flat directory works too, with ROLE.FILE in place of ROLE/FILE.
            """),
        .text(
            "shared_node_key", \.sharedNodeKey, .optionalName,
            """
            Name of one node key pair that all nodes use, so that adding a node needs no new key. Its holder can act \
            as any node. Must match on all nodes. Empty gives each node the pair of its own name.
            """),
    ]
}
