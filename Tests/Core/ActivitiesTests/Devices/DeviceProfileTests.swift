import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import CarillonRows
import Codes
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonDevices
@testable import CarillonOwner

/// Partial updates, batches, limits and listings of devices.
@Suite struct DeviceProfileTests {
    private var owner = OwnerDriver()
    private var table: DeviceTable { owner.core.registry.table }

    init() { owner.adopt([Shard.registry]) }

    @discardableResult private mutating func send(_ input: OwnerInput) -> [OwnerEffect] {
        owner.send(input) + owner.commitAll()
    }

    private mutating func refusals(_ input: OwnerInput) -> [String]? {
        guard case .devices(.updated(_, _, let refused, _))? = send(input).replies.first else { return nil }
        return refused.map { "\($0.index) \($0.fault.code.slug)" }
    }

    private mutating func list(_ query: DeviceQuery) -> DevicePage? {
        guard case .devices(.page(let page))? = send(.devices(DeviceInput(origin: 1, .list(query)))).replies.first
        else { return nil }
        return page
    }

    private func topics(_ name: String) -> [String]? {
        table.profile(of: DeviceName(name))?.topics.map { String(decoding: $0, as: UTF8.self) }
    }

    @Test mutating func anUpdateChangesOnlyItsFieldsAndARepeatWritesNothing() {
        var first = DeviceUpdate("u/d", token: "s", topics: ["b", "a", "b"])
        (first.traits.osVersion, first.traits.language) = (Array("18.2".utf8), Array("de".utf8))
        #expect(send(.updating([first])).replies == [.devices(.updated(accepted: 1, created: 1, refused: []))])
        owner.wait(milliseconds: 60_000)
        #expect(send(.updating([first])).writes.isEmpty)
        var second = DeviceUpdate("u/d")
        (second.addedTopics, second.removedTopics) = ([Array("c".utf8)], [Array("a".utf8)])
        #expect(send(.updating([second])).writes.count == 1)
        #expect(topics("u/d") == ["b", "c"])
        let candidate = table.candidate(first.name, attributesType: CoreDriver.type)
        #expect(candidate?.osMajor == 18 && candidate?.language == first.traits.language)
        #expect(candidate?.token?.destination == CoreDriver.startToken("s"))
    }

    @Test mutating func aDevicesHistoriesDropTheirOldestEntries() throws {
        for number in 1...100 {
            owner.wait(milliseconds: 60_000)
            send(.updating([DeviceUpdate("u/d\(number)", token: "s", topics: ["t\(number)"])]))
            var leaving = DeviceUpdate("u/d\(number)")
            leaving.endedTopics = [Array("t\(number)".utf8)]
            #expect(refusals(.updating([leaving])) == [])
        }
        let name = DeviceName("u/d100")
        let ended = try #require(table.profile(of: name)).endedTopics
        #expect(table.someDevices(9) == [name] && ended.count <= 33 && ended.last?.name == Array("t100".utf8))
        #expect(Set(table.formerNames(of: name)) == Set((96...99).map { DeviceName("u/d\($0)") }))
    }

    @Test mutating func settingTopicsKeepsThoseOutsideTheScope() {
        send(.updating([DeviceUpdate("u/d", topics: ["news", "team.red"])]))
        var input = DeviceInput(origin: 1, .update([DeviceUpdate("u/d", topics: ["team.blue"])]))
        input.topicScope = [Array("team.".utf8)]
        send(.devices(input))
        #expect(topics("u/d") == ["news", "team.blue"])
    }

    @Test mutating func aRefusedUpdateChangesNothingAndSparesTheOthers() {
        send(.updating([DeviceUpdate("u/d", token: "s", topics: ["a"])]))
        let tooMany = DeviceUpdate("v/d", token: "s", topics: (0...DeviceUpdate.topicsMax).map { "\($0)" })
        let refused = refusals(.updating([tooMany, DeviceUpdate("w/d"), DeviceUpdate("u/d", topics: [""])]))
        #expect(refused == ["0 bad-field", "2 bad-field"])
        #expect(table.owner(of: CoreDriver.startToken("s")) == DeviceName("u/d"))
        #expect(topics("u/d") == ["a"] && topics("w/d") == [])
    }

