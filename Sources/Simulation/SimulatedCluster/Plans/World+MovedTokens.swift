internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import CarillonDelivery
internal import CarillonOwner
internal import Codes
internal import Wire

/// An update token that is registered for one activity and then for a second, without being unregistered.
struct MovedToken: Sendable {
    let token: Destination
    let activities: [Key]
    /// Whether the second registration is by another user's phone, which must not get the token.
    let isStolen: Bool
    /// How many of the two registrations have had their final response.
    var answered: Int = 0
    /// The latest attempt. Responses to earlier ones are ignored, so that no attempt is served out of order.
    var origin: UInt64 = 0
    var nextAttemptAt: Int64 = 0
}

/// A part of the plan `tokens`: tokens get a second name, while shards move and messages are lost.
extension World {
    private static var movedTokensMax: Int { 16 }
    /// More than the clocks of two nodes differ, unless one is set or starts wrong.
    private static var betweenNamesMilliseconds: Int64 { 4_000 }

    mutating func plotMovedTokens() {
        if scheme.movedTokens.count < Self.movedTokensMax, scheme.dice.chance(perMille: 100) { addMovedToken() }
        for (index, moved) in scheme.movedTokens.enumerated() where moved.answered < 2 && moved.nextAttemptAt <= time {
            let activity: Key = moved.activities[moved.answered]
            guard let owner = nodes.first(where: { $0.isUp && $0.core.owner.serves(shardNumber(of: activity)) }) else {
                continue
            }
            let isThief: Bool = moved.isStolen && moved.answered == 1
            // Far from the origins of gateways and of `churnChannels`.
            let origin: UInt64 = UInt64.max / 2 - UInt64(time) * UInt64(Self.movedTokensMax) - UInt64(index)
            var input = RegisterInput(
                origin: origin, key: activity, destination: moved.token,
                user: Array((isThief ? "thief" : "mover\(index)").utf8), device: Array("phone".utf8))
            input.producer = Array((isThief || index % 2 == 0 ? ProducerProtocol.phoneCaller : "").utf8)
            scheme.movedTokens[index].origin = origin
            scheme.movedTokens[index].nextAttemptAt = time + Self.waitsMilliseconds
            trace(owner, "is asked to register moved token \(index) for \(activity)")
            post(.input(.request(.register(input))), to: owner)
        }
    }

    mutating func noteMove(_ origin: UInt64, _ reply: Reply) {
        guard let index = scheme.movedTokens.firstIndex(where: { $0.origin == origin }) else { return }
        if case .refused(let fault, _) = reply, fault.code != .phoneNotAllowed { return }
        scheme.movedTokens[index].answered += 1
        scheme.movedTokens[index].nextAttemptAt = time + Self.betweenNamesMilliseconds
    }

    /// I44. Nodes of 0.10 do not keep it.
    mutating func checkMovedTokens() {
        guard nodes.allSatisfy({ $0.core.featureLevel.supports(.tokenRivals) }) else { return }
        // A row has only the time that its node's clock showed.
        let knowsOrder: Bool = faults.isDisjoint(with: [.wrongClock, .steps])
        for (index, moved) in scheme.movedTokens.enumerated() where moved.answered > 0 {
            let served: [Key] = moved.activities.filter { activity in
                nodes.contains { $0.core.owner.token(moved.token, of: activity) != nil }
            }
            let isDecided: Bool = knowsOrder && (moved.isStolen || moved.answered == 2)
            let right: Key = moved.activities[moved.isStolen ? 0 : 1]
            guard served.count != 1 || isDecided && served != [right] else { continue }
            return fail(.tokensServeOneActivity, nil, "moved token \(index) serves \(served), not \(right) alone")
        }
    }

    private mutating func addMovedToken() {
        let number: Int = scheme.movedTokens.count
        let activities: [Key] = ["first", "second"].compactMap { placedActivity(named: "\($0)\(number)") }
        guard activities.count == 2 else { return }
        let token = Destination(kind: .token, app: 0, address: Array("abcdef\(1_000 + number)".utf8))
        scheme.movedTokens.append(
            MovedToken(token: token, activities: activities, isStolen: scheme.dice.chance(perMille: 400)))
    }

    /// Most worlds place only a few shards.
    func placedActivity(named stem: String) -> Key? {
        let placed = Set<UInt16>(shards)
        return (0..<10_000).lazy.compactMap { Key(app: Seat.apps[0], kind: .activity, name: "\(stem)-\($0)") }
            .first { placed.contains(shardNumber(of: $0)) }
    }
}
