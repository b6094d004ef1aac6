import CarillonAPI
import CarillonOverview
import LiveActivity
import Testing
import Wire

@testable import CarillonPages

/// `why` leads with the decision about each card, and the console's lists say what they lack.
@Suite struct CardStatusTests {
    private typealias Answer = (isWell: Bool, text: String, json: JSONValue)

    private func merged(_ base: JSONValue, _ more: JSONValue) -> JSONValue {
        .object((base.object ?? []).filter { more[$0.name] == nil } + (more.object ?? []))
    }

    private func match(_ more: JSONValue) -> JSONValue {
        merged(["name": "match", "event": "update", "outcome": "apns_accepted", "on_channel": 300], more)
    }

    private func row(_ card: JSONValue, key: JSONValue = [:]) -> JSONValue {
        ["name": match(key), "card": merged(["user": "ann", "device": "new"], card)]
    }

    private func why(_ document: JSONValue) -> Answer {
        let whole: JSONValue = merged(["is_whole": true, "time_ms": 60_000], document)
        return PlainAnswer.why("ann", [NodeResponse(name: "n1", result: .success(whole))])
    }

    private func why(card: JSONValue, key: JSONValue = [:], device: JSONValue = [:]) -> Answer {
        why(["found": [row(card, key: key)], "devices": [merged(["user": "ann", "device": "new"], device)]])
    }