    @Test(arguments: [("u/old", "u/new"), ("/d", "u/d"), ("/old", "/new")])
    mutating func aPhoneTakesItsRecordToItsNewName(former: String, name: String) throws {
        var old = DeviceUpdate(former, token: "s", topics: ["a", "b"])
        old.tokens.append(DeviceUpdate.Token(Destination(kind: .ordinaryToken, app: 0, address: [1])))
        (old.traits.osVersion, old.traits.language, old.mutedTopics) = ([49], [100], [[97]])
        old.cards = [ReportedCard(activity: [97])]
        var new = DeviceUpdate(name, topics: ["c"])
        (new.traits.osVersion, new.endedTopics) = ([50], [[98]])
        send(.updating([old, new, DeviceUpdate(name, token: "s")]))
        let profile = try #require(table.profile(of: new.name))
        #expect(topics(name) == ["a", "c"] && profile.mutedTopics == [[97]])
        #expect(profile.traits.osVersion == [50] && profile.traits.language == [100])
        #expect(profile.cards.count == (former == "/d" ? 1 : 0))
        #expect(table.someDevices(9) == [new.name] && table.tokens(of: new.name).count == 2)
        #expect(table.formerNames(of: new.name) == [old.name] && owner.rows(of: Shard.registry).count == 3)
    }

    @Test(arguments: [("u/old", "u/new"), ("/old", "u/new"), ("/old", "/new")])
    mutating func aSignOutUnderANewIDCoversTheEarlierInstallation(former: String, name: String) {
        send(.updating([DeviceUpdate(former, token: "s", topics: ["a"])]))
        owner.wait(milliseconds: 60_000)
        send(.signingOut(name, ends: true))
        send(.updating([DeviceUpdate(name, topics: ["b"]), DeviceUpdate(name, token: "s")]))
        #expect(topics(name) == ["b"] && table.someDevices(9) == [DeviceName(name)])
        #expect(owner.core.registry.hasSignedOut(DeviceName(former), since: 0))
    }

    @Test(arguments: ["u/", "u/d", "u/new"]) mutating func aGuestKeepsItsTopicsAfterAnotherSignOut(name: String) {
        if name == "u/new" { send(.signingOut(name, ends: true)) }
        owner.wait(milliseconds: 60_000)
        send(.updating([DeviceUpdate("/d", token: "s", topics: ["a"])]))
        owner.wait(milliseconds: 60_000)
        if name != "u/new" { send(.signingOut(name, ends: true)) }
        let next: String = name == "u/d" ? name : "u/new"
        send(.updating([DeviceUpdate(next, token: "s")]))
        #expect(topics(next) == ["a"])
    }

    @Test mutating func leftoversOfReinstallsMakeRoomForANewDevice() {
        send(.updating((2..<DeviceTable.devicesPerUserMax).map { DeviceUpdate("u/d\($0)", token: "s\($0)") }))
        for name in ["u/oldest", "u/older", "u/new"] {
            owner.wait(milliseconds: 1_000)
            #expect(refusals(.updating([DeviceUpdate(name)])) == [])
        }
        #expect(topics("u/oldest") == nil && topics("u/older") == [])
        let more = ["a", "b", "c", "s2"].map { (id: String) in DeviceUpdate("u/\(id)", token: id) }
        #expect(refusals(.updating(more)) == [])
    }

    @Test mutating func theDeviceThatWasHeardFromLongestAgoMakesRoomUnlessItHasACard() {
        for number in 0..<DeviceTable.devicesPerUserMax {
            var update = DeviceUpdate("v/d\(number)", token: "t\(number)", topics: ["a"])
            if number == 0 { update.cards = [ReportedCard(activity: [97], instance: 1, generation: 1)] }
            send(.updating([update]))
            owner.wait(milliseconds: 1_000)
        }
        #expect(refusals(.updating([DeviceUpdate("v/new", token: "new", topics: ["a"])])) == [])
        #expect(["d0", "d1", "d2", "new"].map { topics("v/" + $0) != nil } == [true, false, true, true])
    }

    @Test mutating func mutedAndEndedTopicsAreBounded() {
        var updates = [DeviceUpdate](repeating: DeviceUpdate("u/d"), count: 4)
        updates[0].mutedTopics = (0..<DeviceUpdate.topicsMax).map { Array("\($0)".utf8) }
        updates[1].mutedTopics = [[97]]
        updates[2].endedTopics = [[UInt8](repeating: 97, count: 256)]
        updates[3].unmutedTopics = [[]]
        #expect(refusals(.updating(updates)) == ["1 bad-field", "2 bad-field", "3 bad-field"])
    }

    @Test(arguments: [false, true]) mutating func devicesWithoutTokensCountAgainstLimits(isOfProducer: Bool) {
        var settings = OwnerSettings(apps: ["shop"])
        settings.deviceTokensMax = isOfProducer ? 9 : 1
        owner = OwnerDriver(settings: settings)
        owner.adopt([Shard.registry])
        var input = DeviceInput(
            origin: 1, .update([DeviceUpdate("u/d"), DeviceUpdate("v/d"), DeviceUpdate("u/d", token: "s")]))
        (input.producer, input.tokensMax) = ([1], isOfProducer ? 1 : 9)
        #expect(refusals(.devices(input)) == [isOfProducer ? "1 producer-limit" : "1 overloaded"])
        send(.signingOut("u/", ends: false))
        #expect(table.load == 0 && table.producerUsage[[1]] == 0)
    }

