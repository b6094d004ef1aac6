import CarillonCoreFixtures
import CarillonDelivery
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCoreTypes
@testable import CarillonEvents
@testable import CarillonOwner

/// Three owners that pass each other's messages on. `a`, `b` and `c` are activities in the shards of one each.
private final class Owners {
    var drivers = [OwnerDriver(), OwnerDriver(), OwnerDriver()]
    var placement: [UInt16: Int] = [:]
    /// Decides which messages are lost, by sender, receiver and whether they are relayed.
    var loses: (Int, Int, Bool) -> Bool = { _, _, _ in false }
    var messages: [[UInt8]] = []
    /// The events that were offered to any token.
    var offered: [String] = []

    init(level: FeatureLevel = .newest) {
        for (node, name) in ["a", "b", "c"].enumerated() {
            drivers[node].core.featureLevel = level
            drivers[node].core.findOwners { [unowned self] in directory(of: node) }
            placement[shard(name)] = node
            drivers[node].adopt([shard(name)])
        }
        wait(1_000)
    }

    func shard(_ name: String) -> UInt16 { drivers[0].shard(CoreDriver.activity(name)) }

    private func directory(of node: Int) -> OwnerDirectory {
        func address(_ node: Int) -> OwnerAddress? {
            placement.filter { $0.value == node }.keys.min().map {
                OwnerAddress(node: NodeID(high: 1, low: UInt64(node)), shard: $0)
            }
        }
        return OwnerDirectory(own: address(node), others: (0..<3).filter { $0 != node }.compactMap(address))
    }

    func carryOut(_ effects: [OwnerEffect], of node: Int, commits: Bool = true) {
        let effects = effects + (commits ? drivers[node].commitAll() : [])
        offered += effects.offered
        for offer in effects.offers where !offer.item.isRecall {
            carryOut(drivers[node].report(offer, .accepted), of: node)
        }
        for case .partitionMessage(let bytes, let shard, let isRelayed) in effects {
            messages.append(bytes)
            guard let target = placement[shard], !loses(node, target, isRelayed) else { continue }
            carryOut(drivers[target].send(.partitionMessage(bytes)), of: target)
        }
    }

    func wait(_ milliseconds: Int, commits: Bool = true) {
        for _ in 0..<milliseconds / 100 {
            for node in 0..<3 { drivers[node].now = drivers[node].now.advanced(byMilliseconds: 100) }
            for node in 0..<3 { carryOut(drivers[node].send(.tick), of: node, commits: commits) }
        }
    }

    func register(
        _ name: String, token: String = "t", user: String = "anna", device: String = "d", by producer: String = "p",
        commits: Bool = true
    ) {
        var input = RegisterInput(
            origin: 1, key: CoreDriver.activity(name), destination: CoreDriver.token(token), user: Array(user.utf8),
            device: Array(device.utf8))
        input.producer = Array(producer.utf8)
        let node = placement[shard(name)]!
        let effects = drivers[node].send(.register(input))
        #expect(effects.refusals.isEmpty)
        carryOut(effects, of: node, commits: commits)
    }

    func publish(_ id: String, to name: String) {
        let node = placement[shard(name)]!
        carryOut(drivers[node].publish(CoreDriver.event(id, CoreDriver.activity(name))), of: node)
    }

    /// Takes the activity's shard from its owner, and lets `node` load it after `meanwhile`.
    func move(_ name: String, to node: Int, meanwhile: () -> Void = {}) {
        let (shard, former) = (shard(name), placement[shard(name)]!)
        drivers[former].relinquish([shard])
        placement[shard] = node
        meanwhile()
        drivers[node].tables[shard] = drivers[former].tables[shard]
        carryOut(drivers[node].adopt([shard], epoch: 2), of: node)
    }

    func served(by token: String = "t") -> [String] {
        drivers.compactMap { $0.core.events.tokens.active[CoreDriver.token(token)]?.keyState.key.name }.sorted()
    }
}

/// An update token serves one activity, also if two nodes have it. Either order of the names has another node decide.
@Suite struct RivalTests {
    private static let orders = [["a", "b"], ["b", "a"]]
    private static let phones = ProducerProtocol.phoneCaller

    private struct Rights: CallerRights {
        func allowsForwarded(user: String, app: String, name: ArraySlice<UInt8>) -> Bool {
            name.elementsEqual(user.utf8)
        }
        func allowsForwarded(user: String, app: String, startsFor owner: [UInt8]) -> Bool { true }
        func allowsForwarded(user: String, app: String, startsTopic topic: [UInt8]) -> Bool { true }
        func allowsForwarded(user: String, app: String, devicesOf owner: [UInt8]) -> Bool { true }
    }

