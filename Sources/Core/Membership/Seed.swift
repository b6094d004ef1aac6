/// A configured address at which a node of the cluster may be found.
package struct Seed: Hashable, Sendable {
    /// The node's configured name, which its certificate must carry. Empty if any node may respond.
    package var name: String
    /// Where its control plane listens, `tcp://HOST:PORT`.
    package var control: String

    /// Whether the address is that of one particular node.
    package var isNamed: Bool { !name.isEmpty }

    package init(name: String, control: String) {
        self.name = name
        self.control = control
    }
}
