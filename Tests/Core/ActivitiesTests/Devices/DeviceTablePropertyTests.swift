import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonDevices
@testable import CarillonOwner

/// Compares the tables of the registry's owner and of a reader with a simple model, under random changes.
@Suite struct DeviceTablePropertyTests {
    private struct Model {
        var tokens: [DeviceName: Destination] = [:]
        var topics: [DeviceName: [[UInt8]]] = [:]

        var names: Set<DeviceName> { Set(tokens.keys).union(topics.keys) }
        var followers: Set<DeviceName> { Set(topics.filter { $0.value.contains(topic) }.keys) }

        mutating func change(_ dice: inout Dice, _ registry: DeviceRegistry) -> OwnerInput {
            let text = ["", "u", "v", "w"][Int(dice.below(4))] + "/d\(dice.below(4))"
            let name = DeviceName(text)
            if dice.chance(percent: 20) {
                (tokens[name], topics[name]) = (nil, nil)
                return .signingOut(text, ends: false)
            }
            if dice.chance(percent: 60) {
                let update = DeviceUpdate(text, topics: [["a"], ["b"], ["a", "b"]][Int(dice.below(3))])
                topics[name] = update.topics
                return .updating([update])
            }
            let update = DeviceUpdate(text, token: "s\(dice.below(20))")
            // A former guest who returns gets a profile for that name.
            if !names.contains(name), registry.signOuts.formerGuest(of: name) != nil { topics[name] = [] }
            for (holder, token) in tokens where token == update.tokens[0].destination && holder != name {
                // A sign-out under a new device ID also covers the earlier installation.
                let registeredAt = registry.table.tokens(of: holder)[0].registeredAtMilliseconds
                let hasLeft = holder.device != name.device && registeredAt < registry.signOuts.all[name]?.stopsUpTo ?? 0
                if holder.user.isEmpty || holder.user == name.user, !hasLeft {
                    let all = Set((topics[name] ?? []) + (topics[holder] ?? []))
                    topics[name] = all.sorted { $0.lexicographicallyPrecedes($1) }
                }
                (tokens[holder], topics[holder]) = (nil, nil)
            }
            tokens[name] = update.tokens[0].destination
            return .updating([update])
        }
    }

    private static let topic: [UInt8] = Array("a".utf8)

    @Test(arguments: [1, 2, 3] as [UInt64]) func tablesAndCursorsFollowTheModel(seed: UInt64) {
        var (dice, model, owner) = (Dice(seed: seed), Model(), OwnerDriver())
        owner.adopt([Shard.registry])
        let reader = OwnerCore(settings: OwnerSettings(apps: ["shop"]))
        var cursor = TopicCursor()
        var owed: Set<DeviceName> = []
        for step in 1...300 {
            let change = model.change(&dice, owner.core.registry)
            reader.observe(registry: (owner.send(change) + owner.commitAll()).writes.map(\.content))
            if step % 41 == 0 { reader.observe(registry: owner.rows(of: Shard.registry), isWhole: true) }
            let found = reader.registry.table.devices(following: Self.topic, app: 0, cursor: &cursor, atMost: 1)
            #expect(model.followers.isSuperset(of: found))
            owed = owed.intersection(model.followers).subtracting(found)
            guard cursor.isFinished else { continue }
            #expect(owed.isEmpty)
            (cursor, owed) = (TopicCursor(), model.followers)
            for core in [owner.core, reader] { compare(core.registry.table, with: model) }
        }
    }

    private func compare(_ table: DeviceTable, with model: Model) {
        let names = model.names
        #expect(Set(table.someDevices(99)) == names && table.load == names.count && table.count == model.tokens.count)
        #expect(table.slots(following: Self.topic, app: 0).count == model.followers.count)
        #expect(model.tokens.allSatisfy { table.owner(of: $0.value) == $0.key })
        #expect(names.allSatisfy { table.profile(of: $0)?.topics == model.topics[$0] })
        let user = DeviceName("u/")
        #expect(Set(table.devices(matching: user)) == names.filter { $0.user == user.user })
    }

    @Test func aSlotSetStaysOrderedWhileItsRunsSplitAndEmpty() {
        var (dice, set, model) = (Dice(seed: 1), SlotSet(), Set<Int>())
        for _ in 0..<3 {
            for _ in 0..<1_500 {
                let slot = Int(dice.below(3_000))
                set.insert(slot)
                model.insert(slot)
            }
            let gap = Int(dice.below(1_500))
            for slot in gap..<gap + 1_500 { set.remove(slot) }
            model.subtract(gap..<gap + 1_500)
            #expect(set.count == model.count && set.page(from: 0, atMost: .max).slots == model.sorted())
            #expect(set.page(from: gap, atMost: 0).next == model.filter { $0 >= gap }.min())
        }
    }
}
