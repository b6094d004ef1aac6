internal import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import Loops

/// The `AddressBook` of each host, shared by all loops.
///
/// Threads: any.
final class AddressMemory: Sendable {
    private let books = Lock<[APNsEndpoint: AddressBook<SocketAddress>]>([:])

    /// Sorts the addresses from a DNS lookup, best first.
    func order(_ found: [SocketAddress], of endpoint: APNsEndpoint, _ now: Moment) -> [SocketAddress] {
        let book = books.withLock { $0[endpoint] } ?? AddressBook()
        return book.order(found, now: now) { $0.family }
    }

    /// Updates a host's book under the lock.
    func update(_ endpoint: APNsEndpoint, _ change: (inout AddressBook<SocketAddress>) -> Void) {
        books.withLock { change(&$0[endpoint, default: AddressBook()]) }
    }
}
