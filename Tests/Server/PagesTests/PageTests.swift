import CarillonAPI
import CarillonOverview
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonPages

@Suite struct PageTests {
    private static let names: [JSONValue] = [
        [
            "app": "shop", "kind": "channel", "name": "match/<script>alert(1)</script>", "instance": 1,
            "event": "update", "accepted_at_ms": 1_000, "unsent_ms": 21_000, "waits_for": "channel-budget",
        ]
    ]

    private static func status(_ node: String, conditions: [JSONValue] = []) -> JSONValue {
        [
            "node": .string(node), "phase": "running", "uptime_ms": 60_000,
            "cluster": [
                "name": "carillon", "identity": "aa", "coordinator": .string(node), "is_single": true, "voters": [],
                "troubles": .array(conditions),
            ],
            "shards": ["total": 4097, "owned": 4097, "active": 4097],
            "stages": [
                "route": ["keys": 3], "replicate": ["accepted": 500, "ack_counts": [[900, 40], [2_000, 1]]],
            ],
            "apps": [
                [
                    "app": "shop", "accepted": 12, "latency_counts": [],
                    "refused": [["status": 400, "reason": "<b>Bad</b>", "count": 2]],
                ]
            ],
        ]
    }

    /// Writes a page as the node n1 would that knows these answers.
    private func page(_ target: String, _ responses: [Question: JSONValue] = [:]) throws -> String {
        let page = try #require(Page(target))
        let data = PageData(
            own: "n1", nodes: [NodeResponse(name: "n1", result: .success(Self.status("n1")))],
            responses: responses.mapValues { .success($0) }, earlier: [:], now: 1_700_000_000_000)
        return String(decoding: page.response(data).body, as: UTF8.self)
    }

    private func name(_ name: String) throws -> Target {
        try #require(Target(app: "shop", kind: .channel, name: name))
    }

    // MARK: Escaping

    /// Everything that comes from outside is text on every page, whatever it says.
    @Test func aChannelCalledScriptIsText() throws {
        let name = "match/<script>alert(1)</script>"
        let waiting: JSONValue = ["node": "n1", "names": .array(Self.names)]
        let one: JSONValue = [
            "node": "n1", "name": Self.names[0], "shows_payloads": true, "channel_id": "\"><script>",
            "newest": [
                "id": "'><script>", "producer": "<script>",
                "payload": ["aps": ["event": "update", "content-state": ["<script>": "<script>", "a": ["b": 1]]]],
            ],
            "events": [["outcome": "failed", "reason": "<script>"]],
        ]
        let pages = [
            try page("/", [Question(.waiting, of: "n1"): waiting]),
            try page(
                "/console/names?text=%3Cscript%3E", [Question(.names(holding: "<script>", after: 0), of: "n1"): waiting]
            ),
            try page(
                "/console/name?app=shop&channel=" + Link.escaped(name), [Question(.name(self.name(name))): one]),
            try page("/console/why?phone=%22%3E%3Cscript%3E"), try page("/console/event?id=%3Cscript%3E"),
            try page("/console/apns"), try page("/console/cluster"), try page("/console/publish"),
        ]
        for page in pages {
            let scripts = page.split(separator: "<script", omittingEmptySubsequences: false).dropFirst()
            #expect(scripts.allSatisfy { $0.hasPrefix(" src=\"/console/console.js\" defer>") }, "\(page)")
            #expect(scripts.count == 1 && !page.contains("<b>"))
            #expect(!page.contains(" style=") && !page.contains(" onclick"))
        }
        #expect(pages[0].contains("match/&lt;script&gt;alert(1)&lt;/script&gt;"))
    }

    @Test(arguments: [
        ("a&b<c>\"d'", "a&amp;b&lt;c&gt;&quot;d&#39;"), ("tab\tline\n", "tab\tline\n"),
        ("\u{0}\u{1B}\u{9F}", "\u{FFFD}\u{FFFD}\u{FFFD}"),
        ("né 日本", "né 日本"),
    ])
    func whatIsPutIntoMarkupIsEscaped(text: String, escaped: String) {
        let page: HTML = "<p>\(text)</p>"
        #expect(page.text == "<p>\(escaped)</p>")
        #expect(("\(page)\(page)" as HTML).text == "<p>\(escaped)</p><p>\(escaped)</p>", "markup is not escaped again")
    }

    @Test(arguments: ["match/7", "a b&c=d", "né?#%", "<script>", "日本", "+"])
    func anAddressLeadsBackToTheName(name: String) throws {
        let target = try self.name(name)
        let page = try #require(Page(target.link.text))
        #expect(page.view == .name(target, at: nil))
    }

