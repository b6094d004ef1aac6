import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import Wire

/// Goes through this node's update tokens of some shards, a bounded number at a time. It begins with all shards.
struct TokenSweep {
    /// With a message of questions in each step, that is up to 20,000 tokens a second.
    private static let pauseMilliseconds: Int64 = 50
    private static let positionsPerStep: Int = 8_192

    /// The shards of the pass in progress; nil for all.
    private var shards: Set<UInt16>?
    /// The shards of the next pass.
    private var queued: Set<UInt16> = []
    /// How many positions of the table the pass has left. It runs from the end, so that removals make it miss nothing.
    private var positionsLeft: Int = .max
    private var nextStepAt: BootTime = .distantPast

    var deadline: BootTime { positionsLeft > 0 || !queued.isEmpty ? nextStepAt : .distantFuture }

    mutating func add(_ loaded: Set<UInt16>) { queued.formUnion(loaded) }

    /// The next tokens, if a step is due.
    mutating func step(through table: TokenTable, now: BootTime) -> [TokenEntry] {
        guard deadline <= now else { return [] }
        nextStepAt = now + Self.pauseMilliseconds
        if positionsLeft == 0 {
            shards = queued
            queued = []
            positionsLeft = .max
        }
        positionsLeft = min(positionsLeft, table.positionCount)
        let end: Int = max(0, positionsLeft - Self.positionsPerStep)
        var found: [TokenEntry] = []
        while positionsLeft > end, found.count < RivalMessage.questionsMax {
            positionsLeft -= 1
            let token: TokenEntry = table.token(at: positionsLeft)
            let isWanted: Bool = !token.keyState.hasLeft && shards?.contains(token.keyState.shard) ?? true
            if isWanted, token.destination.provider == .apns { found.append(token) }
        }
        return found
    }
}
