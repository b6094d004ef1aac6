import CarillonSimulatedFCM
import Testing

@Suite struct AndroidPhoneTests {
    private static let hour: Int64 = 3_600_000

    /// A phone with a clock. The state of each message is its timestamp.
    private final class Scene {
        var phone = AndroidPhone()
        var now: Int64 = 100_000
        var card: AndroidCard? { phone.shade(at: now).first }
        var listed: ListedCard? { phone.cards(at: now).first }
        var alerts: [Int64] { phone.alerts.map(\.timestamp) }

        func send(_ kind: String, _ timestamp: Int, _ changes: [String: String?] = [:]) {
            var data: [String: String] = [
                "carillon": kind, "activity": "match", "instance": "1", "generation": "1", "type": "Match",
                "timestamp": "\(timestamp)", "attributes": "{}", "state": "\(timestamp)",
            ]
            for (key, value) in changes { data[key] = value }
            let isReadable: Bool = phone.receive(data, at: now)
            #expect(isReadable)
        }

        func swipe() -> Bool { phone.swipe("match", at: now) }
        func wantsListing() -> Bool { phone.takeListingRequest(at: now) }
    }

    private let scene = Scene()

    @Test func otherMessagesAreNotRead() {
        let results: [Bool] = [["title": "x"], ["carillon": "update", "activity": "match"]].map {
            scene.phone.receive($0, at: 0)
        }
        #expect(results == [false, false])
        let fractional = [
            "carillon": "end", "activity": "match", "instance": "1", "generation": "1", "timestamp": "1",
            "dismissal_date": "1.5",
        ]
        let isReadable: Bool = scene.phone.receive(fractional, at: 0)
        #expect(!isReadable)
    }

    @Test func theNewerInstanceWins() {
        scene.send("start", 10, ["instance": "2", "began": "10000"])
        scene.send("update", 20, ["instance": "1"])
        scene.send("update", 9, ["instance": "3", "began": "5000"])
        #expect(scene.card?.state == "10")
        // Another start of the same instance may have been accepted earlier.
        scene.send("update", 11, ["instance": "2", "began": "8000"])
        #expect(scene.card?.state == "11")
        #expect(scene.swipe())
        scene.send("update", 30, ["instance": "1", "began": "25000"])
        #expect(scene.card?.instance == 1 && scene.card?.state == "30")
    }

    @Test func aLateAlertSoundsOnceAndKeepsTheNewestState() {
        scene.send("update", 100)
        scene.send("update", 39, ["alert": "{}"])
        for _ in 0..<2 { scene.send("update", 40, ["alert": "{}"]) }
        #expect(scene.card?.state == "100")
        #expect(scene.alerts == [40])
    }

    @Test func anAlertThatWasStoredForLongIsSilent() {
        scene.now = 400_000
        for timestamp in [99, 100] { scene.send("update", timestamp, ["alert": "{}"]) }
        #expect(scene.alerts == [100])
    }

    @Test func anEndThatIsDismissedAtOnceStaysForItsAlert() {
        scene.send("start", 10)
        scene.send("end", 11, ["alert": "{}", "dismissal_date": "0"])
        scene.now += 10_000
        #expect(scene.alerts == [11] && scene.card == nil)
    }

    @Test func aCardWaitsForItsAttributes() {
        scene.send("update", 11, ["attributes": nil, "type": nil, "alert": "{}"])
        #expect(scene.card == nil && scene.listed == nil && !scene.wantsListing())
        scene.now += 15_000
        #expect(scene.wantsListing() && !scene.wantsListing())
        scene.send("start", 10, ["alert": "{}"])
        #expect(scene.card?.state == "11" && scene.card?.type == "Match")
        #expect(scene.alerts == [10])
    }

    @Test func onlyAHigherFloorUndoesASwipe() {
        scene.send("start", 10)
        #expect(scene.swipe() && !scene.swipe() && scene.wantsListing())
        scene.send("start", 12, ["alert": "{}", "floor": "1"])
        #expect(scene.card == nil && scene.alerts.isEmpty && scene.listed?.status == .dismissed)
        scene.send("start", 11, ["generation": "2", "floor": "2"])
        #expect(scene.card?.state == "12" && scene.card?.generation == 2)
    }

    @Test func aRemovalCoversGenerationsUpToItsOwn() {
        scene.send("remove", 11, ["state": nil])
        scene.send("start", 12)
        #expect(scene.card == nil && scene.listed?.status == .removed)
        scene.send("start", 10, ["generation": "2"])
        scene.send("remove", 13, ["state": nil])
        #expect(scene.card?.generation == 2 && scene.listed?.status == .running)
    }

    @Test func anEndIsFinalAndStaysFourHours() {
        scene.send("start", 10)
        scene.send("end", 11, ["alert": "{}"])
        scene.send("update", 12, ["generation": "2", "floor": "2"])
        scene.now += 4 * Self.hour - 1
        #expect(scene.card?.state == "11" && scene.card?.isOngoing == false && scene.alerts == [11])
        scene.now += 1
        #expect(scene.card == nil && scene.listed?.status == .ended)
    }

    @Test(arguments: [true, false]) func anEndShowsNothingIfItIsFirstOrDismissed(isFirst: Bool) {
        if !isFirst { scene.send("start", 10) }
        scene.send("end", 11, isFirst ? [:] : ["dismissal_date": "99"])
        scene.send("start", 10, ["alert": "{}"])
        #expect(scene.card == nil && scene.alerts.isEmpty && scene.listed?.status == .ended)
    }

    @Test func aCardIsStaleUntilTheNextState() {
        scene.send("start", 10, ["stale_date": "101"])
        #expect(scene.card?.isStale == false)
        scene.now += 1_000
        #expect(scene.card?.isStale == true)
        scene.send("update", 11)
        #expect(scene.card?.isStale == false)
    }

    @Test func aRecordIsKeptForTwoDays() {
        scene.send("start", 10)
        #expect(scene.swipe())
        scene.now += 48 * Self.hour - 1
        scene.send("start", 10)
        #expect(scene.card == nil && scene.listed == nil)
        scene.now += 1
        scene.send("start", 10)
        #expect(scene.card != nil)
    }

    @Test func aCheckUpdatesOrRemovesTheCard() throws {
        scene.send("start", 10)
        let listed: ListedCard = try #require(scene.listed)
        scene.phone.apply(.state("new", timestamp: 12), to: listed, at: scene.now)
        scene.phone.apply(.state("old", timestamp: 11), to: listed, at: scene.now)
        #expect(scene.card?.state == "new")
        scene.phone.apply(.remove, to: listed, at: scene.now)
        #expect(scene.card == nil && scene.listed?.status == .removed)
    }

    @Test func newCardsNeedACheckForADayAfterASignOut() throws {
        scene.send("start", 10)
        scene.phone.signOut(at: scene.now)
        scene.send("update", 11)
        #expect(scene.listed == nil)
        scene.phone.signIn()
        scene.send("update", 12)
        let listed: ListedCard = try #require(scene.listed)
        #expect(scene.card == nil && listed.awaitsCheck)
        scene.phone.apply(.keep, to: listed, at: scene.now)
        #expect(scene.card?.state == "12")
        scene.now += 24 * Self.hour
        scene.send("start", 13, ["instance": "2"])
        #expect(scene.card?.instance == 2)
    }
}
