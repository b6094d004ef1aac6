import CarillonAPI
import LiveActivity
import Testing

@testable import CarillonPages

/// Which finding comes first for an activity, given what its owner reports.
@Suite struct KeyFindingTests {
    private static let tokenless: String = #""event":"update","is_tokenless":true"#
    private static let failedStart: String = "The start of ride was not delivered"
    private static let missedUpdate: String = "The latest update of ride was not delivered"

    private func parse(_ fields: String) throws -> JSONValue {
        let bytes: [UInt8] = Array("{\(fields)}".utf8)
        return try JSONValue(parsing: bytes.span)
    }

    private func firstFact(_ fields: String, event: String = "") throws -> String {
        let report = KeyReport(json: try parse(#""kind":"activity","name":"ride","# + fields))
        let key = KeyListRow(report, node: "n1")
        let events: [RecentEventReport] = event.isEmpty ? [] : [RecentEventReport(json: try parse(event))]
        return DiagnosisFinding.all(of: key, events: events, now: 9_000)[0].fact.text
            .replacing(key.link.text, with: "ride")
    }

    @Test func theStartIsBlamedOnlyIfNoDeviceOfThisRunHadAToken() throws {
        let cases: [(counts: String, event: String, expected: String)] = [
            (#""known":2,"no-start-token":2"#, "", Self.failedStart),
            (#""known":2,"no-start-token":1"#, "", Self.missedUpdate),
            ("", "", Self.missedUpdate),
            ("", #""instance":1,"reason":"no-start-token""#, Self.failedStart),
            ("", #""instance":2,"reason":"no-start-token""#, Self.missedUpdate),
            ("", #""instance":1,"reason":"expired""#, Self.missedUpdate),
        ]
        for (counts, event, expected) in cases {
            let fact: String = try firstFact(#"\#(Self.tokenless),"start_counts":{\#(counts)}"#, event: event)
            #expect(fact.hasPrefix(expected), "\(counts) \(event)")
        }
    }

    @Test(arguments: [
        (
            #""dismissed":2,"signed-out":1"#, true,
            "ride has no card: the user dismissed the card on 2 devices; the user s"
        ),
        (#""time-limit":1"#, false, "\(missedUpdate): iOS ended the card after 8 hours on 1 device."),
        (#""dismissed":1,"limited":1"#, false, "\(missedUpdate): the user dismissed the card on 1 device; the hourly"),
    ])
    func onlyACardThatNobodyGaveUpIsAMiss(counts: String, isChosen: Bool, expected: String) throws {
        let cardless = #""cardless":{"cause":"devices","is_chosen":\#(isChosen),"counts":{\#(counts)}}"#
        #expect(try firstFact(#"\#(Self.tokenless),"stale_at_ms":1,\#(cardless)"#).hasPrefix(expected))
    }

    @Test(arguments: [("token-lost", false), ("time-limit", false), ("dismissed", true)])
    func aCardLostAfterTheLastEventIsACauseOnceStale(reason: String, isChosen: Bool) throws {
        let cardless = #""cardless":{"cause":"devices","is_chosen":\#(isChosen),"counts":{"\#(reason)":1}}"#
        let fields = #""kind":"activity","name":"ride","event":"update","stale_at_ms":1,\#(cardless)"#
        let key = KeyListRow(KeyReport(json: try parse(fields)), node: "n1")
        let first = DiagnosisFinding.all(of: key, events: [], now: 9_000)[0]
        #expect(first.isCause == !isChosen && first.fact.text.contains("has no card"))
    }

    @Test func aTokenOfAnotherRunIsNotCalledMissing() throws {
        let fields = #"\#(Self.tokenless),"tokens_awaiting_run":2"#
        #expect(try firstFact(fields) == "\(Self.missedUpdate): 2 update tokens wait for another run.")
        #expect(KeyListRow(KeyReport(json: try parse(fields)), node: "n1").remedy.contains("`run`"))
    }

    @Test func eachProblemOfAnUpdateIsNamed() throws {
        let cases: [(fields: String, expected: String)] = [
            (#""start_counts":{"known":2,"no-start-token":2}"#, "2 devices: "),
            (#""unsent_ms":3000"#, "is pending: "),
            (#""unsent_ms":3001"#, "has been pending for"),
            (#""unsent_ms":3001,"waits_for":"not-before""#, "is pending: "),
            (#""is_start_superseded":true"#, "was superseded by a later event"),
            (#""id_of_earlier_run":"e1""#, "an earlier run had its ID"),
            (#""new_channel_id":"c""#, "It has a new ID"),
            (#""is_channel_lost":true"#, "The channel of ride was lost"),
            (#""is_input_channel_unknown":true"#, "a channel that this cluster does not know"),
            (#""type":"Ride","undecodable":"eta is missing""#, "Ride cannot decode"),
            (#""outcome":"unknown""#, "It is unknown whether"),
            (#""outcome":"expired""#, "it expired before"),
            (#""stale_at_ms":9000"#, "has been stale"),
            (#""stale_at_ms":9001"#, "No response from"),
            (#""quarantine":"wrong-environment""#, "invalid in this environment"),
            (#""quarantine":"wrong-environment","is_simulated":true"#, "simulator does not know"),
            (#""quarantine":"environment-unavailable""#, "where pushes are failing"),
            (#""quarantine":"wrong-topic""#, "belongs to another app"),
            (#""quarantine":"dead""#, "no longer valid"),
        ]
        for (fields, expected) in cases {
            let fact: String = try firstFact(#""event":"update","# + fields)
            #expect(fact.contains(expected), "\(fields)")
        }
    }
}
