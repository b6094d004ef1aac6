/// The path from one node to another, on both planes. `SimulatedNetwork` describes how it behaves.
struct Direction: Sendable {
    private var cutSince: Int64?
    /// The data plane alone is cut.
    private var dataCutSince: Int64?
    /// Data messages larger than this do not get through.
    var bytesMax: Int?
    /// When a message larger than `bytesMax` blocked the current connection.
    private var stuckSince: Int64?
    private var connection = 0
    /// When reconnecting completes. Data messages sent earlier are dropped.
    private var connectsAt: Int64 = 0
    /// When the last data message arrives: the next one does not overtake it.
    private var lastArrival: Int64 = 0
    /// The data messages buffered during a cut, in order.
    private var held: [Parcel] = []
    /// Extra delay on both planes, to simulate a slow peer.
    var extraMilliseconds: Int64 = 0

    private var isDataCut: Bool { cutSince != nil || dataCutSince != nil }
    /// Since when no data gets through.
    private var heldSince: Int64? { [cutSince, dataCutSince, stuckSince].compactMap(\.self).min() }

    var isCut: Bool { isDataCut || bytesMax != nil }

    func isDisconnected(now: Int64) -> Bool {
        let since = min(cutSince ?? .max, dataCutSince ?? .max)
        return now < connectsAt || since <= now - SimulatedNetwork.breaksAfterMilliseconds
    }

    // MARK: Sending

    private func delay(_ weather: NetworkWeather, _ dice: inout Dice) -> Int64 {
        var delay = dice.within(weather.delayMilliseconds) + extraMilliseconds
        if dice.chance(perMille: weather.latePerMille) { delay += dice.below(weather.lateMilliseconds) }
        return delay
    }

    private mutating func nextDataArrival(_ weather: NetworkWeather, _ now: Int64, _ dice: inout Dice) -> Int64 {
        lastArrival = max(lastArrival, now + delay(weather, &dice))
        return lastArrival
    }

    mutating func sendControl(in weather: NetworkWeather, now: Int64, dice: inout Dice, arrivals: inout [Int64]) {
        guard cutSince == nil, !dice.chance(perMille: weather.lostPerMille) else { return }
        arrivals.append(now + delay(weather, &dice))
        if dice.chance(perMille: weather.twicePerMille) { arrivals.append(now + delay(weather, &dice)) }
    }

    mutating func sendData(
        _ parcel: inout Parcel, in weather: NetworkWeather, now: Int64, dice: inout Dice, arrivals: inout [Int64]
    ) {
        guard now >= connectsAt else { return }
        parcel.connection = connection
        if let bytesMax, stuckSince == nil, parcel.frame.count > bytesMax { stuckSince = now }
        if let since = heldSince {
            guard now - since < SimulatedNetwork.breaksAfterMilliseconds else {
                if !isDataCut { reset(now: now, dice: &dice) }
                return
            }
            held.append(parcel)
            return
        }
        arrivals.append(nextDataArrival(weather, now, &dice))
        if dice.chance(perMille: weather.resetPerMille) { reset(now: now, dice: &dice) }
    }

    mutating func arrives(_ parcel: Parcel, dice: inout Dice) -> Bool {
        switch parcel.plane {
        case .control:
            if cutSince == nil { return true }
        case .data:
            guard parcel.connection == connection else {
                if dice.chance(perMille: 500), !isDataCut { return true }
                break
            }
            if !isDataCut { return true }
            held.append(parcel)
        }
        return false
    }

    // MARK: Faults

    mutating func cut(now: Int64) { cutSince = cutSince ?? now }

    mutating func cutData(now: Int64) { dataCutSince = dataCutSince ?? now }

    mutating func mend(in weather: NetworkWeather, now: Int64, dice: inout Dice) -> [(Int64, Parcel)] {
        bytesMax = nil
        guard let since = heldSince else { return [] }
        cutSince = nil
        dataCutSince = nil
        stuckSince = nil
        guard now - since < SimulatedNetwork.breaksAfterMilliseconds else {
            dropHeld()
            reset(now: now, dice: &dice)
            return []
        }
        let released = held
        held = []
        return released.map { (nextDataArrival(weather, now, &dice), $0) }
    }

    mutating func reset(now: Int64, dice: inout Dice) {
        sever()
        connectsAt = now + dice.between(50, 400)
        lastArrival = 0
        guard stuckSince != nil else { return }
        stuckSince = nil
        dropHeld()
    }

    mutating func sever() { connection += 1 }

    mutating func dropHeld() { held = [] }
}
