import LiveActivity
import Testing

@testable import Wire

/// Every field of a device passes through every JSON form, and the released forms keep their bytes.
@Suite struct DeviceTraitsTests {
    private func entry(_ traits: DeviceTraits) throws -> DeviceList.Entry {
        try #require(DeviceList(["devices": .array([.object(traits.listed(around: []))])]).devices.first)
    }

    private func record(_ traits: DeviceTraits) -> TransferRecord {
        var device = TransferRecord.Device()
        (device.app, device.device, device.traits) = ("a", Array("d".utf8), traits)
        return .device(device)
    }

    @Test func everyPropertyIsAField() {
        let properties: [String] = Mirror(reflecting: DeviceTraits()).children.compactMap(\.label)
        #expect(properties == DeviceTraits.fields.map { "\($0)" })
    }

    @Test(arguments: DeviceTraits.fields) func aFieldSurvivesEveryForm(field: DeviceTraits.Field) throws {
        var device = DeviceRegistration(device: "d")
        func check<Value: Equatable>(
            _ given: WritableKeyPath<DeviceRegistration, Value?>, _ listed: (DeviceList.Entry) -> Value?, _ value: Value
        ) throws {
            device[keyPath: given] = value
            #expect(device[keyPath: given] == value)
            #expect(listed(try entry(device.traits)) == value)
        }
        // A field that the Swift client lacks does not compile here.
        switch field {
        case .osVersion: try check(\.osVersion, { $0.osVersion }, "18.2")
        case .language: try check(\.language, { $0.language }, "de")
        case .activitiesEnabled: try check(\.activitiesEnabled, { $0.activitiesEnabled }, false)
        case .frequentUpdates: try check(\.frequentUpdates, { $0.frequentUpdates }, true)
        case .muted: try check(\.muted, { $0.muted }, true)
        }
        let traits: DeviceTraits = device.traits
        #expect(DeviceTraits.fields.filter { traits[$0] != nil } == [field])
        #expect(try DeviceLine(device.line).traits == traits)
        #expect(try entry(traits).traits == traits)
        #expect(try TransferRecord(record(traits).line) == record(traits))
    }

    @Test func anUpdateKeepsMissingFieldsAndClearsEmptyOnes() throws {
        var traits: DeviceTraits = DeviceRegistration(device: "d", osVersion: "18", language: "de").traits
        traits.apply(try DeviceLine(DeviceRegistration(device: "d", language: "").line).traits)
        #expect(traits == DeviceRegistration(device: "d", osVersion: "18").traits)
    }

    @Test func releasedFormsKeepTheirBytes() {
        var device = DeviceRegistration(device: "d", osVersion: "18", language: "de")
        (device.activitiesEnabled, device.frequentUpdates) = (true, false)
        let fields: String =
            #""device":"d","os_version":"18","language":"de","activities_enabled":true,"frequent_updates":false"#
        #expect(device.line == Array("{\(fields)}".utf8))
        #expect(record(device.traits).line == Array(#"{"type":"device","app":"a",\#(fields)}"#.utf8))
        let topics = JSONValue.Member("topics", .array([]))
        let released: [JSONValue.Member] = [
            .init("os_version", .string("")), .init("language", .string("")), topics,
            .init("activities_enabled", .null), .init("frequent_updates", .null),
        ]
        #expect(DeviceTraits().listed(around: [topics]).filter { released.contains($0) } == released)
    }
}
