import Codes
import LiveActivity
import Testing
import Wire

/// Timelines in the producer protocol and on the mesh.
@Suite struct TimelineEntryTests {
    private func decode(_ fields: String, entries: Int) -> Result<ProducerMessage, WireFault> {
        let header = #"{"command":"publish","seq":4,"app":"a","activity":"c","id":"i",\#(fields)}"#
        return ProducerMessage.decode(
            [ProducerProtocol.tag, Array(header.utf8)] + Array(repeating: Array("{}".utf8), count: 1 + entries))
    }

    @Test func anEmptyTimelineDiffersFromNone() throws {
        for (text, expected) in [("null", nil), ("[]", [])] as [(String, [TimelineEntry]?)] {
            let message = try decode(#""timeline":\#(text)"#, entries: 0).get()
            guard case .publish(let publish) = message else { return #expect(Bool(false)) }
            #expect(publish.timeline == expected)
            #expect(ProducerMessage.decode(message.frames()) == .success(message))
        }
    }

    @Test(arguments: [
        (#""timeline":{}"#, 0, "bad-field timeline"), (#""timeline":[1]"#, 1, "bad-field timeline"),
        (#""timeline":[{"at_ms":1},{}]"#, 2, "bad-field timeline[1].at_ms"),
        (#""timeline":[{"at_ms":1,"priority":7}]"#, 1, "bad-field timeline[0].priority"),
        (#""timeline":[{"at_ms":1,"prio":5}],"strict":true"#, 1, "bad-field timeline[0].prio"),
        (#""timeline":[{"at_ms":1}]"#, 0, "malformed "), (#""timeline":[]"#, 1, "malformed "),
        (#""begin":true"#, 1, "malformed "), (#""replace":1"#, 0, "bad-field replace"),
        (#""timeline":[{"at_ms":1}"# + String(repeating: #",{"at_ms":1}"#, count: 64) + "]", 65, "bad-field timeline"),
    ])
    func aFaultNamesItsEntry(fields: String, entries: Int, expected: String) {
        guard case .failure(let fault) = decode(fields, entries: entries) else { return #expect(Bool(false)) }
        #expect("\(fault.code.slug) \(fault.field)" == expected && fault.sequence == 4)
    }

    @Test func aBatchTellsEntriesFromItsNextItem() throws {
        let items: [ProducerMessage] = [.publish(try Samples.planned()), .publish(try Samples.planned())]
        let batch = ProducerMessage.batch(Batch(sequence: 1, items: items))
        #expect(ProducerMessage.decode(batch.frames()) == .success(batch))
    }

    @Test func theMeshCarriesFullTimelines() throws {
        var publish = try Samples.planned()
        let full = TimelineEntry(atMilliseconds: 1, payload: Array(repeating: 32, count: 5120))
        let layout = PayloadLayout(stampOffset: 8, stampLength: 0, stampInsertion: .beforeMembers)
        for timeline in [publish.timeline, [], Array(repeating: full, count: TimelineEntry.countMax)] {
            publish.timeline = timeline
            let content = Forward.Content.event(publish, Inspection(event: .start, layout: layout))
            let message = DataMessage.forward(Forward(request: 1, hops: 0, user: [], session: 1, content: content))
            var writer = DataFrameWriter(MeshSamples.header)
            _ = writer.append(message)
            #expect(try MeshFrame.decodeData(writer.bytes).get().1 == [message])
        }
    }
}
