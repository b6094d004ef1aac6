/// Checks I5 for the channel catalog: once a name has been given a channel ID, it keeps the ID and shares it with no
/// other name. Also records the channels that another system made in the same bundle, which the cluster must not touch
/// (I20).
struct ChannelChecks: Sendable {
    private var channels: [Int: [UInt8]] = [:]
    private var foreign: Set<[UInt8]> = []

    /// Another system has made a channel.
    mutating func madeElsewhere(_ id: [UInt8]) { foreign.insert(id) }

    func isForeign(_ id: [UInt8]?) -> Bool { id.map { foreign.contains($0) } ?? false }

    mutating func made(_ producer: Int, _ id: [UInt8]) -> String? {
        if let before = channels[producer], before != id { return "name \(producer) was given two channels" }
        if channels.contains(where: { $0.key != producer && $0.value == id }) {
            return "two names were given one channel"
        }
        channels[producer] = id
        return nil
    }
}
