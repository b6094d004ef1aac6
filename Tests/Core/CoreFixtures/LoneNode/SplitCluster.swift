import CarillonActivityTypes
import CarillonDelivery
import CarillonGateway
import LiveActivity
import Testing
import Wire

/// A single node that splits audiences of 20 and more, and the requests of its backend about the activity `match`.
final class SplitCluster {
    let node: LoneNode
    let key: Key
    private var eventCount: Int = 0

    init(
        gatherMilliseconds: Int64 = 0, priority10PerHour: Int? = 60, _ change: (inout OwnerSettings) -> Void = { _ in }
    ) throws {
        var settings = OwnerSettings.builtIn(app: "shop")
        (settings.partitions.threshold, settings.partitions.countMin, settings.partitions.ownersMin) = (20, 4, 1)
        change(&settings)
        node = LoneNode(owner: settings, priority10PerHour: priority10PerHour) {
            $0.gatherMilliseconds = gatherMilliseconds
        }
        key = try #require(Key(app: "shop", kind: .activity, name: "match"))
        node.acceptsPushes = true
        _ = node.greet(Principal(user: "ops", credential: "ops", role: .admin))
    }

    static func token(_ number: Int, _ prefix: String = "aa") -> String { prefix + String(100_000 + number) }

    var split: AudienceSplit? { node.split(of: key) }

    func request(_ fields: String, lines: [String] = [], sequence: Int = 1) throws -> ProducerMessage {
        let body: [String] = lines.isEmpty ? [] : [lines.joined(separator: "\n")]
        let texts: [String] = ["CRL1", #"{"seq":\#(sequence),"app":"shop","command":\#(fields)}"#] + body
        return try ProducerMessage.decode(texts.map { Array($0.utf8) }).get()
    }

    /// Returns the response in a word, or its document, once the pushes are out.
    @discardableResult func ask(_ fields: String, lines: [String] = []) throws -> String {
        let first: [String] = node.submit(try request(fields, lines: lines))
        wait(milliseconds: 1_500)
        return String((first + node.responses()).filter { $0.hasPrefix("1/1 ") }.joined().dropFirst(4))
    }

    func wait(milliseconds: Int64) { for _ in 0..<milliseconds / 50 { node.turn() } }

    func addFollowers(_ numbers: Range<Int>, osVersion: String = "17.2") throws {
        let lines: [String] = numbers.map {
            #"{"user":"u\#($0)","device":"d","os_version":"\#(osVersion)","topics":["t"],"#
                + #""start_token":"\#(Self.token($0, "bb"))"}"#
        }
        try ask(#""devices","action":"update""#, lines: lines)
    }

    func tokenLines(_ numbers: Range<Int>) -> [String] {
        numbers.map { #"{"token":"\#(Self.token($0))","user":"u\#($0)","device":"d"}"# }
    }

    @discardableResult func addTokens(_ numbers: Range<Int>) throws -> String {
        try ask(#""devices","action":"tokens","activity":"match""#, lines: tokenLines(numbers))
    }

    /// Publishes an event with an alert. Its ID is `e` and its number, from 1.
    @discardableResult func publish(_ event: String, _ fields: String = "") throws -> String {
        eventCount += 1
        let start: String = event == "start" ? #","attributes-type":"T","attributes":{}"# : ""
        let aps: String = #""event":"\#(event)","content-state":{"n":\#(eventCount)},"alert":{"title":"a","body":"b"}"#
        return try ask(
            #""publish","activity":"match","id":"e\#(eventCount)","receipts":true\#(fields)"#,
            lines: [#"{"aps":{\#(aps)\#(start)}}"#])
    }

    /// The addresses that were sent an event of this kind since the last call, sorted.
    func takePushes(_ event: EventKind) -> [String] {
        defer { node.pushes = [] }
        return node.pushes.filter { $0.item.event == event }
            .map { String(decoding: $0.destination.address, as: UTF8.self) }.sorted()
    }

    func report() throws -> ActivityReport? {
        try ask(#""activity","activity":"match""#)
        return if case .activity(let report) = node.lastResponse { report } else { nil }
    }

    /// Gives the activity and each of its partitions a new owner.
    func moveAll() {
        for part in split?.parts ?? [nil] { node.move(key.with(partitionShard: part)) }
        wait(milliseconds: 2_000)
    }
}
