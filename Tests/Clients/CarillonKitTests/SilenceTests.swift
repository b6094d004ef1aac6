import Foundation
import Testing

@testable import CarillonKit

/// An app that last ran a week ago, while a match was on. A test launches it again with the next match's card.
@MainActor private final class Fan: Phone, ActivitySource, StateFile {
    let attributesType: String = "T"
    var now = Date(timeIntervalSince1970: 1_800_000_000)
    var activities: [ActivitySnapshot] = []
    var startToken: String? = "aa"
    var language: String = "en"
    var stored: Store.State?
    var requests: [CarillonRequest] = []
    var tokenStatus: Int = 200
    var onChange: (@MainActor () -> Void)?
    var foreground: (@MainActor () -> Void)?
    private(set) var timers: [(due: Date, action: @MainActor () -> Void)] = []
    private(set) var kit: Carillon?

    init() async {
        show("earlier")
        await launch()
        (requests, activities, now) = ([], [], now + 7 * 24 * 3_600)
    }

    /// Adds a card whose start left `delay` seconds ago, or has no time.
    func show(_ name: String, delay: Double? = 1, generation: Int = 1, channel: Bool = true, token: String? = nil) {
        var card = CarillonCard(activity: name, instance: 1, generation: generation, channel: channel)
        card.sentAtMilliseconds = delay.map { Int64((now.timeIntervalSince1970 - $0) * 1_000) }
        activities.append(ActivitySnapshot(id: UUID().uuidString, card: card, state: .running, token: token))
    }

