import CarillonActivityTypes
package import CarillonDelivery
package import CarillonPrimitives

/// The subscribers of a key: its channels, and the update tokens of each instance.
///
/// Invariants:
/// - An instance has at most one group, and no group is empty.
/// - A token's `position` is its index in its group.
/// - A group's `fcmCount` and `behindCount` match its tokens, so `isBehind` must change only through `setBehind`.
package struct Subscribers {
    /// The update tokens of one instance.
    private struct Group {
        var instance: UInt32
        /// How many of the tokens are FCM's.
        var fcmCount: Int32 = 0
        var tokens: [Subscriber] = []
        /// How many of the tokens have `Subscriber.isBehind` set, because they lack the state.
        var behindCount = 0
        /// Whether `evictInstances` has chosen this instance, so that its tokens are being removed.
        var isLeaving = false
    }

    /// For how many of a key's instances tokens are kept. The running instance may exceed it while the tokens of the
    /// oldest are being removed. The tokens that wait for a run have a group besides.
    private static let groupsMax = 8

    /// The subscribers that are channels. For a channel key: its APNs channel and then former ones that devices may
    /// still follow, or none while the channel is not live. For an activity: the channels that were created for its
    /// instances.
    package var channels: [Subscriber] = []
    private var groups: [Group] = []

    /// The channels and tokens that get the records of an instance.
    func of(_ instance: UInt32) -> [Subscriber] {
        guard let first = channels.first else { return tokens(of: instance) }
        return first.instance == nil ? channels : channels.filter { $0.instance == instance } + tokens(of: instance)
    }

    package func last(of instance: UInt32) -> Subscriber? { tokens(of: instance).last ?? channels.last }

    package func count(of instance: UInt32) -> Int {
        channels.count { $0.instance ?? instance == instance } + tokenCount(of: instance)
    }

    package func count(of instance: UInt32, at provider: PushProvider) -> Int {
        let fcmCount: Int = group(of: instance).map { Int(groups[$0].fcmCount) } ?? 0
        return provider == .fcm ? fcmCount : count(of: instance) - fcmCount
    }

    package func tokens(of instance: UInt32) -> [Subscriber] { group(of: instance).map { groups[$0].tokens } ?? [] }

    package var all: [Subscriber] {
        groups.count == 1 && channels.isEmpty ? groups[0].tokens : channels + groups.flatMap(\.tokens)
    }

    package func channel(_ destination: Destination) -> Subscriber? { channels.first { $0.destination == destination } }

    // MARK: Tokens

    private func group(of instance: UInt32) -> Int? { groups.indices.first { groups[$0].instance == instance } }

    /// How many tokens all instances have together.
    package var tokenCount: Int { groups.reduce(0) { $0 + $1.tokens.count } }

    package func tokenCount(of instance: UInt32) -> Int { group(of: instance).map { groups[$0].tokens.count } ?? 0 }

    /// The tokens that wait for the run that they name.
    package var awaitingRuns: [Subscriber] { tokens(of: TokenPlacement.noInstance) }

    /// One list of tokens for each instance that has any. An index is not an instance number.
    package var tokensByInstance: [[Subscriber]] { groups.map(\.tokens) }

    /// An arbitrary token, for a caller that removes all of them one by one.
    package var lastToken: Subscriber? { groups.last?.tokens.last }

    /// The token of `destination` if it follows `former`, or is the last one; otherwise nil.
    package func token(_ destination: Destination, expectedAfter former: Subscriber?) -> Subscriber? {
        guard let group = former?.instance.flatMap(group(of:)) ?? groups.indices.last else { return nil }
        let next: Int = min(Int(former?.position ?? 0) + 1, groups[group].tokens.count - 1)
        guard next >= 0, case let likely = groups[group].tokens[next], likely.destination == destination else {
            return nil
        }
        return likely
    }

    /// Whether the tokens of an instance can be kept beside those of the others.
    func hasGroup(for instance: UInt32) -> Bool {
        instance == TokenPlacement.noInstance || group(of: instance) != nil
            || groups.count { $0.instance != TokenPlacement.noInstance } < Self.groupsMax
    }

    mutating func add(_ token: Subscriber, to instance: UInt32) {
        let group = group(of: instance) ?? groups.count
        if group == groups.count { groups.append(Group(instance: instance)) }
        token.position = Int32(truncatingIfNeeded: groups[group].tokens.count)
        groups[group].tokens.append(token)
        if token.destination.provider == .fcm { groups[group].fcmCount += 1 }
    }

    mutating func remove(_ token: Subscriber) {
        guard let group = token.instance.flatMap(group(of:)) else { return }
        assert(groups[group].tokens[Int(token.position)] === token, "a token is not at its position")
        setBehind(token, false)
        if token.destination.provider == .fcm { groups[group].fcmCount -= 1 }
        let last = groups[group].tokens.removeLast()
        if last !== token {
            groups[group].tokens[Int(token.position)] = last
            last.position = token.position
        }
        guard groups[group].tokens.isEmpty else { return }
        assert(groups[group].fcmCount == 0 && groups[group].behindCount == 0, "a group has miscounted its tokens")
        groups.remove(at: group)
    }

    mutating func setBehind(_ token: Subscriber, _ isBehind: Bool) {
        guard token.isBehind != isBehind, let group = token.instance.flatMap(group(of:)) else { return }
        token.isBehind = isBehind
        groups[group].behindCount += isBehind ? 1 : -1
    }

    /// Whether tokens of an instance have had no state since they registered.
    package func hasTokensBehind(_ instance: UInt32) -> Bool {
        group(of: instance).map { groups[$0].behindCount > 0 } ?? false
    }

    /// Marks as many of the oldest finished instances as leaving as it takes to make room for the tokens of `instance`,
    /// and returns them. The caller removes their tokens. The instance `ending` is spared, because its end is still to
    /// be delivered. If the node `isShortOfRoom`, only the latest finished instance stays.
    mutating func evictInstances(for instance: UInt32, newest: UInt32, ending: UInt32?, isShortOfRoom: Bool) -> [UInt32]
    {
        let keptMax: Int = isShortOfRoom ? 2 : Self.groupsMax
        guard groups.count >= keptMax else { return [] }
        let staying: [UInt32] = groups.filter { !$0.isLeaving }.map(\.instance).filter {
            $0 != instance && $0 != TokenPlacement.noInstance
        }
        let finished: [UInt32] = staying.filter { $0 < min(newest, instance) && $0 != ending }.sorted()
        let evicted: [UInt32] = Array(finished.prefix(max(0, staying.count + 1 - keptMax)))
        for index in groups.indices where evicted.contains(groups[index].instance) { groups[index].isLeaving = true }
        return evicted
    }
}
