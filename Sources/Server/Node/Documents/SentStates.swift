internal import CarillonDelivery

/// A history of the states that APNs accepted for each name, to show what phones display now or displayed earlier.
///
/// States are kept in sending order within a size limit. Only the oldest are evicted, so a name's history has no gap in
/// which an older state would be mistaken for the one on the phones.
///
/// Threads: the core's.
struct SentStates {
    /// A state that has left for APNs.
    struct State {
        let ticket: UInt64
        let sequence: UInt64
        let payload: [UInt8]
        let atMilliseconds: Int64
        var isTaken = false
    }

    /// One number for a version of a name. If two of the kept states ever shared it, one would be left out.
    private static func identity(_ ticket: UInt64, _ sequence: UInt64) -> UInt64 {
        ticket &+ sequence &* 0x9e37_79b9_7f4a_7c15
    }

    /// The most states returned for one name.
    private static let toldMax = 500
    /// The bytes counted per state in addition to its payload.
    private static let overhead = 96

    /// Where each state is in the ring.
    private var places = NumberMap<Int32>()
    /// A ring buffer starting at `oldest`; evicted entries are nil.
    private var former: [State?] = []
    private var oldest = 0
    private var next = 0
    private var bytes = 0
    private let bytesMax: Int
    private let formerMax: Int

    /// Keeps at most `formerMax` states in about `bytesMax` bytes.
    init(bytesMax: Int = 4 << 20, formerMax: Int = 16_384) { (self.bytesMax, self.formerMax) = (bytesMax, formerMax) }

    /// Records a state that is handed to its lanes.
    mutating func offered(_ item: PushItem, atMilliseconds now: Int64) {
        offered(State(ticket: item.ticket, sequence: item.sequence, payload: item.payload, atMilliseconds: now))
    }

    mutating func offered(_ state: State) {
        let identity = Self.identity(state.ticket, state.sequence)
        guard places[identity] == nil else { return }
        places.set(Int32(next % formerMax), for: identity)
        keep(state)
    }

    /// Marks a state as accepted by APNs for at least one destination.
    mutating func taken(ticket: UInt64, sequence: UInt64) {
        if let place = places[Self.identity(ticket, sequence)] { former[Int(place)]?.isTaken = true }
    }

    private mutating func keep(_ state: State) {
        bytes += state.payload.count + Self.overhead
        while bytes > bytesMax || next - oldest >= formerMax, oldest < next {
            if let old = former[oldest % formerMax].take() {
                bytes -= old.payload.count + Self.overhead
                places.remove(Self.identity(old.ticket, old.sequence))
            }
            oldest += 1
        }
        if former.count < formerMax { former.append(state) } else { former[next % formerMax] = state }
        next += 1
    }

    /// A name's last accepted state; nil if none is in the history.
    func last(of ticket: UInt64) -> State? {
        states(of: ticket).last
    }

    /// A name's accepted states that are still in the history, oldest first.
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
