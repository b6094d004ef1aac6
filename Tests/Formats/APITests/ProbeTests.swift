import LiveActivity
import Testing

@testable import CarillonAPI

@Suite struct ProbeTests {
    private func health(_ conditions: JSONValue) throws -> (status: Int, document: JSONValue) {
        let response = Probe.health(["cluster": ["troubles": conditions]])
        return (response.status, try JSONValue(parsing: response.body.span))
    }

    @Test func healthSaysWhatIsWrongAndNamesNobody() throws {
        let well = try health([])
        #expect(well.status == 200 && well.document["status"] == "pass")
        let warned = try health([["code": "CRL-T103", "about": "n9", "text": "n9 is gone"]])
        #expect(warned.status == 200 && warned.document["status"] == "warn")
        let sick = try health([["code": "CRL-T100", "about": "n2", "text": "n2 is silent"]])
        #expect(sick.status == 503 && sick.document["checks"]?["node-silent"]?["status"] == "fail")
        #expect(sick.document["checks"]?["node-silent"]?["count"] == 1)
        #expect(sick.document["checks"]?["node-forgotten"]?["status"] == "pass")
        #expect(!sick.document.line.contains("n2"))
    }

    @Test func aProbeIsKnownByItsPath() {
        #expect(Probe(target: "/live?x=1") == .live && Probe(target: "/Live") == nil && Probe(target: "/") == nil)
    }
}
