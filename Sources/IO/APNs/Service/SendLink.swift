internal import CarillonDelivery
internal import CarillonHTTP2
internal import Codes

/// A sending loop's record of one connection: the HTTP/2 connection, its ID in the sender, and its unhandled events.
///
/// Threads: one, the loop that owns it.
final class SendLink {
    /// The tag by which the poller reports this connection's socket, unique within the loop.
    let tag: UInt64
    /// The connection's ID in the `Sender`. `id.route` is also its index in `SendWorker.origins`.
    let id: LinkID
    let address: SocketAddress
    let connection: ClientConnection
    var events: [ClientEvent]
    /// Whether the pool has been told that the connection is established.
    var isOpen = false
    /// Whether we closed it, rather than the peer.
    var isAsked = false
    var waitsForWrite = true
    /// Whether the link is in `SendWorker.dirty`, because it may have bytes to flush.
    var isDirty = false
    /// Whether the link is in `SendWorker.pending`, because it has unhandled events.
    var isPending = false

    init(tag: UInt64, id: LinkID, address: SocketAddress, connection: ClientConnection, events: [ClientEvent]) {
        self.tag = tag
        self.id = id
        self.address = address
        self.connection = connection
        self.events = events
    }
}