    @Test mutating func aProfileAgesOutUnlessItsTokenIsInUse() {
        send(.updating([DeviceUpdate("u/d", token: "s", topics: ["a"]), DeviceUpdate("v/d", topics: ["a"])]))
        for _ in 0..<2 {
            owner.wait(milliseconds: 100 * 86_400_000)
            send(.deviceTokenUsed(CoreDriver.startToken("s")))
        }
        owner.wait(milliseconds: 600_000)
        #expect(topics("u/d") == ["a"] && topics("v/d") == nil)
    }

    @Test mutating func oneKindOfTokenIsRemovedWithoutNamingIt() {
        var update = DeviceUpdate("u/d", token: "s", topics: ["a"])
        update.tokens.append(DeviceUpdate.Token(Destination(kind: .ordinaryToken, app: 0, address: [1])))
        send(.updating([update]))
        let removal = DeviceInput(origin: 1, .removeTokens(DeviceName("u/"), kind: .startToken, attributesType: []))
        #expect(send(.devices(removal)).replies == [.devices(.removed(devices: 1, tokens: 1))])
        #expect(table.tokens(of: update.name).map(\.destination.kind) == [.ordinaryToken] && topics("u/d") == ["a"])
    }

    @Test mutating func pagesListEachDeviceOnceAndTheirCursorEndsWithTheOwner() throws {
        send(.updating((0..<6).map { DeviceUpdate("u\($0 % 2)/d\($0)", topics: $0 < 5 ? ["a"] : []) }))
        var query = DeviceQuery(app: 0)
        (query.topic, query.limit) = (Array("a".utf8), 3)
        let first = list(query)
        query.cursor = try #require(first?.next)
        let second = list(query)
        #expect(first?.total == 5 && first?.devices.count == 3 && second?.next == nil)
        #expect(second?.devices.map(\.name) == [DeviceName("u1/d3"), DeviceName("u0/d4")])
        owner.adopt([Shard.registry], epoch: 2)
        #expect(send(.devices(DeviceInput(origin: 1, .list(query)))).refusals == ["bad-field"])
        (query.cursor, query.user) = (0, Array("u1".utf8))
        #expect(list(query)?.total == 2)
    }

    @Test(arguments: [false, true]) mutating func aLargeBatchSpansTurns(losesShard: Bool) {
        let wide = (0..<8).map { String(repeating: "\($0)", count: DeviceUpdate.topicBytesMax) }
        let count = 800
        let first = owner.send(.updating((0..<count).map { DeviceUpdate("/d\($0)", topics: wide) }))
        #expect((1..<count).contains(first.writes.count) && owner.core.nextDeadline == owner.now.boot)
        guard !losesShard else { return #expect(owner.adopt([Shard.registry], epoch: 2).refusals == ["shard-moves"]) }
        #expect(send(.tick).replies == [.devices(.updated(accepted: count, created: count, refused: []))])
    }

    @Test mutating func fieldsOfALaterReleaseSurviveAnUpdate() {
        let row = DeviceProfile(laterFields: [1, 2]).row(of: DeviceName("u/d"), app: "shop")
        #expect(owner.core.registry.observe(row) == nil)
        let written = send(.updating([DeviceUpdate("u/d", topics: ["a"])])).writes
        #expect(written.map { DeviceProfile.decode($0.content)?.laterFields } == [[1, 2]])
    }

    @Test mutating func profilesOfAnUnconfiguredAppAreLoadedWhenItIsAdded() {
        send(.updating([DeviceUpdate("u/d", topics: ["a"])]))
        let reader = OwnerCore(settings: OwnerSettings(apps: []))
        reader.observe(registry: owner.rows(of: Shard.registry), isWhole: true)
        reader.loader.useApps(of: OwnerSettings(apps: ["shop"]), now: owner.now)
        reader.loader.adoptUnread(firstApp: 0, now: owner.now)
        #expect(reader.registry.table.slots(following: Array("a".utf8), app: 0).count == 1)
    }

    @Test mutating func readersListOnlyDevicesThatGainSomething() {
        let reader = OwnerCore(settings: OwnerSettings(apps: ["shop"]))
        send(.updating(["a", "b", "c"].map { DeviceUpdate("u/\($0)", topics: ["a"]) }))
        reader.observe(registry: owner.rows(of: Shard.registry), isWhole: true)
        let updates = [DeviceUpdate("u/a", token: "s"), .init("u/b", topics: ["b"]), .init("u/c", topics: [])]
        reader.observe(registry: send(.updating(updates)).writes.map(\.content))
        #expect(reader.registry.takeChangedDevices() == [DeviceName("u/a"), DeviceName("u/b")])
    }
}
