import LiveActivity
import Testing

@testable import Wire

/// The body of `put` and `end`, and the hashes by which calls are compared.
@Suite struct PutBodyTests {
    private static let full = """
        {"state":{"n":1,"at":5},"alert":{"title":"a"},"alert_id":7,"run":"job","id":"e","revision":3,"priority":5,\
        "ignore_changes":["at"],"users":["u","v"],"attributes_type":"T","attributes":{"x":1},"fallback":true,\
        "stale_after_s":60,"relevance_score":1.50,"timeline":[{"at_ms":9,"alert":{"title":"b"},"alert_id":"b"},\
        {"at_ms":10,"end":true}]}
        """

    private func decode(_ body: String, _ command: String = "put", header: String = "") throws(WireFault) -> Publish? {
        let frames = ["CRL1", #"{"command":"\#(command)","seq":4,"app":"a","activity":"m"\#(header)}"#, body]
        guard case .publish(let publish) = try ProducerMessage.decode(frames.map { Array($0.utf8) }).get() else {
            return nil
        }
        return publish
    }

    private func text(_ bytes: [UInt8]?) -> String { String(decoding: bytes ?? [], as: UTF8.self) }

    @Test func aCallBecomesAnUpdateAndAStart() throws {
        let call = try #require(try decode(Self.full))
        let shown = #""content-state":{"n":1,"at":5},"alert":{"title":"a"},"relevance-score":1.50"#
        #expect(text(call.payload) == #"{"aps":{"event":"update",\#(shown)}}"#)
        #expect(
            text(call.put?.start) == #"{"aps":{"event":"start",\#(shown),"attributes-type":"T","attributes":{"x":1}}}"#)
        #expect(call.timeline?.map(\.alertID) == ["b", ""] && call.timeline?.last?.summary.event == .end)
        #expect(call.sequence == 4 && call.revision == 3 && call.audience?.users == ["u", "v"])
    }

    @Test func aCallSurvivesTheWireABatchAndTheMesh() throws {
        for call in [try decode(Self.full), try decode("", "end")].compactMap(\.self) {
            let batch = ProducerMessage.batch(Batch(sequence: 1, items: [.publish(call), .publish(call)]))
            #expect(try ProducerMessage.decode(batch.frames()).get() == batch)
            var (sent, received) = (call, Publish.blank)
            var inspection = Inspection(event: call.event ?? .update, layout: .blank)
            let bytes = Coder.encode { sent.code(&$0, with: &inspection) }
            let isRead = Coder.decode(bytes) { received.code(&$0, with: &inspection) }
            #expect(isRead && received == call && received.put?.attributesType == call.put?.attributesType)
        }
    }

    /// Rows hold these hashes. If they changed, an upgrade would repeat alerts and forget which runs have ended.
    @Test func theHashesNeverChange() throws {
        let digest = try #require(try decode(Self.full)?.put?.digest)
        let hashes = [digest.content, digest.run, digest.alert, digest.alertID, digest.audience, digest.attributes]
        let known =
            "3a124b8d12159db4 feccb39d019b0464 5a55fe658e137dc5 7291fb2a1da09ec9 f955421fc4eefbeb 45db93d0d66f7491"
        #expect(hashes.map { String($0, radix: 16) }.joined(separator: " ") == known)
    }

    @Test func differentStatesHaveDifferentHashes() throws {
        let states = [
            #"{}"#, #"{"a":1}"#, #"{"a":"1"}"#, #"{"a":null}"#, #"{"a":[]}"#, #"{"a":{}}"#, #"{"a":1,"b":2}"#,
            #"{"a":2,"b":1}"#, #"{"a":[1,2]}"#, #"{"a":[2,1]}"#, #"{"a":[[1],2]}"#, #"{"a":[1,[2]]}"#,
            #"{"a":{"b":1}}"#, #"{"b":{"a":1}}"#, #"{"a":1,"b":1}"#, #"{"a":2,"b":2}"#,
        ]
        #expect(Set(try states.map { try decode(#"{"state":\#($0)}"#)?.put?.digest.content }).count == states.count)
    }

    @Test func aStateMayBeAsDeepAndWideAsInAPayload() throws {
        let wide = (0..<200).map { #""k\#($0)":0"# }.joined(separator: ",")
        let state = "{\(wide),\"d\":" + String(repeating: "[", count: 20) + String(repeating: "]", count: 20) + "}"
        let call = try decode(#"{"state":\#(state),"timeline":[{"at_ms":1,"state":\#(state)}]}"#)
        #expect(call?.timeline?.first?.summary.hasState == true)
    }

    @Test(arguments: [
        ("put", "{}", "state: missing"), ("put", #"{"state":1}"#, "state: must be an object, not a number"),
        ("put", #"{"state":{},"user":"u"}"#, "user: unknown field; did you mean 'users'?"),
        ("put", #"{"state":{},"run":""}"#, "run: must have 1 to 255 bytes"),
        ("put", #"{"state":{},"timeline":[{"state":{}}]}"#, "timeline[0].at_ms: missing"),
        ("put", #"{"state":{},"topics":["t"]}"#, "attributes_type: is needed"),
        ("put", "[]", ": The body is not a JSON object"), ("put", "{", ": The body is not valid JSON"),
        ("end", #"{"users":["u"]}"#, "users: unknown field"),
    ])
    func badInputIsNamed(command: String, body: String, message: String) {
        let fault = #expect(throws: WireFault.self) { try decode(body, command) }
        #expect(fault.map { "\($0.field): \($0.detail)" }?.hasPrefix(message) == true && fault?.sequence == 4)
    }

    @Test func aFieldOfTheBodyIsRefusedInTheHeader() {
        #expect(#expect(throws: WireFault.self) { try decode("{}", "end", header: #","run":"a""#) }?.field == "run")
    }
}
