internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import Wire

extension NodeCore {
    /// A node's name for display, labeled as removed if the node is not, or no longer, in the coordinator's state.
    func describe(_ id: NodeID) -> String {
        state.members[id]?.isRemoved ?? true ? NodeLabel.removed(displayName(of: id)) : displayName(of: id)
    }

    /// A node's name, or its ID if the name is unknown.
    func displayName(of id: NodeID) -> String {
        state.members[id]?.member.name ?? member(id)?.member.name ?? "\(id)"
    }
}
