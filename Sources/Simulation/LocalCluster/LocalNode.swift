internal import Loops

extension LocalCluster {
    /// One node of a local cluster: its addresses, its files, and its process while it runs.
    package struct Node {
        /// What the configuration calls it.
        package let name: String
        /// Where producers connect.
        package let producers: String
        /// Where the control plane of other nodes connects.
        package let control: String
        /// Where the data plane of other nodes connects.
        package let data: String
        /// Where callers connect over HTTP, on loopback only.
        package let http: String
        /// The address of its health probes, on loopback only.
        package let probes: String
        /// The directory of its database. A node that loses it gets a new identity.
        package let dataDirectory: String
        /// Path of its log.
        package let log: String
        var place: Place
        var process: ChildProcess?

        /// The process ID; nil before the node is started and after it is reaped.
        package var processID: Int32? { process?.processID }

        init(_ number: Int, _ place: Place, ports: ArraySlice<UInt16>, directory: String) {
            let ports = Array(ports)
            name = "n\(number)"
            producers = "tcp://\(place.host):\(ports[0])"
            control = "tcp://\(place.host):\(ports[1])"
            data = "tcp://\(place.host):\(ports[2])"
            http = "tcp://127.0.0.1:\(ports[3])"
            probes = "tcp://127.0.0.1:\(ports[4])"
            dataDirectory = "\(directory)/data/n\(number)"
            // The first node's log has the same name as in a single-node cluster.
            log = number == 1 ? directory + "/node.log" : "\(directory)/node-n\(number).log"
            self.place = place
        }

        /// The environment variables that give this node's addresses to all processes.
        var variables: [String: String] {
            let prefix = "CARILLON_NODE_\(name.uppercased())_"
            return [
                prefix + "PRODUCERS": producers, prefix + "CONTROL": control, prefix + "DATA": data,
                prefix + "HTTP": http, prefix + "PROBES": probes,
            ]
        }
    }
}
