import CarillonActivityTypes
import CarillonDelivery
import Testing
import Wire

@testable import CarillonGateway

@Suite struct PhoneNotesTests {
    private static let alert = #""alert":{"title":"t","body":"b","sound":"default"}"#
    private static let start = #""users":["u1"],"attributes_type":"T","stale_after_s":600"#

    @Test(arguments: [
        (alert, []), (#""alert":{}"#, []), (#""alert":{"title":"t","body":"b"}"#, ["alert-without-sound"]),
        (#""alert":{"sound":"default"}"#, ["alert-without-title", "alert-without-body"]),
        (start + #","start_expiration_s":601"#, []),
    ])
    func aPutIsNoted(fields: String, notes: [String]) throws {
        let poller = try Poller()
        try poller.put(1, fields, #""priority":10"#)
        #expect(poller.ack?.notes.map(\.rule) == notes)
        #expect(poller.warnings.allSatisfy { $0 == "no-devices" })
        #expect(poller.node.gateway.counters.warnings.keys.allSatisfy { $0 == "no-devices" })
    }

    @Test func theDefaultPriorityIsNotedOnceAndAnEndNotAtAll() throws {
        let poller = try Poller { $0.repeatsPriority5 = false }
        var notes: [[String]?] = []
        for state in 1...2 {
            try poller.put(state)
            notes.append(poller.ack?.notes.map(\.rule))
        }
        try poller.end(Self.alert)
        #expect(notes == [["priority-5"], []] && poller.ack?.notes.isEmpty == true)
    }

    @Test(arguments: [false, true]) func anAckAdvisesRepeatsOnlyWhileTheyAreOff(areOn: Bool) throws {
        let poller = try Poller()
        poller.node.change { $0.settings.repeatsPriority5 = areOn }
        try poller.put(1)
        #expect(poller.ack?.notes.contains { $0.text.contains("repeat_priority_5") } == !areOn)
    }

    @Test(arguments: [false, true]) func ofEventsOnlyAStartNotesPriority5(isUrgent: Bool) throws {
        let cluster = try SplitCluster { $0.repeatsPriority5 = false }
        var isNoted: [Bool] = []
        let start: String = #","topics":["t"]"# + (isUrgent ? #","priority":10"# : "")
        for (event, fields) in [("start", start), ("update", #","priority":5"#)] {
            let aps: String =
                #""event":"\#(event)","content-state":{},\#(Self.alert)"#
                + (event == "start" ? #","attributes-type":"T","attributes":{}"# : "")
            try cluster.ask(#""publish","activity":"match","id":"\#(event)"\#(fields)"#, lines: [#"{"aps":{\#(aps)}}"#])
            guard case .ack(let ack) = cluster.node.lastResponse else { continue }
            isNoted.append(ack.notes.contains { $0.rule == "priority-5" })
        }
        #expect(isNoted == [!isUrgent, false])
    }

    @Test func everyUpdateBeyondTheAllowanceNotesItsLoweredPriority() throws {
        let poller = try Poller(priority10PerHour: 2)
        try poller.startCard()
        var notes: [[String]?] = []
        let calls = [(1, ""), (2, ""), (3, #","alert":{}"#), (4, "," + Self.alert), (5, ""), (5, "")]
        for (state, alert) in calls {
            try poller.put(state, #""priority":10"# + alert)
            notes.append(poller.ack?.notes.map(\.rule))
            poller.wait(seconds: 2)
        }
        #expect(notes == [[], [], ["priority-lowered"], [], ["priority-lowered"], []])
        // The last push repeats the newest state.
        #expect(poller.node.pushes.map(\.item.priority) == [10, 10, 5, 10, 5, 10])
    }
}
