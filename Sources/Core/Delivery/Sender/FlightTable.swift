import CarillonPrimitives

/// The requests in flight on one sending loop, in the order in which they were sent.
///
/// All requests have the same timeout, so the next to expire is always at the front of a linked list, and nothing has
/// to be sorted or hashed.
///
/// ### Invariants
/// - The list holds exactly the flights that are not cancelled. A cancelled flight keeps its slot, and is included in
///   `count`, until it is removed.
/// - A `FlightID` holds a slot's index and serial. The serial advances whenever the slot is reused, even across a
///   `trim`, so the ID of a removed flight finds nothing.
struct FlightTable {
    /// A request to APNs or FCM that has been sent and has not ended yet.
    struct Flight {
        var send: SendID
        var operation: Operation
        var link: LinkID
        var departure: Departure
        /// When the request was sent.
        var departedAt: BootTime
        /// The size of the request's payload.
        var bytes = 0
        var subject: PushSubject?
        /// Whether the request counts against its route's `BulkWindow`.
        var isBulk: Bool = false
        /// The request timed out and was cancelled, but the connection has not reported the stream's end yet.
        var isCancelled = false
    }

    private struct Slot {
        var flight: Flight?
        /// Distinguishes the flights that use this slot one after the other.
        var serial: UInt32 = 0
        var previous: Int32 = -1
        var next: Int32 = -1
    }

    private static let slotsKept: Int = 1_024

    private var slots: [Slot] = []
    /// The serial at which new slots begin: the highest before the last `trim`, so that no `FlightID` is repeated.
    private var serialBase: UInt32 = 0
    private var free: [Int32] = []
    private var oldest: Int32 = -1
    private var newest: Int32 = -1
    private(set) var count = 0

    /// Adds a flight that departs now; its ID is never used twice.
    mutating func insert(_ flight: consuming Flight) -> FlightID {
        let index: Int32
        if let reused = free.popLast() {
            index = reused
        } else {
            index = Int32(slots.count)
            slots.append(Slot(serial: serialBase))
        }
        slots[Int(index)].serial &+= 1
        slots[Int(index)].flight = flight
        link(index)
        count += 1
        return id(at: Int(index))
    }

    func subject(of id: FlightID) -> PushSubject? { index(of: id).flatMap { slots[$0].flight?.subject } }

    /// Takes out the flight; nil when it has gone already.
    mutating func remove(_ id: FlightID) -> Flight? {
        guard let index = index(of: id), let flight = slots[index].flight.take() else { return nil }
        if !flight.isCancelled { unlink(Int32(index)) }
        free.append(Int32(index))
        count -= 1
        return flight
    }

    /// Frees the table's memory if no request is in flight and it has more than `slotsKept` slots.
    mutating func trim() {
        guard count == 0, slots.count > Self.slotsKept else { return }
        serialBase = slots.reduce(0) { max($0, $1.serial) }
        slots = []
        free = []
    }

    /// Marks the oldest request as cancelled and returns it, if it was sent by `time`. Each is returned once.
    mutating func expire(departedBy time: BootTime) -> (id: FlightID, flight: Flight)? {
        guard oldest >= 0 else { return nil }
        let index = Int(oldest)
        guard let flight = slots[index].flight, flight.departedAt <= time else { return nil }
        unlink(oldest)
        slots[index].flight?.isCancelled = true
        return (id(at: index), flight)
    }

    /// When the oldest request that is not cancelled was sent; nil if there is none.
    var oldestDeparture: BootTime? {
        oldest >= 0 ? slots[Int(oldest)].flight?.departedAt : nil
    }

    private func id(at index: Int) -> FlightID { FlightID(rawValue: UInt64(slots[index].serial) << 32 | UInt64(index)) }

    private func index(of id: FlightID) -> Int? {
        let index = Int(id.rawValue & 0xFFFF_FFFF)
        guard index < slots.count, slots[index].serial == UInt32(id.rawValue >> 32) else { return nil }
        return index
    }

    private mutating func link(_ index: Int32) {
        slots[Int(index)].previous = newest
        slots[Int(index)].next = -1
        if newest >= 0 { slots[Int(newest)].next = index } else { oldest = index }
        newest = index
    }

    private mutating func unlink(_ index: Int32) {
        let previous = slots[Int(index)].previous
        let next = slots[Int(index)].next
        if previous >= 0 { slots[Int(previous)].next = next } else { oldest = next }
        if next >= 0 { slots[Int(next)].previous = previous } else { newest = previous }
    }
}
