internal import CarillonDelivery

/// A history of the states that APNs accepted for each key, to show what phones display now or displayed earlier.
///
/// Invariants:
/// - States are kept in the order in which they were first offered, and only the oldest are evicted. A key's history
///   therefore has no gap in which an older state would be mistaken for the one on the phones.
/// - `places` has exactly one entry for each kept state, so a state that is offered to many lanes is kept once.
/// - Queries return only states that were accepted for at least one destination.
///
/// Threads: the core's.
struct SentStates {
    /// One state of a key that was offered to the lanes. `isTaken` is set once APNs or FCM has accepted it.
    struct State {
        let keyHandle: UInt64
        let sequence: UInt64
        let payload: [UInt8]
        let atMilliseconds: Int64
        var isTaken = false
    }

    /// Hashes a key's handle and a state's sequence number into a key for `places`. If two states collide, the later
    /// one is not stored.
    private static func identity(_ keyHandle: UInt64, _ sequence: UInt64) -> UInt64 {
        keyHandle &+ sequence &* 0x9e37_79b9_7f4a_7c15
    }

    /// The maximum number of states returned for one key.
    private static let toldMax = 500
    /// The approximate bytes of memory that a state takes in addition to its payload.
    private static let overhead = 96

    /// For each stored state, maps its `identity` hash to its index in the ring buffer `former`.
    private var places = NumberMap<Int32>()
    /// The stored states: a ring buffer from `oldest` to `next`, modulo `formerMax`. Evicted entries are nil.
    private var former: [State?] = []
    private var oldest = 0
    private var next = 0
    private var bytes = 0
    private let bytesMax: Int
    private let formerMax: Int

    /// Keeps at most `formerMax` states in about `bytesMax` bytes.
    init(bytesMax: Int = 4 << 20, formerMax: Int = 16_384) {
        self.bytesMax = bytesMax
        self.formerMax = formerMax
    }

    /// Records a state that is handed to its lanes.
    mutating func offered(_ item: PushItem, atMilliseconds now: Int64) {
        offered(State(keyHandle: item.keyHandle, sequence: item.sequence, payload: item.payload, atMilliseconds: now))
    }

    mutating func offered(_ state: State) {
        let identity = Self.identity(state.keyHandle, state.sequence)
        guard places[identity] == nil else { return }
        places.set(Int32(next % formerMax), for: identity)
        keep(state)
    }

    /// Marks a state as accepted by APNs or FCM for at least one token or channel.
    mutating func taken(keyHandle: UInt64, sequence: UInt64) {
        if let place = places[Self.identity(keyHandle, sequence)] { former[Int(place)]?.isTaken = true }
    }

    private mutating func keep(_ state: State) {
        bytes += state.payload.count + Self.overhead
        while bytes > bytesMax || next - oldest >= formerMax, oldest < next {
            if let old = former[oldest % formerMax].take() {
                bytes -= old.payload.count + Self.overhead
                places.remove(Self.identity(old.keyHandle, old.sequence))
            }
            oldest += 1
        }
        if former.count < formerMax { former.append(state) } else { former[next % formerMax] = state }
        next += 1
    }

    /// The last state that APNs or FCM accepted for the key whose `PushItem.keyHandle` is `keyHandle`; nil if none is
    /// in the history.
    func last(of keyHandle: UInt64) -> State? {
        states(of: keyHandle).last
    }

    /// The states that APNs or FCM accepted for the key whose `PushItem.keyHandle` is `keyHandle`, oldest first: the
    /// latest `toldMax` at most.
    func states(of keyHandle: UInt64) -> [State] {
        var found: [State] = []
        for number in (oldest..<next).reversed() {
            guard let state = former[number % formerMax], state.keyHandle == keyHandle, state.isTaken else { continue }
            found.append(state)
            if found.count == Self.toldMax { break }
        }
        return found.reversed()
    }
}