    // MARK: The first answer

    @Test func theFirstScreenNamesTheWorstKeyAndWhyItWaits() throws {
        let text = try page("/", [Question(.waiting, of: "n1"): ["node": "n1", "names": .array(Self.names)]])
        #expect(
            text.contains("<h1>Updates are stuck</h1>") && text.contains("21 s")
                && text.contains("the channel has reached its rate limit"))
    }

    @Test func theFirstScreenSaysYesWhenNothingWaits() throws {
        let text = try page("/", [Question(.waiting, of: "n1"): ["node": "n1", "names": []]])
        #expect(
            text.contains("<h1>APNs has accepted the latest state</h1>") && text.contains("does not confirm delivery"))
    }

    /// A node that does not answer may own the very name that is waiting.
    @Test func silenceIsNoYes() throws {
        #expect(try page("/").contains("<h1>Unknown</h1>"))
        #expect(try page("/console/why?phone=ann").contains("n1 is not responding"))
    }

    @Test func aPhoneThatNobodyKnowsIsAnsweredInWords() throws {
        let question = Question(.phone("ann"), of: "n1")
        #expect(
            try page("/console/why?phone=ann", [question: ["found": [], "is_whole": true]]).contains(
                "No match was found for ann."))
        let token: JSONValue = ["kind": "update", "user": "ann", "quarantine": "wrong-environment"]
        let found: JSONValue = ["found": [["app": "shop", "token": token]], "is_whole": true]
        let text = try page("/console/why?phone=ann", [question: found])
        #expect(text.contains("invalid in this environment"))
    }

    @Test(arguments: [0, 4097] as [Int64])
    func aKeyIsUnknownOnlyIfEveryShardWasSearched(active: Int64) {
        let document: JSONValue = ["is_whole": true, "shards": ["total": 4097, "active": .integer(active)]]
        let why = PlainAnswer.why("match/7", [NodeResponse(name: "n1", result: .success(document))])
        #expect(why.text.contains("No match was found") == (active == 4097))
        #expect(why.text.contains("carillon shards") == (active == 0))
    }

    @Test func anUnknownUserMayLackAStartToken() {
        let document: JSONValue = ["found": [], "is_whole": true]
        let why = PlainAnswer.why("carl", [NodeResponse(name: "n1", result: .success(document))])
        #expect(why.text.contains("pushToStartTokenUpdates") && why.text.contains("search for the activity's name"))
    }

    /// A short wait is no trouble, and showing it would make the page jump with every refresh.
    @Test func aKeyThatWaitsForItsPaceIsNoHealthCondition() throws {
        let row: JSONValue = [
            "app": "shop", "kind": "channel", "name": "match/7", "event": "update", "unsent_ms": 900,
            "waits_for": "key-interval",
        ]
        let text = try page("/", [Question(.waiting, of: "n1"): ["node": "n1", "names": [row]]])
        #expect(
            text.contains("<h1>APNs has accepted the latest state</h1>")
                && text.contains("<title>APNs has accepted the latest state") && !text.contains("match/7"))
    }

    @Test func whatPhonesShowedStandsBesideWhatIsNewest() throws {
        func payload(_ home: Int64) -> JSONValue {
            ["aps": ["event": "update", "content-state": ["home": .integer(home)]]]
        }
        let document: JSONValue = [
            "node": "n1", "shows_payloads": true,
            "name": ["app": "shop", "kind": "channel", "name": "match/7", "event": "update"],
            "newest": ["id": "goal-3", "payload": payload(3)], "states": [1_000, 2_000, 3_000],
            "showed": ["at_ms": 2_000, "payload": payload(2)],
        ]
        let question = Question(.name(try name("match/7"), at: 2_500))
        let text = try page("/console/name?app=shop&channel=match%2F7&at=2500", [question: document])
        #expect(text.contains("Earlier state") && text.contains("<mark>3</mark>"))
        #expect(text.contains("at=1000\">Earlier") && text.contains("at=3000\">Later"))
    }

    @Test func eventsThatWereReplacedAreFolded() throws {
        let outcomes = ["apns_accepted", "superseded", "superseded", "apns_accepted", "superseded"]
        let document: JSONValue = [
            "node": "n1", "name": ["app": "shop", "kind": "channel", "name": "match/7", "event": "update"],
            "events": .array(outcomes.map { ["outcome": .string($0)] }),
        ]
        let text = try page(
            "/console/name?app=shop&channel=match%2F7", [Question(.name(try name("match/7"))): document])
        #expect(text.contains("2 events, details no longer available</small></td><td>superseded"))
    }

    // MARK: Addresses and answers

    @Test(arguments: [
        "/console/nothing", "/console/name?app=shop", "/console/event", "/v1/status", "/console/name?app=&channel=a",
    ])
    func otherAddressesLeadNowhere(target: String) { #expect(Page(target) == nil) }

    @Test func nothingFromElsewhereMayBeLoaded() throws {
        let page = try #require(Page("/"))
        let data = PageData(own: "n1", nodes: [], responses: [:], earlier: [:], now: 0)
        for response in [
            page.response(data), HTTPResponse(page: Fault(.tokenMissing)),
            try #require(Asset.response("/console/console.css")),
        ] {
            let policy = response.header.first { $0.name == "Content-Security-Policy" }?.value ?? ""
            #expect(policy.hasPrefix("default-src 'none'") && !policy.contains("unsafe") && !policy.contains("http"))
        }
        #expect(
            HTTPResponse(page: Fault(.tokenMissing)).header.contains {
                $0.name == "WWW-Authenticate" && $0.value.hasPrefix("Basic")
            })
    }

    @Test(
        arguments: [
            (0, "0 ms"), (999, "999 ms"), (1_250, "1.2 s"), (59_000, "59 s"), (125_000, "2 min 5 s"),
            (3_660_000, "1 h 1 min"),
            (169_200_000, "47 h"), (200_000_000, "2 days 7 h"), (900_000_000, "10 days"),
        ] as [(Int64, String)])
    func timesAreWrittenForPeople(milliseconds: Int64, text: String) { #expect(Format.duration(milliseconds) == text) }

    @Test func aRateNeedsTwoLooks() {
        var history = History()
        #expect(history.record(["a": 1], at: 0) == nil)
        #expect(history.record(["a": 2], at: 500) == nil)
        #expect(history.record(["a": 3], at: 2_000) == ["a": 1])
        #expect(history.record(["a": 4], at: 6_000) == ["a": 1])
        #expect(history.record(["a": 5], at: 8_000) == ["a": 1])
        #expect(history.record(["a": 6], at: 12_000) == ["a": 1])
        #expect(history.record(["a": 7], at: 13_000) == ["a": 4])
        #expect(history.record(["a": 8], at: 60_000) == nil)
    }

    // MARK: What did not arrive

    private static let refused: JSONValue = [
        "app": "shop", "kind": "channel", "name": "a", "event": "update", "outcome": "failed", "reason": "BadTopic",
    ]

    @Test func aRefusedStateIsNotOnThePhones() throws {
        let now = try page("/", [Question(.waiting, of: "n1"): ["missed": [Self.refused], "missed_count": 3]])
        #expect(now.contains("<h1>Some updates failed</h1>") && now.contains("2 other keys"))
        let newest: JSONValue = ["id": "goal-1", "payload": ["aps": 1]]
        let one: JSONValue = ["name": Self.refused, "shows_payloads": true, "newest": newest]
        let text = try page("/console/name?app=shop&channel=a", [Question(.name(try name("a"))): one])
        #expect(text.contains("Not delivered") && text.contains("BadTopic"))
    }

    @Test func whyNamesTheNewChannelTheEventAndApplesReason() throws {
        let replaced: JSONValue = ["name": "a", "new_channel_id": "bmV3", "event_id": "goal-3"]
        let late: JSONValue = ["unsent_ms": 9_000, "waits_for": "apns-trouble", "deferral": "429 TooManyRequests"]
        let lost: JSONValue = ["unsent_ms": 9_000, "waits_for": "no-channel"]
        let text = try page(
            "/console/why?phone=a", [Question(.phone("a"), of: "n1"): ["names": [replaced, late, lost]]])
        for part in ["subscribe to bmV3", "goal-3", "TooManyRequests", "less often", "does not exist at APNs"] {
            #expect(text.contains(part))
        }
    }

    @Test func anEndedActivityListsEachPhoneOnce() throws {
        let subscribers: [JSONValue] = [
            ["kind": "start", "user": "anna", "device": "a1"], ["kind": "update", "device": "a1"],
            ["kind": "start", "device": "b1"],
        ]
        let one: JSONValue = [
            "name": ["kind": "activity", "event": "end", "outcome": "apns_accepted"], "followers": .array(subscribers),
            "start_counts": ["counted": 2, "joined": 1, "updated": 1],
        ]
        let text = try page("/console/name?app=shop&channel=a", [Question(.name(try name("a"))): one])
        #expect(text.contains("has no update token") && !text.contains("anna"))
    }

    @Test func subscribersAreSearchedAndPagedByTheirOwner() throws {
        let target = try #require(Target(app: "shop", kind: .activity, name: "a"))
        let question = Question(.name(target, holding: "<b", after: 120))
        let address = "/console/name?app=shop&activity=a&text=%3Cb&after=120"
        #expect(Page(address)?.questions(["n1"]) == [question])
        let message = question.message(sequence: 1)
        let decoded = try ProducerMessage.decode(message.frames()).get()
        #expect(decoded == message)
        let one: JSONValue = ["name": ["kind": "activity"], "next": 140]
        let text = try page(address, [question: one])
        #expect(text.contains("after=140#followers") && text.contains("value=\"&lt;b\""))
    }

    @Test func noTokenIsAReason() throws {
        let row: JSONValue = ["name": "a", "is_tokenless": true]
        #expect(
            try page("/", [Question(.waiting, of: "n1"): ["tokenless": [row]]]).contains(
                "there is no active update token"))
    }

    @Test func aLostStartIsNotUnderAGreenHeadline() throws {
        let row: JSONValue = ["name": "a", "event": "start", "is_tokenless": true]
        let text = try page("/", [Question(.waiting, of: "n1"): ["tokenless": [row]]])
        #expect(text.contains("<h1>Some events reached no phone</h1>") && !text.contains("answer good"))
    }

    @Test func devicesAreListedWithoutASearch() throws {
        let entries: [JSONValue] = (1...30).map {
            ["user": .string("<u\($0)>"), "tokens": [["registered_at_ms": .count($0)]]]
        }
        let text = try page(
            "/console/devices", [Question(.devices(app: "shop")): ["devices": .array(entries), "total": 900]])
        #expect(text.contains("20 of 900 devices") && text.contains("&lt;u30&gt;") && !text.contains("&lt;u10&gt;"))
    }

    @Test func theMatrixShowsRoundTrips() {
        let document: JSONValue = ["members": [["name": "n2", "state": "alive", "round_trip_ms": 0]]]
        let nodes = ["n1", "n2"].map { NodeResponse(name: $0, result: .success(document)) }
        let data = PageData(own: "n1", nodes: nodes, responses: [:], earlier: [:], now: 0)
        #expect(ClusterPage(data).body.text.contains(">&lt; 1 ms</span>"))
    }

    @Test func whyKnowsTypesAndRepeatsNoToken() throws {
        let row: JSONValue = ["name": "a", "type": "Match", "undecodable": "aps.content-state.home"]
        let text = try page("/console/why?phone=a", [Question(.phone("a"), of: "n1"): ["names": [row]]])
        #expect(text.contains("Match cannot decode"))
        let token = String(repeating: "ab", count: 32)
        let asked = try page("/console/why?phone=" + token)
        #expect(!asked.contains(token))
    }

    @Test func withoutASchemaANumberNearThePresentIsADate() {
        let payload: JSONValue = ["aps": ["content-state": ["due": 820_281_679.53, "views": 700_000_000]]]
        let text = LockScreen(payload, now: 1_798_588_000_000).card("", "").text
        #expect(text.contains("2026-12-30 00:01:19 UTC") && text.contains("700000000"))
    }

    @Test func aCardShowsWhatTheTypeDeclares() {
        let payload: JSONValue = ["aps": ["content-state": ["extra": 1, "due": 3_600]]]
        let member: JSONValue = ["name": "due", "is_date": true]
        let text = LockScreen(payload, declared: [KeyPageReport.StateField(json: member)], now: 0).card("", "").text
        #expect(text.contains("01:00:00 UTC") && !text.contains("extra"))
    }

    @Test(arguments: [
        ("TopicDisallowed", "bundle_id"), ("InvalidProviderToken", "key_file"), ("Shutdown", "system status"),
    ])
    func theAdviceForAWaitFitsApplesReason(reason: String, advice: String) {
        let row: JSONValue = ["name": "a", "waits_for": "apns-trouble", "deferral": .string(reason)]
        #expect(KeyListRow(row, node: "n1").waitAdvice.contains(advice))
    }

    @Test func theTerminalGetsTheSameWords() {
        let document: JSONValue = ["names": [Self.refused], "is_whole": true]
        let why = PlainAnswer.why("a", [NodeResponse(name: "n1", result: .success(document))])
        #expect(
            !why.isWell && why.text.hasPrefix("The latest update of a was not delivered: it was rejected (BadTopic)."))
        #expect(PlainAnswer.cells(ofName: Self.names[0])[2] == "match/<script>alert(1)</script>")
    }
}
