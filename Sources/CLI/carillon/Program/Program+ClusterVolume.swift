internal import CarillonConfiguration
internal import Codes

/// Commands that work on the volume of a cluster's node, from a container of their own.
extension Program {
    /// Without the cluster's variables, the volume's file describes a single node whose key does not exist.
    func requireClusterVariables(_ settings: Settings, node name: String) throws(Fault) {
        let record = VolumeFile(InitPlace(configuration: configPath).path(VolumeCredentials.recordFile))
        guard peers == nil, record.exists, !settings.cluster.insecure, let node = settings.node(name),
            !VolumeFile(settings.secretKeyFile(of: node)).exists
        else { return }
        let detail: String =
            "is required, because this volume belongs to a cluster; give this container the node's variables, "
            + "including CARILLON_NAME"
        throw Fault(variable: ContainerPeers.variable, detail)
    }
}
