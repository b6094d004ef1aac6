import Foundation
import Testing

@testable import CarillonKit

/// A phone with its own clock, whose server accepts everything.
@MainActor private final class DormantPhone: Phone, ActivitySource, StateFile {
    let attributesType: String = "Match"
    let startToken: String? = "START_TOKEN"
    let settings: PhoneSettings
    var now = Date(timeIntervalSince1970: 1_767_225_600)
    var activities: [ActivitySnapshot] = []
    private var timers: [(due: Date, action: @MainActor () -> Void)] = []
    private var state = Store.State(device: "DEVICE", user: "USER")

    init(osVersion: String) {
        settings = PhoneSettings(
            osVersion: osVersion, language: "en", environment: .sandbox, activitiesEnabled: true, frequentUpdates: true)
    }

    func observe(foreground: @escaping @MainActor () -> Void, settings: @escaping @MainActor () -> Void) {}
    func observe(newActivity: @escaping @MainActor () -> Void, startToken: @escaping @MainActor (String) -> Void) {}
    func observe(activity id: String, _ handler: @escaping @MainActor (ActivityChange) -> Void) {}
    func after(_ seconds: TimeInterval, _ action: @escaping @MainActor () -> Void) {
        timers.append((now + seconds, action))
    }
    func beginBackgroundTask() -> @MainActor () -> Void { {} }
    func random(in range: ClosedRange<Double>) -> Double { range.lowerBound }
    func remove(activity id: String) async {}
    func show(_ content: CardContent, in id: String) async {}
    func read() -> Store.State? { state }
    func write(_ state: Store.State) { self.state = state }

    /// Runs the app for 30 s with only this card, and returns its requests.
    func launch(with card: CarillonCard) async throws -> [[String: Any]] {
        let token: String? = card.channel ? nil : "UPDATE_TOKEN"
        activities = [ActivitySnapshot(id: card.activity, card: card, state: .running, token: token)]
        timers = []
        var requests: [[String: Any]] = []
        let kit = Carillon(phone: self, file: self, isDirect: true) { request in
            let body = try JSON(parsing: request.body ?? Data())
            requests.append(["path": request.path, "body": body.value ?? NSNull()])
            let results: [String] = body.then.array.map { _ in #"{"status":200,"body":{"keep":true}}"# }
            let response: String = #"{"keep":true,"then":[\#(results.joined(separator: ","))]}"#
            return CarillonResponse(status: 200, body: Data(response.utf8))
        }
        kit.onError = { Issue.record($0) }
        kit.launch(sources: [self])
        for _ in 0..<30 {
            await kit.finishWork()
            now += 1
            let due = timers.filter { $0.due <= now }
            timers = timers.filter { $0.due > now }
            for timer in due { timer.action() }
        }
        await kit.finishWork()
        return requests
    }
}

/// The phones of the match-day benchmark send what the kit sends, if its app last ran a week ago for another match.
@MainActor struct MatchDayRequestsTests {
    private let benchmark: JSON

    init() throws {
        let tests = URL(fileURLWithPath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
            .deletingLastPathComponent()
        let file: URL = tests.appendingPathComponent("Benchmarks/MatchDay/kit_requests.json")
        benchmark = try JSON(parsing: Data(contentsOf: file))
    }

    @Test(arguments: [true, false]) func aPhoneIsSilentExactlyWhenTheBenchmarksIs(onChannel: Bool) async throws {
        let limit: Int = try #require(benchmark.silent_within_ms.int)
        let prompt: String = try onChannel ? "[]" : text(benchmark.only_token.value)
        let late: String = try text(onChannel ? benchmark.on_channel.value : benchmark.with_token.value)
        for age in [0, limit, -limit] {
            #expect(try await requests(onChannel: onChannel, labelAge: age) == prompt)
        }
        for age in [limit + 1, -limit - 1, nil] {
            #expect(try await requests(onChannel: onChannel, labelAge: age) == late)
        }
    }

    /// `labelAge` is in milliseconds, and nil for a label without a time.
    private func requests(onChannel: Bool, labelAge: Int?) async throws -> String {
        let phone = DormantPhone(osVersion: onChannel ? "18.2" : "17.6")
        _ = try await phone.launch(
            with: CarillonCard(activity: "match-0", instance: 1, generation: 1, channel: onChannel))
        phone.now += 7 * 24 * 3_600
        var card = CarillonCard(activity: "match-1", instance: 1, generation: 1, channel: onChannel)
        card.sentAtMilliseconds = labelAge.map { Int64(phone.now.timeIntervalSince1970) * 1_000 - Int64($0) }
        return try text(await phone.launch(with: card))
    }

    private func text(_ requests: Any?) throws -> String {
        let data: Data = try JSONSerialization.data(withJSONObject: requests ?? [], options: .sortedKeys)
        return String(decoding: data, as: UTF8.self)
    }
}
