import Foundation
import Testing

@testable import CarillonKit

/// State files of another release or another phone, and a launch without one.
extension KitTests {
    @Test func aStateFileOfRelease03OpensWholeAndKeepsItsID() async throws {
        let tests = URL(fileURLWithPath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
            .deletingLastPathComponent()
        let fixture = try Data(contentsOf: tests.appendingPathComponent("Fixtures/releases/0.3/kit-state.json"))
        let app = try await TestApp(signsIn: false)
        await app.terminate()
        try fixture.write(to: app.file)
        let texts = try [fixture, JSONEncoder().encode(Store(file: JSONStateFile(url: app.file)).state)].map {
            try JSONSerialization.data(withJSONObject: JSONSerialization.jsonObject(with: $0), options: .sortedKeys)
        }
        #expect(texts[0] == texts[1])
        app.user = "ana"
        try await app.launch()
        #expect(try app.kit.deviceID == JSON(parsing: fixture).device.string)
        #expect(try app.devices().first?.topics.array.map(\.string) == ["team.blue"])
    }

    /// With CARILLON_WRITE_GOLDEN=1 this first records the file if it is missing.
    @Test(arguments: ["0.4", "0.5", "0.6", "0.7", "0.8", "0.9", "0.10"])
    func aReleasedStateFileOpensWhole(release: String) async throws {
        let tests = URL(fileURLWithPath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
            .deletingLastPathComponent()
        let fixture = tests.appendingPathComponent("Fixtures/releases/\(release)/kit-state.json")
        let app = try await TestApp()
        if ProcessInfo.processInfo.environment["CARILLON_WRITE_GOLDEN"] != nil, (try? Data(contentsOf: fixture)) == nil
        {
            app.kit.setMuted(true, topic: app.topic)
            try await app.startLocally()
            app.kit.follow("team.blue")
            await app.advance(5)
            try Data(contentsOf: app.file).write(to: fixture)
        }
        await app.terminate()
        try Data(contentsOf: fixture).write(to: app.file)
        let texts = try [
            Data(contentsOf: fixture), JSONEncoder().encode(Store(file: JSONStateFile(url: app.file)).state),
        ]
        .map {
            try JSONSerialization.data(withJSONObject: JSONSerialization.jsonObject(with: $0), options: .sortedKeys)
        }
        #expect(texts[0] == texts[1])
    }

    @Test(arguments: [false, true]) func rule14ACopiedFileMakesASecondDevice(isLocked: Bool) async throws {
        let first = try await TestApp()
        first.kit.setNotificationToken(Data(UUID().uuidString.utf8))
        for topic in ["team.left", "staff"] { first.kit.follow(topic) }
        first.kit.unfollow("team.left")
        first.kit.setMuted(true)
        first.kit.setMuted(true, topic: first.topic)
        try await first.startLocally()
        let second = try await TestApp(signsIn: false)
        await second.terminate()
        try Data(contentsOf: first.file).write(to: second.file)
        (second.user, second.phone.startToken) = (first.user, nil)
        if isLocked { second.phone.identifier = nil }
        try await second.launch()
        await second.advance(5)
        #expect(second.sent.isEmpty == isLocked)
        if isLocked { second.phone.identifier = "unlocked" }
        await second.advance(5)
        let id: String = second.kit.deviceID
        try await second.launch()
        #expect(second.kit.deviceID == id && id != first.kit.deviceID)
        #expect(Set(second.sent.compactMap(\.device.string)) == [id])
        #expect(second.sent.compactMap(\.muted.bool) == [true])
        #expect(second.sent.compactMap(\.mute_topics[0].string) == [first.topic])
        #expect(second.reasons == [] && second.statuses == [])
        #expect(try first.devices().map(\.tokens.array.count).sorted() == [0, 2])
        #expect(try first.devices().map { $0.topics.array.map(\.string) } == [[first.topic], [first.topic]])
        try await first.expectDelivery()
    }

    @Test func rule14ALaunchBeforeTheFirstUnlockKeepsTheID() async throws {
        let app = try await TestApp()
        let (id, identifier) = (app.kit.deviceID, app.phone.identifier.take())
        try await app.launch()
        try await app.startLocally()
        app.phone.identifier = identifier
        await app.advance(5)
        #expect(app.kit.deviceID == id)
        #expect(app.updateTokens.count == 1)
    }

    @Test(arguments: [false, true]) func workThatWaitsForASignInIsLoggedOnce(signsIn: Bool) async throws {
        let app = try await TestApp(signsIn: signsIn)
        await app.advance(2)
        app.phone.process.foreground?()
        await app.advance(2)
        #expect(app.phone.logged.map { $0.contains("signIn") } == (signsIn ? [] : [true]))
    }
}
