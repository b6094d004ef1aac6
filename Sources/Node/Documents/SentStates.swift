internal import Delivery

/// What APNs took of the names, so that it can be seen beside what waits, and what phones showed some minutes ago.
///
/// States are kept in the order in which they left, as many as there is room for. Only the oldest make room, so that
/// what is told of a name has no gaps in which an older state would pass for the one on the phones.
///
/// Threads: the owner's.
struct SentStates {
    /// A state that has left for APNs.
    struct State {
        let ticket: UInt64
        let sequence: UInt64
        let payload: [UInt8]
        let atMilliseconds: Int64
        var isTaken = false
    }

    private struct Identity: Hashable {
        let ticket: UInt64
        let sequence: UInt64
    }

    /// Most states of one name that are told.
    private static let toldMax = 500
    /// What a state needs besides its payload.
    private static let overhead = 96

    /// Where each state is in the ring.
    private var places: [Identity: Int] = [:]
    /// The reports on a state come together, and only the first one has to find it.
    private var lastTaken: Identity?
    /// A ring, the oldest at `oldest`; places that have made room are nil.
    private var former: [State?] = []
    private var oldest = 0
    private var next = 0
    private var bytes = 0
    private let bytesMax: Int
    private let formerMax: Int

    /// Keeps former states in so many bytes.
    init(bytesMax: Int = 4 << 20, formerMax: Int = 16_384) { (self.bytesMax, self.formerMax) = (bytesMax, formerMax) }

    /// A state leaves.
    mutating func offered(_ item: PushItem, atMilliseconds now: Int64) {
        offered(State(ticket: item.ticket, sequence: item.sequence, payload: item.payload, atMilliseconds: now))
    }

    mutating func offered(_ state: State) {
        let identity = Identity(ticket: state.ticket, sequence: state.sequence)
        guard places[identity] == nil else { return }
        places[identity] = next % formerMax
        lastTaken = nil
        keep(state)
    }

    /// APNs has taken it for one of its destinations at least.
    mutating func taken(ticket: UInt64, sequence: UInt64) {
        let identity = Identity(ticket: ticket, sequence: sequence)
        guard identity != lastTaken, let place = places[identity] else { return }
        lastTaken = identity
        former[place]?.isTaken = true
    }

    private mutating func keep(_ state: State) {
        bytes += state.payload.count + Self.overhead
        while bytes > bytesMax || next - oldest >= formerMax, oldest < next {
            let place = oldest % formerMax
            bytes -= (former[place]?.payload.count ?? 0) + Self.overhead
            if let old = former[place] { places[Identity(ticket: old.ticket, sequence: old.sequence)] = nil }
            former[place] = nil
            oldest += 1
        }
        if former.count < formerMax { former.append(state) } else { former[next % formerMax] = state }
        next += 1
    }

    /// What APNs took last of a name; nil when it is not remembered.
    func last(of ticket: UInt64) -> State? {
        states(of: ticket).last
    }

    /// What APNs took of a name, oldest first, as far back as there was room.
    func states(of ticket: UInt64) -> [State] {
        var found: [State] = []
        for number in (oldest..<next).reversed() {
            guard let state = former[number % formerMax], state.ticket == ticket, state.isTaken else { continue }
            found.append(state)
            if found.count == Self.toldMax { break }
        }
        return found.reversed()
    }
}
