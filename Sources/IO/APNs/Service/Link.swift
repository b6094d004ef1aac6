internal import CarillonDelivery
internal import CarillonHTTP2
internal import Codes

/// A sending loop's record of one connection: the HTTP/2 connection, its ID in the sender, and its unhandled events.
///
/// Threads: one, the loop that owns it.
final class Link {
    /// The tag of its descriptor, unique on the loop.
    let tag: UInt64
    /// What the sender calls it. Its route is the index of its origin too.
    let id: LinkID
    let address: SocketAddress
    let connection: ClientConnection
    var events: [ClientEvent]
    /// The pool knows that it is open.
    var isOpen = false
    /// Whether we closed it, rather than the peer.
    var isAsked = false
    var waitsForWrite = true
    /// Something may have to be flushed.
    var isDirty = false
    /// Waits in the loop's list of links with events.
    var isPending = false

    init(tag: UInt64, id: LinkID, address: SocketAddress, connection: ClientConnection, events: [ClientEvent]) {
        self.tag = tag
        self.id = id
        self.address = address
        self.connection = connection
        self.events = events
    }
}
