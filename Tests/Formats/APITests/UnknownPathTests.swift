import LiveActivity
import Testing

@testable import CarillonAPI

/// Both listeners' 404 shows what a proxy has made of the path.
@Suite struct UnknownPathTests {
    private func details(_ target: String) throws -> [String] {
        let refusals: [APIRequest.Refused?] = [
            #expect(throws: APIRequest.Refused.self) { try APIRequest.find(method: "POST", target: target).get() },
            #expect(throws: APIRequest.Refused.self) { try PhoneRequest(HTTPRequest(method: "POST", target: target)) },
        ]
        return try refusals.map { refusal in
            let response: HTTPResponse = try #require(refusal).response
            let body: [UInt8] = response.body
            let problem = try JSONValue(parsing: body.span)
            #expect(response.status == 404 && problem["code"]?.string == "CRL-W103")
            return problem["detail"]?.string ?? ""
        }
    }

    @Test(arguments: [
        "//v1/apps/a/devices?jwt=secret": "//v1/apps/a/devices", "http://u:secret@node/live/%zz": "/live/%zz",
        "/<b>'\u{1B}é": "/%3Cb%3E%27%1B%C3%A9",
    ])
    func thePathIsQuotedAsText(target: String, shown: String) throws {
        for detail in try details(target) {
            #expect(detail.hasPrefix("No route matches POST '\(shown)'. ") && !detail.contains("secret"))
        }
    }

    @Test func aLongPathIsShortened() throws {
        for detail in try details("/" + String(repeating: "é", count: 9_000)) {
            #expect(detail.contains("…'") && detail.utf8.count < 400)
        }
    }
}
