internal import Codes
import Loops

/// Enforces limits that libzmq lacks: it bounds neither the frames of a message nor the number of queued messages, and
/// does not close connections whose certificate was revoked.
extension MeshPort {
    /// The interval at which `keepBounds` checks how much each connection has queued in libzmq.
    private static let boundsMilliseconds: Int64 = 100

    /// Adds the message just received on `plane` (control or data) to its connection's count of bytes read. A
    /// connection's first message also identifies its peer.
    func countForItsConnection(_ plane: MeshPlane) {
        let inlet = self[plane]
        let message = inlet.buffer
        guard !inlet.connections.read(message.connection, bytes: message.wireBytes) else { return }
        // Read the monitor first, because its `accepted` event for this connection precedes the first message.
        readMonitor(plane)
        inlet.connections.noteReceived(message.connection, of: message.userID, as: [], on: message.descriptor)
        noteSource(of: message)
        _ = inlet.connections.read(message.connection, bytes: message.wireBytes)
    }

    /// Cuts the connections that exceed `MeshBounds`, and those whose certificate was revoked.
    func keepBounds(now: Int64) {
        guard now >= boundsAt else { return }
        boundsAt = now + Self.boundsMilliseconds
        _ = senders.refresh()
        var changes: [ProducerPort.Change] = []
        var silentSince: [Int64] = []
        for plane in MeshPlane.allCases {
            let inlet = self[plane]
            readMonitor(plane)
            changes += inlet.connections.takeChanges()
            let loads = inlet.connections.loads(isEmpty: !inlet.socket.isReadable, messages: inlet.taken)
            let bounds = MeshBounds(
                waitingBytesMax: plane == .control ? settings.controlWaitingMax : settings.dataWaitingMax)
            for found in bounds.excess(loads, name: { senders.name(of: $0) }) { cut(found, plane) }
            silentSince += loads.filter { $0.connection == nil }.map(\.acceptedAt)
        }
        if settings.security != nil { settings.whenPolled(changes, silentSince) }
    }

    private func cut(_ found: MeshBounds.Cut, _ plane: MeshPlane) {
        let inlet = self[plane]
        guard let peer = inlet.connections.cut(found.descriptor) else { return }
        inlet.statistics.cut += 1
        SocketDescriptor.cut(found.descriptor, of: peer)
        let fault: Fault =
            switch found.excess {
            case .withdrawn: Fault(.keyWithdrawn)
            case .waitingBytes: Fault(.nodeLimit, "the peer has too much unread data", at: found.excess.rawValue)
            case .connections: Fault(.nodeLimit, "the peer opened too many connections", at: found.excess.rawValue)
            case .hostile: Fault(.nodeLimit, "the peer violated the protocol", at: found.excess.rawValue)
            }
        settings.whenRefused(RefusedConnection(address: peer.host, key: nil, name: found.name, fault: fault))
    }
}
