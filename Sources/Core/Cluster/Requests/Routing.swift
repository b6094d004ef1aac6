package import Codes
package import Wire

/// Says which node serves a request.
package enum Routing: Hashable, Sendable {
    /// This node.
    case here
    /// Another node serves it, so the request is forwarded over the mesh.
    case node(Member)
    /// No node can serve it at the moment, for this reason. The caller should retry.
    case nowhere(Fault)
}