    @Test(arguments: orders, [100, 5_000]) func aSecondNameMovesTheToken(names: [String], pause: Int) {
        let owners = Owners()
        owners.register(names[0])
        owners.wait(pause)
        owners.register(names[1], user: "ben")
        owners.wait(1_000)
        #expect(owners.served() == [names[1]])
        owners.publish("old", to: names[0])
        owners.publish("new", to: names[1])
        #expect(owners.offered == ["new"])
        // The row is gone too.
        owners.move(names[0], to: 2)
        #expect(owners.served() == [names[1]])
    }

    @Test(arguments: orders) func aRepeatedRegistrationTakesTheTokenBack(names: [String]) {
        let owners = Owners()
        for name in names + [names[0]] {
            owners.register(name)
            owners.wait(100)
        }
        owners.wait(1_000)
        #expect(owners.served() == [names[0]])
    }

    @Test(arguments: orders, [("anna", "d", true), ("anna", "tablet", false), ("eve", "d", false)])
    func aPhoneMovesOnlyItsOwnToken(names: [String], phone: (user: String, device: String, mayMove: Bool)) {
        let owners = Owners()
        owners.register(names[0], by: Self.phones)
        owners.wait(2_000)
        owners.register(names[1], user: phone.user, device: phone.device, by: Self.phones)
        owners.wait(1_000)
        #expect(owners.served() == [names[phone.mayMove ? 1 : 0]])
    }

    /// A row of 0.10 does not say who registered the token, and counts as a phone's.
    @Test(
        arguments: orders,
        [(phones, .newest, 0), ("p", .newest, 1), ("", .newest, 1), ("p", .release010, 0)]
            as [(String, FeatureLevel, Int)])
    func aLoadedRegistrationTakesAnotherDevicesTokenOnlyForABackend(
        names: [String], second: (producer: String, level: FeatureLevel, winner: Int)
    ) {
        let owners = Owners(level: second.level)
        owners.loses = { _, _, _ in true }
        owners.register(names[0], by: Self.phones)
        owners.wait(100)
        owners.register(names[1], device: "tablet", by: second.producer)
        owners.move(names[1], to: 2)
        for driver in owners.drivers { driver.core.featureLevel = .newest }
        owners.loses = { _, _, _ in false }
        owners.wait(3_000)
        #expect(owners.served() == [names[second.winner]])
    }

    @Test(arguments: [FeatureLevel.release010, .release011]) func aRowGrowsOnlyAfterTheUpgrade(level: FeatureLevel) {
        let owners = Owners(level: level)
        let sizes = (0..<2).map { _ in
            owners.register("a", by: Self.phones)
            owners.wait(100)
            let row = owners.drivers[0].core.events.tokens.active[CoreDriver.token("t")]!.row
            let plain = TokenRow(
                activity: row.activity, instance: row.instance, registeredAtMilliseconds: row.registeredAtMilliseconds,
                user: row.user, device: row.device)
            #expect(row.bytes.starts(with: plain.bytes))
            return row.bytes.count - plain.bytes.count
        }
        #expect(sizes == (level == .release010 ? [0, 0] : [1, 9]))
    }

    @Test(arguments: orders, [false, true]) func repeatsDoNotChangeWhoseTokenItIs(names: [String], moves: Bool) {
        let owners = Owners()
        owners.loses = { _, _, _ in true }
        for _ in 0..<2 {
            owners.register(names[0], by: Self.phones)
            owners.wait(100)
            owners.register(names[1], user: "eve", by: Self.phones)
            owners.wait(100)
        }
        owners.register(names[0], by: Self.phones)
        if moves { owners.move(names[0], to: 2) }
        owners.loses = { _, _, _ in false }
        owners.wait(3_000)
        #expect(owners.served() == [names[0]])
    }

    @Test(arguments: orders) func aProducerTakesNoTokenFromAnother(names: [String]) {
        let owners = Owners()
        for driver in owners.drivers { driver.core.use(Rights(), now: driver.now) }
        for name in names {
            owners.register(name, by: name)
            owners.wait(1_000)
        }
        #expect(owners.served() == [names[0]])
    }

    @Test(arguments: orders) func aClockThatIsAheadDoesNotMakeItsRegistrationLater(names: [String]) {
        let owners = Owners()
        let first = owners.placement[owners.shard(names[0])]!
        owners.drivers[first].now.wall += 1_500
        for name in names {
            owners.register(name)
            owners.wait(200)
        }
        owners.wait(1_000)
        #expect(owners.served() == [names[1]])
    }

