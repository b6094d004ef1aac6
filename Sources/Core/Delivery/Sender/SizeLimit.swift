/// Detects that only small requests reach the peer, because some network paths silently drop large packets.
public struct SizeLimit: Hashable, Sendable {
    /// The smallest payload that got lost and the largest that arrived, in bytes.
    public struct Finding: Hashable, Sendable {
        /// The size of the smallest payload that was lost.
        public var lost: Int
        /// The size of the largest payload that arrived since the first loss.
        public var arrived: Int
    }

    private var lostCount = 0
    private var lostMin = Int.max
    private var arrivedMax = 0

    /// Makes a tracker with no losses. Create it at the first loss, because earlier successes may have used another
    /// path.
    public init() {}

    /// Notes that a request with a payload of `bytes` got no response, although it was alone on its connection.
    public mutating func lost(_ bytes: Int) {
        lostCount += 1
        lostMin = min(lostMin, bytes)
    }

    /// Returns a copy that notes a response to a request of `bytes`. Returns nil if that is as large as a lost request,
    /// which shows that size is not the cause.
    public func arrived(_ bytes: Int) -> SizeLimit? {
        guard bytes < lostMin else { return nil }
        var result = self
        result.arrivedMax = max(arrivedMax, bytes)
        return result
    }

    /// The sizes that show that large requests get lost; nil until two requests were lost and a smaller one arrived.
    public var finding: Finding? {
        lostCount > 1 && arrivedMax > 0 ? Finding(lost: lostMin, arrived: arrivedMax) : nil
    }
}