    /// Whether the only request so far had nothing but this update token.
    func hasSentOnly(token: String) -> Bool { requests.count == 1 && hasSent(#""token":"\#(token)""#) }

    func launch(then change: () -> Void = {}) async {
        timers = []
        kit = Carillon(phone: self, file: self) { [weak self] request in
            self?.requests.append(request)
            let status: Int = request.path.hasSuffix("/tokens") ? self?.tokenStatus ?? 200 : 200
            let body: String = status == 200 ? #"{"keep":true}"# : #"{"code":"CRL-P112"}"#
            return CarillonResponse(status: status, body: Data(body.utf8))
        }
        kit?.launch(sources: [self])
        kit?.signIn(user: "ann")
        await kit?.finishWork()
        change()
        await run()
    }

    func run() async {
        for _ in 0..<35 {
            now += 1
            let due = timers.filter { $0.due <= now }
            timers.removeAll { $0.due <= now }
            for timer in due { timer.action() }
            await kit?.finishWork()
        }
    }

    func hasSent(_ text: String) -> Bool {
        requests.contains { String(decoding: $0.body ?? Data(), as: UTF8.self).contains(text) }
    }

    var settings: PhoneSettings {
        .init(
            osVersion: "18", language: language, environment: .sandbox, activitiesEnabled: true, frequentUpdates: true)
    }

    func random(in range: ClosedRange<Double>) -> Double { range.lowerBound }
    func observe(foreground: @escaping @MainActor () -> Void, settings: @escaping @MainActor () -> Void) {
        self.foreground = foreground
    }
    func observe(newActivity: @escaping @MainActor () -> Void, startToken: @escaping @MainActor (String) -> Void) {
        onChange = newActivity
    }
    func observe(activity id: String, _ handler: @escaping @MainActor (ActivityChange) -> Void) {}
    func after(_ seconds: TimeInterval, _ action: @escaping @MainActor () -> Void) {
        timers.append((now + seconds, action))
    }
    func beginBackgroundTask() -> @MainActor () -> Void { {} }
    func remove(activity id: String) async { activities.removeAll { $0.id == id } }
    func show(_ content: CardContent, in id: String) async {}
    func read() throws -> Store.State? {
        try stored.map { try JSONDecoder().decode(Store.State.self, from: JSONEncoder().encode($0)) }
    }
    func write(_ state: Store.State) { stored = state }
}

@MainActor struct SilenceTests {
    @Test(arguments: [0, 5, -5] as [Double]) func aPromptCardCausesNoRequestUntilTheAppOpens(delay: Double) async {
        let fan = await Fan()
        fan.show("match", delay: delay)
        await fan.launch()
        #expect(fan.requests.isEmpty && fan.timers.isEmpty)
        fan.foreground?()
        await fan.run()
        #expect(["match", "start_token", "ended"].allSatisfy(fan.hasSent))
    }

    @Test func aCardThatIOSListsLateCausesNoRequest() async {
        let fan = await Fan()
        await fan.launch { fan.show("match") }
        #expect(fan.requests.isEmpty)
    }

    @Test func aPromptCardsTokenIsSentAloneUntilASecondCardComes() async {
        let fan = await Fan()
        fan.show("match", channel: false, token: "cc")
        await fan.launch()
        #expect(fan.hasSentOnly(token: "cc") && fan.timers.isEmpty)
        fan.now += 3_600
        fan.show("other", channel: false, token: "dd")
        fan.onChange?()
        await fan.run()
        #expect([#""activity":"match""#, #""activity":"other""#, "start_token", "ended"].allSatisfy(fan.hasSent))
    }

    @Test(arguments: [false, true]) func aListOfSeveralCardsIsCorrectedWithAToken(isOnChannel: Bool) async {
        let fan = await Fan()
        for name in ["a", "b"] { fan.show(name, delay: nil) }
        await fan.launch()
        (fan.requests, fan.activities, fan.now) = ([], [], fan.now + 7 * 24 * 3_600)
        fan.show("match", channel: isOnChannel, token: isOnChannel ? nil : "cc")
        await fan.launch()
        #expect(isOnChannel ? fan.requests.isEmpty : fan.hasSent(#""activity":"match""#))
    }

    @Test(arguments: [400, 503]) func aTokenThatFailsEndsTheSilence(status: Int) async {
        let fan = await Fan()
        fan.tokenStatus = status
        fan.show("match", channel: false, token: "cc")
        await fan.launch()
        #expect(fan.hasSent(#""activity":"match""#))
    }

    @Test func aRunningAppReportsACardWhoseTokenDoesNotCome() async {
        let fan = await Fan()
        await fan.launch()
        (fan.requests, fan.now) = ([], fan.now + 3_600)
        fan.show("match", channel: false)
        fan.onChange?()
        await fan.run()
        #expect(fan.hasSent(#""activity":"match""#))
    }

    @Test func tokensDoNotPutOffTheRefreshBeyond30Days() async {
        let fan = await Fan()
        for week in 1...5 {
            fan.show("match-\(week)", channel: false, token: "0\(week)")
            await fan.launch()
            #expect(week < 5 ? fan.hasSentOnly(token: "0\(week)") : fan.hasSent("start_token"))
            (fan.requests, fan.activities, fan.now) = ([], [], fan.now + 7 * 24 * 3_600)
        }
    }

    @Test func theNextLaunchReportsTheCard() async {
        let fan = await Fan()
        fan.show("match")
        await fan.launch()
        await fan.launch()
        #expect(fan.hasSent("match"))
    }

    @Test(arguments: [
        "late", "early", "no time", "no token", "generation 2", "second card", "same name", "start token", "language",
        "sign-out", "recent list", "swipe", "was full", "30 days",
    ])
    func anyNewsIsReported(news: String) async {
        let fan = await Fan()
        switch news {
        case "second card": fan.show("other")
        case "start token": fan.startToken = "bb"
        case "language": fan.language = "de"
        case "sign-out": fan.stored?.signOutAcceptedAt = fan.now - 23 * 3_600
        case "recent list": await fan.launch()
        case "30 days": fan.now += 23 * 24 * 3_600
        case "swipe", "same name", "was full":
            for name in news == "was full" ? ["a", "b", "c", "d", "e"] : [news == "swipe" ? "a" : "match"] {
                fan.show(name, delay: nil)
            }
            await fan.launch()
            (fan.activities, fan.now) = ([], fan.now + (news == "swipe" ? 1 : 9) * 3_600)
        default: break
        }
        let delay: Double? = news == "no time" ? nil : ["late": 5.1, "early": -5.1][news] ?? 1
        fan.show("match", delay: delay, generation: news == "generation 2" ? 2 : 1, channel: news != "no token")
        fan.requests = []
        await fan.launch()
        #expect(fan.hasSent(#""activity":"match""#))
    }

    @Test func theTimeIsReadFromBothLabelsAndIsNoPartOfACardsIdentity() throws {
        let json = #"{"activity":"a/7","instance":1,"generation":1,"channel":true,"sent_at_ms":77}"#
        var text: String = "app://a#b&carillon_sent_at_ms=77&carillon=1:1:channel:a%2F7"
        for card in [try JSONDecoder().decode(CarillonCard.self, from: Data(json.utf8)), text.carillonCard] {
            #expect(card?.sentAtMilliseconds == 77)
            #expect(card == CarillonCard(activity: "a/7", instance: 1, generation: 1, channel: true))
        }
        text.carillonCard = nil
        #expect(text == "app://a#b")
    }
}
