import CarillonCoreFixtures
import CarillonDelivery
import CarillonPrimitives
import Codes
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonDevices
@testable import CarillonOwner

/// A CSV import replaces the tokens of an earlier import, and no others.
@Suite struct ImportedTokenTests {
    private let name = DeviceName("u/d")
    private var owner = OwnerDriver()

    private var tokens: [String] {
        owner.core.registry.table.tokens(of: name).map { String(decoding: $0.destination.address, as: UTF8.self) }
    }

    init() { owner.adopt([Shard.registry]) }

    /// Returns the fields that were ignored.
    @discardableResult private mutating func send(_ update: DeviceUpdate, isImport: Bool) -> [String] {
        var input = DeviceInput(origin: 1, .update([update]))
        input.keepsOwners = isImport
        let replies = (owner.send(.devices(input)) + owner.commitAll()).replies
        guard case .devices(.updated(_, _, let refused, _))? = replies.first else { return ["no response"] }
        return refused.map { $0.fault.place }
    }

    @Test(arguments: ["new", "old"], [false, true])
    mutating func aRegisteredTokenStays(registered: String, isForAllTypes: Bool) {
        send(DeviceUpdate("u/d", token: "old"), isImport: true)
        var registration = DeviceUpdate("u/d", token: registered)
        if isForAllTypes { registration.tokens[0].attributesType = [] }
        registration.traits.osVersion = Array("18.2".utf8)
        send(registration, isImport: false)
        var row = DeviceUpdate("u/d", token: "other", topics: ["red"])
        row.traits.osVersion = Array("17.0".utf8)
        #expect(send(row, isImport: true) == ["start_token"])
        #expect(tokens == [registered])
        let profile = owner.core.registry.table.profile(of: name)
        #expect(profile?.topics == [Array("red".utf8)] && profile?.traits.osVersion == Array("18.2".utf8))
    }

    @Test mutating func anImportedTokenIsReplaced() {
        for token in ["first", "second"] { #expect(send(DeviceUpdate("u/d", token: token), isImport: true) == []) }
        #expect(tokens == ["second"])
    }

    @Test mutating func importingARegisteredTokenDoesNotMakeItReplaceable() {
        send(DeviceUpdate("u/d", token: "own"), isImport: false)
        #expect(send(DeviceUpdate("u/d", token: "own"), isImport: true) == [])
        send(DeviceUpdate("u/d", token: "other"), isImport: true)
        #expect(tokens == ["own"])
    }
}
