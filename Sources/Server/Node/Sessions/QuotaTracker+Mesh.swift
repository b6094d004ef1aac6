internal import CarillonGateway
import CarillonPrimitives
internal import Messaging

extension QuotaTracker {
    /// Updates the counts of other nodes' connections from `changes`. `silentSince` holds the accept times of the open
    /// connections that have sent no message. Buffers are not tracked here, because `MeshPort` bounds them.
    mutating func follow(_ changes: [ProducerPort.Change], silentSince: [Int64], now: Int64) {
        for change in changes {
            switch change {
            case .heard(let connection):
                noteReceived(connection.number, of: Certificate.name(ofUserID: connection.userID))
            case .ended(let connection): ended(Certificate.name(ofUserID: connection.userID))
            case .claimed, .hidden, .wasHidden: break
            }
        }
        forgetEnded(silentSince: silentSince.map(BootTime.init(milliseconds:)), now: BootTime(milliseconds: now))
    }
}
