internal import CarillonGateway
internal import Messaging

extension ProducerBook {
    /// Tracks connections between nodes, whose buffers `MeshPort` bounds itself. `silentSince` holds the accept times
    /// of the open connections that have sent no message.
    mutating func follow(_ changes: [ProducerPort.Change], silentSince: [Int64], now: Int64) {
        for change in changes {
            switch change {
            case .heard(let connection): heard(connection.number, of: Certificate.name(ofUserID: connection.userID))
            case .ended(let connection): ended(Certificate.name(ofUserID: connection.userID))
            case .claimed, .hidden, .wasHidden: break
            }
        }
        forgetEnded(silentSince: silentSince, now: now)
    }
}
