import CarillonAPI
import Codes
import LiveActivity
import Testing
import Wire

/// How a large body becomes batches, and their responses become one.
@Suite struct BulkUploadTests {
    private func upload(_ path: String, _ body: String, type: String = "") throws -> BulkUpload? {
        let call = try APIRequest.find(method: "POST", target: "/v1/apps/a/" + path).get()
        return BulkUpload(call, body: Array(body.utf8), contentType: type)
    }

    /// A response that refuses the first line of a batch.
    private func response(_ sequence: Int64, accepted: Int) -> GatewayMessage {
        var result = BulkResult()
        result.accepted = accepted
        result.refuse(line: 1, Fault(.notAllowed, "no", at: "user"))
        return GatewayMessage(devices: result.json, sequence: sequence)
    }

    private func json(_ response: HTTPResponse) throws -> JSONValue { try JSONValue(parsing: response.body.span) }

    @Test func theWindowFollowsLatencyAndErrorsNameTheirLines() throws {
        var upload = try #require(try upload("devices", String(repeating: "{}\n\n", count: 4_500)))
        var (last, now): (Int64, Int64) = (0, 0)
        for (window, latency): (Int, Int64) in [(1, 10), (2, 900), (1, 10), (1, 10)] {
            var sent: [ProducerMessage] = []
            while let batch = upload.next(sequence: last + 1, now: now) {
                sent.append(batch)
                last += 1
            }
            #expect(sent.count == window && !upload.isFinished)
            now += latency
            for batch in sent.reversed() {
                upload.handle(response(batch.sequence, accepted: batch.lineCount - 1), now: now)
            }
        }
        let result = BulkResult(try json(upload.response))
        #expect(upload.isFinished && upload.response.status == 200 && result.accepted == 4_495)
        #expect(result.errors.map(\.line) == [1, 2001, 4001, 6001, 8001])
    }

    @Test func aRefusedBatchEndsTheUploadAndSaysWhereToResume() throws {
        var upload = try #require(try upload("devices", String(repeating: "{}\n", count: 3_000)))
        _ = upload.next(sequence: 1, now: 0)
        upload.handle(response(1, accepted: 999), now: 0)
        _ = upload.next(sequence: 2, now: 0)
        upload.handle(.nack(Nack(.shardMoves, sequence: 2, retryMilliseconds: 100)), now: 0)
        #expect(upload.next(sequence: 3, now: 0) == nil)
        #expect(upload.isFinished && upload.response.status == 503)
        #expect(try json(upload.response)["resume_line"]?.integer == 1001)
    }

    @Test func withoutAnAcceptedLineTheRequestFails() throws {
        #expect(try upload("devices", "\n")?.response.status == 400)
        var one = try #require(try upload("devices", "{}"))
        _ = one.next(sequence: 1, now: 0)
        one.handle(response(1, accepted: 0), now: 0)
        #expect(one.response.status == 403)
    }

    @Test func aSingleUpdateTokenKeepsItsResponse() throws {
        #expect(try upload("activities/m/tokens", "{\n}\n") == nil)
        #expect(try upload("activities/m/tokens", "{}", type: "application/x-ndjson; charset=utf-8") != nil)
        for body in ["[{}]", "{}\n{}"] { #expect(try upload("activities/m/tokens", body) != nil) }
    }
}
