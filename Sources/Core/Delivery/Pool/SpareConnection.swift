import CarillonPrimitives

/// Keeps one connection of a busy pool clear of large audiences, so that other pushes do not queue behind their
/// requests in socket buffers.
struct SpareConnection {
    /// For how long after the last push to a small audience a connection is kept spare.
    private static let keepMilliseconds: Int64 = 60_000
    /// A connection is kept spare only if this many others remain, so large audiences keep four fifths of the streams.
    private static let othersMin: Int = 4

    private var keptUntil: BootTime?

    mutating func noteSmallPush(now: BootTime) { keptUntil = now + Self.keepMilliseconds }

    mutating func expire(now: BootTime) { if keptUntil ?? .distantFuture <= now { keptUntil = nil } }

    /// The index of the spare connection; nil unless `othersMin` other healthy connections have room or requests in
    /// flight.
    func index(in connections: [PooledConnection], _ settings: PoolSettings) -> Int? {
        guard keptUntil != nil, connections.count > Self.othersMin,
            let first = connections.firstIndex(where: \.isServing)
        else { return nil }
        let others: Int = connections[(first + 1)...].count { $0.isServing && $0.inUse + $0.room(settings) > 0 }
        return others >= Self.othersMin ? first : nil
    }
}

extension PooledConnection {
    fileprivate var isServing: Bool { isOpen && isProven && degradation == nil && !isDistrusted }
}
