import CarillonClockLiterals
import CarillonCoreTypes
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonDevices

/// The two authorization switches in a profile's row.
@Suite struct DeviceSwitchTests {
    private static let values: [Bool?] = [nil, false, true]

    @Test(arguments: values, values) func bothReadersFindTheSwitches(enabled: Bool?, frequent: Bool?) {
        for count in [0, 1, 300] {
            var profile = DeviceProfile()
            profile.traits.language = [100, 101]
            (profile.traits.activitiesEnabled, profile.traits.frequentUpdates) = (enabled, frequent)
            profile.topics = (0..<count).map { Array("topic.\($0)".utf8) }
            if count == 1 { (profile.cards, profile.cardsReportedAt) = ([ReportedCard(activity: [97])], 5) }
            let row = profile.row(of: DeviceName(app: 0, user: [117], device: [100]), app: "shop")
            #expect(DeviceProfile.decode(row) == profile)
            let table = DeviceTable()
            table.put(profile: row, profile, app: 0)
            let name = DeviceName(app: 0, user: [117], device: [100])
            let candidate = table.candidate(name, attributesType: []) ?? StartCandidate()
            profile.topics = []
            #expect(table.profileWithoutTopics(of: name) == profile)
            #expect(table.cardFields(of: candidate)?.cards ?? [] == profile.cards)
            #expect(table.cardFields(of: candidate)?.cardsReportedAt ?? 0 == profile.cardsReportedAt)
            #expect(candidate.activitiesEnabled == enabled)
        }
    }
}
