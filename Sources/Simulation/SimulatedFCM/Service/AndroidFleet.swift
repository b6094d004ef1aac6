internal import CarillonPrimitives
internal import CarillonRandomness
internal import Codes

/// Why a command about Android phones failed.
package enum FleetError: Error {
    case unknownToken, uninstalled, notInShade, full
}

/// The Android phones, their tokens and the deliveries on the way to them. A phone is found by any token it has had.
struct AndroidFleet {
    private static let phonesMax: Int = 200_000
    /// Larger batches are for load tests, where a log of messages for each phone would exhaust the memory.
    private static let batchWithMessagesMax: Int = 100

    private(set) var installations: [Installation] = []
    private var indices: [String: Int] = [:]
    private var underWay = TimeLine<Int64, (index: Int, message: FCMDataMessage)>()
    private var random: SplitMix64

    init(seed: UInt64) { random = SplitMix64(seed: seed) }

    var nextArrival: Int64? { underWay.first?.time }

    func index(of token: String) -> Int? { indices[token] }

    mutating func add(_ count: Int, fid: Bool, online: Bool, otherProject: Bool) throws(FleetError) -> [String] {
        guard count <= Self.phonesMax - installations.count else { throw .full }
        return (0..<count).map { _ in
            let token: String = makeToken(fid: fid)
            indices[token] = installations.count
            installations.append(
                Installation(
                    token: token, isOnline: online, isOfOtherProject: otherProject,
                    keepsMessages: count <= Self.batchWithMessagesMax))
            return token
        }
    }

    mutating func change<Result>(_ token: String, _ body: (inout Installation) -> Result) throws(FleetError) -> Result {
        guard let index: Int = indices[token] else { throw .unknownToken }
        return body(&installations[index])
    }

    mutating func rotate(_ token: String) throws(FleetError) -> String {
        guard let index: Int = indices[token] else { throw .unknownToken }
        guard installations[index].token != nil else { throw .uninstalled }
        guard indices.count < 2 * Self.phonesMax else { throw .full }
        let replacement: String = makeToken(fid: !token.contains(":"))
        indices[replacement] = index
        installations[index].replaceToken(with: replacement)
        return replacement
    }

    /// Delivers a message after a random delay of up to `jitter` milliseconds.
    mutating func send(
        _ message: FCMDataMessage, to index: Int, jitter: Int, at now: Int64, counters: inout FCMCounters
    ) {
        guard jitter > 0 else { return installations[index].receive(message, at: now, counters: &counters) }
        underWay.append(.init(item: (index, message), time: now + random.below(Int64(jitter) + 1)))
    }

    mutating func advance(to now: Int64, counters: inout FCMCounters) {
        while let due: Int64 = nextArrival, let (index, message) = underWay.takeDue(now) {
            installations[index].receive(message, at: due, counters: &counters)
        }
    }

    /// An installation ID has 22 characters. A token is such an ID, a colon and 140 more.
    private mutating func makeToken(fid: Bool) -> String {
        fid ? random.text(22) : random.text(22) + ":APA91b" + random.text(134)
    }
}

extension SplitMix64 {
    /// Random characters of the URL-safe Base64 alphabet. The first is a letter, so that no token looks like a flag.
    mutating func text(_ count: Int) -> String {
        let bytes: [UInt8] = (0..<count).map { _ in UInt8(truncatingIfNeeded: next()) }
        return "c" + Base64.encodeURLSafe(bytes).prefix(count - 1)
    }
}
