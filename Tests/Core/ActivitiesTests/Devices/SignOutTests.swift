import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

/// Sign-outs and account switches reach update tokens on a node that does not own the registry.
@Suite struct SignOutTests {
    private let key: Key = CoreDriver.activity()
    private var registry = OwnerDriver()
    private var node = OwnerDriver()
    private var lastTimestamp: Int64 = 0

    private var storedTokens: Int { node.rows(of: node.shard(key)).count { $0.kind == StoredKind.token.rawValue } }

    init() {
        registry.adopt([Shard.registry])
        node.adopt([node.shard(key)])
        let names = ["u1/phone", "u1/pad", "u2/phone", "/phone"]
        change(.updating(names.map { DeviceUpdate($0, token: "s-\($0)", topics: ["a"]) }))
        node.send(.registerAll(origin: 1, key: key, names.map { input($0, token: $0) }))
        #expect(node.commitAll().replies == [.devices(.updated(accepted: 4, created: 4, refused: []))])
        #expect(publish(1).count == 4)
    }

    private func input(_ device: String, token: String) -> RegisterInput {
        let name = DeviceName(device)
        return RegisterInput(
            origin: 1, key: key, destination: CoreDriver.token(token), user: name.user, device: name.device)
    }

    /// Changes the registry, and returns what the other node does then.
    @discardableResult private mutating func change(_ input: OwnerInput) -> [OwnerEffect] {
        registry.now = node.now
        node.core.observe(registry: (registry.send(input) + registry.commitAll()).writes.map(\.content))
        return node.endTurn() + node.commitAll()
    }