    @Test(arguments: orders, 1...6) func aLostMessageIsRepeated(names: [String], lost: Int) {
        let owners = Owners()
        owners.register(names[0])
        owners.wait(1_000)
        var count = 0
        owners.loses = { from, to, _ in
            guard from != 2, to != 2 else { return false }
            count += 1
            return count == lost
        }
        owners.register(names[1])
        owners.wait(2_000)
        #expect(owners.served() == [names[1]])
    }

    @Test(arguments: orders) func aDeadNodeAndACutLinkHoldNothingUp(names: [String]) {
        let owners = Owners()
        owners.loses = { from, to, isRelayed in from == 2 || to == 2 || !isRelayed }
        for name in names {
            owners.register(name)
            owners.wait(2_000)
        }
        #expect(owners.served() == [names[1]])
    }

    @Test(arguments: orders, [0, 1, 2]) func aShardThatWasMovingLosesItsToken(names: [String], heir: Int) {
        let owners = Owners()
        owners.register(names[0])
        owners.wait(1_000)
        owners.move(names[0], to: heir) {
            // Without a name, as a producer is without certificates.
            owners.register(names[1], user: "ben", by: "")
            owners.wait(2_000)
        }
        owners.wait(1_000)
        #expect(owners.served() == [names[1]])
    }

    @Test(arguments: orders, [("anna", 1), ("eve", 0)])
    func theNextOwnerAsksIfTheFormerCouldNot(names: [String], phone: (user: String, winner: Int)) {
        let owners = Owners()
        owners.register(names[0], by: Self.phones)
        owners.wait(1_000)
        owners.register(names[1], user: phone.user, by: Self.phones)
        owners.move(names[1], to: 2)
        owners.wait(1_000)
        #expect(owners.served() == [names[phone.winner]])
    }

    @Test(arguments: orders, [0, 1]) func aNodeWithoutLeaseWaitsForIt(names: [String], node: Int) {
        let owners = Owners()
        owners.register(names[0])
        owners.wait(1_000)
        owners.register(names[1])
        owners.drivers[node].core.maySend = false
        owners.wait(2_000)
        #expect(owners.served() == ["a", "b"])
        owners.drivers[node].core.maySend = true
        owners.wait(1_000)
        #expect(owners.served() == [names[1]])
    }

    @Test func anUpgradeFindsWhatOlderNodesHaveLeft() {
        let owners = Owners(level: .release010)
        for name in ["c", "a", "b"] {
            owners.register(name)
            owners.wait(1_000)
        }
        #expect(owners.messages.isEmpty && owners.served() == ["a", "b", "c"])
        for driver in owners.drivers { driver.core.featureLevel = .release011 }
        owners.wait(1_000)
        #expect(owners.served() == ["b"])
    }

    @Test(arguments: orders) func theCardGetsItsOwnStateBack(names: [String]) {
        let owners = Owners()
        owners.register(names[0], by: Self.phones)
        owners.publish("own", to: names[0])
        owners.publish("foreign", to: names[1])
        owners.wait(1_000)
        owners.register(names[1], user: "eve", by: Self.phones)
        owners.wait(30_000)
        #expect(owners.offered == ["own", "foreign", "own"])
    }

    @Test func tokensTravelTogetherAndAfterTheirCommit() {
        let owners = Owners()
        for number in 0..<50 { owners.register("a", token: "t\(number)", device: "d\(number)", commits: false) }
        owners.wait(1_000, commits: false)
        #expect(owners.messages.isEmpty)
        owners.wait(5_000)
        // A question and a response for each of the two other nodes.
        #expect(owners.messages.count == 4)
        owners.register("a", token: "t1", device: "d1")
        owners.wait(1_000)
        #expect(owners.messages.count == 4)
    }

    @Test func aSweepTakesSeveralMessages() {
        let owners = Owners()
        owners.register("a", token: "t0")
        owners.wait(1_000)
        let key = CoreDriver.activity("b")
        for first in [0, 600] {
            let batch = (first..<first + 600).map {
                RegisterInput(origin: 1, key: key, destination: CoreDriver.token("t\($0)"))
            }
            owners.carryOut(owners.drivers[1].send(.registerAll(origin: 1, key: key, batch)), of: 1)
        }
        owners.move("b", to: 2)
        owners.wait(1_500)
        #expect(owners.served(by: "t0") == ["b"] && owners.drivers[2].core.events.tokens.tokenCount == 1_200)
    }
}
