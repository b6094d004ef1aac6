import CarillonCluster
import Wire

/// What one node says to another: read, written again as the same bytes, and given to nodes of a cluster of three.
extension Decoder {
    /// The coordinator and another node hear other things in the same message.
    private static let listeners = ["n1", "n2"]

    static let control = Decoder("control") { bytes in
        _ = BootstrapConfiguration.decode(bytes)
        _ = VoterSet.decode(bytes)
        let nodes = listeners.map { ($0, SmallCluster.three.twin(of: $0)) }
        for frame in Parts.counted(bytes, most: 6) {
            guard case .success(let (header, message)) = MeshFrame.decodeControl(frame) else { continue }
            if header.minor == MeshHeader.minor, !isSorted(message), MeshFrame.encode(message, header) != frame {
                return "another control frame when written again"
            }
            for (name, node) in nodes {
                node.handle(.control(message, header))
                node.handle(.control(message, SmallCluster.three.credible(header, to: name)))
            }
        }
        for (_, node) in nodes { node.live([10, 900]) }
        return nil
    }

    /// Voter sets sort what they read.
    private static func isSorted(_ message: ControlMessage) -> Bool {
        if case .consensus(.snapshot) = message { true } else { false }
    }

    static let data = Decoder("data") { bytes in
        let nodes = listeners.map { ($0, SmallCluster.three.twin(of: $0)) }
        for frame in Parts.counted(bytes, most: 6) {
            guard case .success(let (header, messages)) = MeshFrame.decodeData(frame) else { continue }
            var writer = DataFrameWriter(header)
            for message in messages where writer.append(message) != .taken { return "too large to be written again" }
            if header.minor == MeshHeader.minor, writer.bytes != frame {
                return "another data frame when written again"
            }
            for (name, node) in nodes {
                let credible = SmallCluster.three.credible(header, to: name)
                for message in messages { node.handleData(message, header, credible) }
            }
        }
        for (_, node) in nodes { node.live([10, 900]) }
        return nil
    }
}

extension NodeTwin {
    fileprivate func handleData(_ message: DataMessage, _ header: MeshHeader, _ credible: MeshHeader) {
        switch message {
        case .replication(let message):
            handle(.replication(message, header))
            handle(.replication(message, credible))
        case .forward(let forward): ingest(forward: forward, credible)
        case .forwarded(let response): ingest(response: response, credible)
        }
    }
}