    /// Returns the tokens that get the update.
    private mutating func publish(_ score: Int, notBefore: Int64? = nil) -> [String] {
        var event = CoreDriver.event("\(score)", notBefore: notBefore)
        event.payload = Array(#"{"aps":{"event":"update","alert":"Goal","content-state":{"n":\#(score)}}}"#.utf8)
        let out = node.publish(event) + node.commitAll() + node.wait(milliseconds: 2_000) + node.commitAll()
        for offer in out.offers {
            lastTimestamp = offer.item.timestampSeconds
            node.report(offer, .accepted)
        }
        node.commitAll()
        return addresses(out)
    }

    private func addresses(_ effects: [OwnerEffect]) -> [String] {
        effects.offers.flatMap(\.destinations).map { String(decoding: $0.address, as: UTF8.self) }.sorted()
    }

    @Test(arguments: [false, true]) mutating func thePhoneGetsOneEndAndThenNothing(isSwitch: Bool) throws {
        #expect(publish(2, notBefore: node.now.wall.milliseconds + 60_000).isEmpty)
        let move = DeviceUpdate("u3/phone", token: "s-u1/phone")
        let out = change(isSwitch ? .updating([move]) : .signingOut("u1/phone", ends: true))
        try #require(addresses(out) == ["u1/phone"])
        let end = out.offers[0]
        let date = node.now.wall.seconds - 3_600
        let expected = #"{"aps":{"event":"end","dismissal-date":\#(date),"content-state":{"n":1}}}"#
        #expect(end.item.payload == Array(expected.utf8) && end.item.timestampSeconds > lastTimestamp)
        node.report(end, .accepted)
        #expect(publish(3) == ["/phone", "u1/pad", "u2/phone"])
        #expect(storedTokens == 3)
    }

    @Test mutating func aUserSignsOutEverywhereAndMaySignInAgain() {
        #expect(change(.signingOut("u1/", ends: false)).offers.isEmpty)
        #expect(node.core.status.deviceTokenCount == 2 && storedTokens == 2)
        node.send(.register(input("u1/phone", token: "new")))
        node.commitAll()
        node.adopt([node.shard(key)], epoch: 2)
        #expect(Set(publish(2)) == ["/phone", "new", "u2/phone"])
    }

    @Test mutating func signingInIsNoSwitch() {
        #expect(change(.updating([DeviceUpdate("u3/phone", token: "s-/phone")])).offers.isEmpty)
        #expect(publish(2).count == 4)
    }

    @Test mutating func aSignOutCoversTokensFromBeforeTheClockWasSetBack() {
        node.now.wall -= 25 * 3_600_000
        #expect(addresses(change(.signingOut("u1/phone", ends: true))) == ["u1/phone"])
        node.send(.register(input("u1/phone", token: "new")))
        node.commitAll()
        #expect(node.core.status.tokenCounts(app: 0).all == 4)
    }

    @Test(arguments: [false, true]) mutating func aTokenFromAfterTheStalledTurnBeganIsEnded(erases: Bool) {
        node.send(.register(input("u9/phone", token: "new")))
        node.commitAll()
        registry.now = node.now.advanced(byMilliseconds: -500)
        registry.core.inputReadAt = node.now.boot
        let request: OwnerInput =
            erases ? .devices(DeviceInput(origin: 1, .erase(DeviceName("u9/")))) : .signingOut("u9/phone", ends: true)
        node.core.observe(registry: (registry.send(request) + registry.commitAll()).writes.map(\.content))
        let out = node.endTurn() + node.commitAll() + node.wait(milliseconds: 2_000) + node.commitAll()
        let ends = out.offers.filter { !$0.item.isRecall && $0.item.event == .end }
        #expect(ends.flatMap(\.destinations) == [CoreDriver.token("new")])
    }

    @Test(arguments: ["u1/phone", "new"], [500, 20_000] as [Int64])
    mutating func aTokenThatAStalledTurnReadsAfterTheSignOutStays(token: String, stall: Int64) {
        registry.now = node.now.advanced(byMilliseconds: 200)
        let rows = (registry.send(.signingOut("u1/phone", ends: true)) + registry.commitAll()).writes.map(\.content)
        node.core.inputReadAt = node.now.boot + stall
        node.send(.register(input("u1/phone", token: token)))
        node.core.observe(registry: rows)
        let out = node.endTurn() + node.commitAll()
        #expect(!out.offers.contains { !$0.item.isRecall && $0.item.event == .end })
        #expect(node.core.status.tokenCounts(app: 0).all == 4)
    }

    @Test mutating func aGuestSignsTheFormerUserOut() {
        #expect(addresses(change(.updating([DeviceUpdate("/new", token: "s-u1/phone")]))) == ["u1/phone"])
        #expect(publish(2) == ["/phone", "u1/pad", "u2/phone"])
    }

    @Test(arguments: ["/phone", "u2/phone"], ["device", "user", "switch", "erasure", "renames"])
    mutating func theTokensOfAFormerNameStopWithThePhone(former: String, way: String) {
        let token = "s-\(former)"
        change(.updating([DeviceUpdate("u2/new", token: token)]))
        #expect(publish(2).contains(former))
        switch way {
        case "device": change(.signingOut("u2/new", ends: false))
        case "user": change(.signingOut("u2/", ends: false))
        case "switch": change(.updating([DeviceUpdate("u3/new", token: token)]))
        case "erasure": change(.devices(DeviceInput(origin: 1, .erase(DeviceName("u2/")))))
        default: change(.updating((1...4).map { DeviceUpdate("u2/new\($0)", token: token) }))
        }
        let served = publish(3)
        #expect(!served.contains(former) && served.contains("u1/phone"))
    }

    @Test(arguments: ["device", "user", "both", "never a guest"])
    mutating func aDeviceKeepsItsHomeAcrossASignOut(way: String) {
        let (guest, name) = ("/a-long-and-unique-id", "u3/a-long-and-unique-id")
        if way != "never a guest" { change(.updating([DeviceUpdate(guest, token: "s")])) }
        change(.updating([DeviceUpdate(name, token: "s")]))
        let home = node.core.home(of: DeviceName(name), token: [])
        change(.signingOut(way == "user" ? "u3/" : name, ends: true))
        node.wait(milliseconds: 10_000)
        if way == "both" { change(.signingOut(name, ends: false)) }
        change(.updating([DeviceUpdate(name, token: "s")]))
        #expect(node.core.home(of: DeviceName(name), token: []) == home)
    }

    @Test mutating func aFormerNameThatAnotherPhoneHasTakenIsSpared() {
        change(.updating([DeviceUpdate("u3/phone", token: "s-/phone"), DeviceUpdate("/phone", token: "other")]))
        change(.signingOut("u3/phone", ends: false))
        #expect(publish(2).count == 4)
    }

    @Test mutating func aPhoneRegistersItsUpdateTokenAgainUnderItsNewName() {
        var again = input("u1/new", token: "u1/phone")
        again.producer = Array(ProducerProtocol.phoneCaller.utf8)
        #expect(node.send(.register(again)).refusals == ["phone-not-allowed"])
        change(.updating([DeviceUpdate("u1/new", token: "s-u1/phone")]))
        #expect((node.send(.register(again)) + node.commitAll()).refusals == [])
        change(.signingOut("u1/phone", ends: false))
        #expect(storedTokens == 4)
    }

    @Test(arguments: [false, true]) mutating func theNextOwnerSendsTheEnd(wasOffered: Bool) {
        if !wasOffered { node.relinquish([node.shard(key)]) }
        change(.signingOut("u1/phone", ends: true))
        let out = node.adopt([node.shard(key)], epoch: 2, isReassertion: true) + node.commitAll()
        let later = node.wait(milliseconds: 2_000) + node.commitAll()
        let offers = (out + later).offers.filter { $0.destinations.contains(CoreDriver.token("u1/phone")) }
        #expect(offers.map(\.item.event) == [.end])
    }

    @Test mutating func anEndWaitsForTheLeaseAndIsRetriedWithAFreshTimestamp() throws {
        node.core.maySend = false
        #expect(change(.signingOut("/phone", ends: true)).offers.isEmpty)
        node.core.maySend = true
        let first = node.wait(milliseconds: 1_000)
        node.report(try #require(first.offers.first), .stale)
        let again = node.wait(milliseconds: 11_000)
        #expect(again.offers.map(\.item.timestampSeconds) == [node.now.wall.seconds])
    }

    @Test mutating func aSignOutRecallsAStartAndExpires() {
        let other = CoreDriver.activity("other")
        node.adopt([node.shard(other)])
        node.publish(CoreDriver.start("s", device: "phone", key: other))
        #expect(addresses(node.commitAll()) == ["s-u1/phone"])
        #expect(change(.signingOut("u1/phone", ends: false)).offers.map(\.item.isRecall) == [true])
        let deleted = registry.wait(milliseconds: 13 * 3_600_000).writes.filter { $0.value == nil }
        #expect(deleted.map(\.kind) == [StoredKind.signOut.rawValue])
    }

    @Test(arguments: [("u1/phone", 3), ("u1/", 2)]) mutating func unregisteringNeedsNoToken(name: String, left: Int) {
        let out = node.send(.unregister(input(name, token: ""), end: nil)) + node.commitAll()
        #expect(out.replies == [.unregistered(wasKnown: true, instance: 1, tokens: left)])
    }

    @Test func aCardOnAChannelReportsItsDismissal() {
        var driver = CoreDriver()
        driver.registerStart("phone", "s")
        _ = driver.deliver(driver.publishDurably(CoreDriver.start("s", channel: true, instance: 2)), seconds: 0)
        driver.send(.unregister(input("u1/phone", token: ""), end: .dismissed))
        #expect(driver.starts() == ["phone dismissed"])
    }
}