    private func expect(_ found: Answer, isWell: Bool, _ words: String, at place: SourceLocation = #_sourceLocation) {
        #expect(
            found.isWell == isWell && found.text.prefix { $0 != "\n" }.contains(words), "\(found.text)",
            sourceLocation: place)
    }

    @Test func eachReasonHasItsWordsAndExitStatus() {
        let fine: [String: String] = [
            "shown": "APNs accepted", "scheduled": "scheduled for", "starting": "queued", "renewing": "renewed",
            "awaiting-phone": "not confirmed", "replacing": "being replaced", "ended-by-app": "The app has",
            "ended-by-producer": "A producer", "replaced": "newer card", "unfollowed": "no longer follows",
            "activity-ended": "has ended",
        ]
        let causes: [String: String] = [
            "no-update-token": "Allow", "start-lost": "did not arrive", "time-limit": "8 hours",
            "token-lost": "no longer registered", "no-start-token": "push-to-start", "refused": "rejected",
            "limited": "hourly", "too-late": "no longer takes", "activities-off": "turned off",
            "dismissed": "The user dismissed", "not-in-audience": "no card", "signed-out": "signed out",
            "phone-full": "five running cards", "of-a-later-release": "status of-a-later-release",
        ]
        for (reason, words) in Array(fine) + Array(causes) {
            expect(why(card: ["reason": .string(reason)]), isWell: fine[reason] != nil, words)
        }
    }

    @Test func theEventLayerAndTheRegistryAddWhatTheyKnow() {
        let onChannel: JSONValue = ["reason": "shown", "is_on_channel": true]
        expect(why(card: ["reason": "shown", "stale_at_ms": 30_000]), isWell: false, "stale for 30 s")
        expect(why(card: onChannel, key: ["unsent_ms": 20_000]), isWell: false, "pending for 20 s")
        expect(why(card: onChannel, key: ["is_channel_lost": true]), isWell: false, "was lost")
        expect(why(card: ["reason": "shown"], key: ["is_channel_lost": true]), isWell: true, "APNs accepted")
        expect(why(card: onChannel, device: ["signed_out_at_ms": 1]), isWell: false, "only the app can end it")
        expect(why(card: ["reason": "scheduled"], device: ["activities_enabled": false]), isWell: false, "turned off")
    }

    @Test func onlyTheUserOfAFrozenCardHearsOfTheLostChannel() {
        let cards: JSONValue = ["cause": "channel-lost", "count": 200, "repair": "reset-remove"]
        let key: JSONValue = [
            "is_channel_lost": true, "frozen": [cards], "outcome": "failed", "reason": "ChannelNotRegistered",
        ]
        let later: Answer = why(card: ["reason": "shown", "is_on_channel": true], key: key)
        #expect(later.isWell && !later.text.contains("lost"), "\(later.text)")
        let earlier: Answer = why(
            card: ["reason": "shown", "is_on_channel": true, "frozen_by": "channel-lost"], key: key)
        expect(earlier, isWell: false, "The card of match no longer changes")
        #expect(earlier.text.contains("`carillon card restart --user ann --device new match`"))
    }

    @Test func anEndThatMissedCardsIsAProblemOnceTheyAreFrozen() {
        let ended: JSONValue = ["kind": "activity", "event": "end", "on_channel": 0, "start_counts": ["overdue": 3]]
        let slow: Answer = why(["names": [match(ended)]])
        #expect(slow.isWell && slow.text.contains("3 cards had no update token"), "\(slow.text)")
        let frozen: JSONValue = ["frozen": [["cause": "no-update-token", "count": 3, "repair": "too-late"]]]
        expect(why(["names": [match(merged(ended, frozen))]]), isWell: false, "3 cards of match no longer change and")
        let card: JSONValue = ["reason": "activity-ended", "frozen_by": "no-update-token"]
        expect(why(card: card, key: merged(ended, frozen)), isWell: false, "missed the end")
    }

    @Test func aChannelCardIsCertainOnlyIfThePhoneListsIt() {
        expect(why(card: ["reason": "shown", "is_on_channel": true]), isWell: true, "the card is unconfirmed")
        let listed: JSONValue = ["reason": "shown", "is_on_channel": true, "reported_at_ms": 1]
        expect(why(card: listed), isWell: true, "The card is subscribed on a channel.")
    }

    @Test func aSilentPhoneOnAChannelIsNormal() {
        let card: JSONValue = ["reason": "awaiting-phone", "is_on_channel": true, "reported_at_ms": 1]
        let start: JSONValue = ["name": match([:]), "start": ["user": "ann", "device": "new", "state": "channel"]]
        let found: Answer = why(["found": [row(card), start], "devices": [["user": "ann", "device": "new"]]])
        expect(found, isWell: true, "That is normal. APNs accepted")
    }

    @Test func theUnrelatedTopicsOfAnOlderNodeAreLeftOut() {
        let found: Answer = why([
            "devices": [["user": "ann", "device": "new", "seen_at_ms": 1]],
            "topics_in_use": [["activity": "line/u5", "topic": "line.u2"]],
        ])
        #expect(found.text.contains("has no activity") && !found.text.contains("line"))
    }

    @Test func aDeviceWithALoweredPriorityIsNamed() {
        let found = why(card: ["reason": "shown"], key: ["priority_10_count": 22, "priority_lowered_devices": 1])
        #expect(found.text.contains("lowered to priority 5 for 1 device"))
    }

    @Test func demotionIsNamedOnlyWhereItHappens() {
        let busy: String = why(card: ["reason": "shown"], key: ["priority_10_count": 90]).text
        #expect(busy.contains("phone's budget") && !busy.contains("priority_10_per_hour"))
        #expect(
            why(card: ["reason": "shown"], key: ["priority_10_count": 9, "priority_10_per_hour": 9]).text.contains(
                "demotes"))
    }

    @Test(arguments: [1, 3] as [Int64]) func aLostTokenCountsOnlyOnTheNewestInstallation(seenAt: Int64) {
        let devices: JSONValue = [
            ["user": "ann", "device": "a", "seen_at_ms": .integer(seenAt)],
            ["user": "ann", "device": "new", "seen_at_ms": 2],
        ]
        let found: Answer = why([
            "devices": devices, "found": [row(["device": "a", "reason": "token-lost"]), row(["reason": "shown"])],
        ])
        expect(found, isWell: seenAt == 1, seenAt == 1 ? "Device new:" : "Device a:")
    }

    @Test(arguments: [0, 1] as [Int64]) func aFormerDeviceIDIsAnEarlierInstallation(seenAt: Int64) {
        let devices: JSONValue = [
            ["user": "ann", "device": "old", "seen_at_ms": .integer(seenAt), "has_start_token": false],
            ["user": "ann", "device": "new", "seen_at_ms": 2],
        ]
        let found: Answer = why([
            "devices": devices, "found": [row(["device": "old", "reason": "ended-by-app"]), row(["reason": "shown"])],
        ])
        expect(found, isWell: true, "Device new:")
        #expect(found.text.contains("earlier installation") == (seenAt == 0))
        #expect(found.text.contains("card restart") == (seenAt == 1))
    }

    @Test func aCardOnThePhoneWaitsForTheHourlyLimit() {
        let found: JSONValue = merged(row(["reason": "limited"]), ["start": ["state": "channel"]])
        let answer: Answer = why(["found": [found], "devices": [["user": "ann", "device": "new"]]])
        expect(answer, isWell: false, "muted or unmuted yet")
    }

    @Test func anActivityWhosePhonesAreAllFullSaysSoFirst() {
        let key: JSONValue = match([
            "event": "start", "outcome": "failed", "reason": "refused", "on_channel": 0,
            "start_counts": ["known": 1, "refused": 1], "start_refusals": ["phone-full": 1],
        ])
        let found: Answer = why(["names": [key]])
        expect(found, isWell: false, "five running cards")
        #expect(!found.text.contains("token again"))
    }

    @Test func aRestartedCardHasTheAgeOfItsOwnStart() {
        let card: JSONValue = ["reason": "awaiting-phone", "started_at_ms": 48_000]
        let first: JSONValue = ["user": "ann", "device": "new", "state": "joined", "since_ms": 1]
        let start: JSONValue = ["name": match([:]), "start": first]
        let found: Answer = why(["found": [row(card), start], "devices": [["user": "ann", "device": "new"]]])
        expect(found, isWell: true, "12 s ago")
    }

    @Test func anUnconfirmedStartMayBeOffline() {
        #expect(why(card: ["reason": "awaiting-phone"]).text.contains("offline or locked"))
    }

    @Test(arguments: [1, 200] as [Int64]) func aFewBadTokensAreNotTheHeadline(count: Int64) {
        let key: JSONValue = match([
            "outcome": "failed", "reason": "BadDeviceToken", "is_partial": true, "refused": .integer(count),
            "token_faults": ["wrong-environment": .integer(count)], "start_counts": ["limited": 1, "overdue": 2],
        ])
        let found: Answer = why(["names": [key]])
        expect(found, isWell: count == 1, count == 1 ? "APNs accepted" : "failed for some")
        for part in ["BadDeviceToken", "hourly limit", "Allow"] { #expect(found.text.contains(part)) }
        let page = NowPage(pageData(Question(.waiting, of: "n1"), ["missed": [key], "missed_count": 1]))
        #expect((page.verdict.word == "Some updates failed") == (count > 1))
    }

    private func pageData(_ question: Question, _ document: JSONValue) -> PageData {
        PageData(
            own: "n1", nodes: [NodeResponse(name: "n1", result: .success(["node": "n1"]))],
            responses: [question: .success(document)], earlier: [:], now: 0)
    }

    @Test(arguments: ["topics", "scheduled", "names?status=ended"])
    func theQuestionOfAListSurvivesEncoding(path: String) throws {
        let page: Page = try #require(Page("/console/" + path))
        let question: Question = page.questions(["n1"])[0]
        let message: ProducerMessage = question.message(sequence: 1)
        #expect(try ProducerMessage.decode(message.frames()).get() == message)
    }

    @Test func datesAndAxesAreReadable() {
        #expect(Format.date(1_709_251_199_000).plain == "2024-02-29 23:59:59 UTC")
        #expect(Format.date(.max).plain == "9999-12-31 23:59:59 UTC")
        let chart = Chart(title: "", points: [130], window: Traffic().window(.day, now: 0), format: Format.rate)
        #expect(
            chart.body.text.contains("<span>200</span><span>100</span><span>0</span>")
                && chart.body.text.contains("M0 35"))
    }
}
