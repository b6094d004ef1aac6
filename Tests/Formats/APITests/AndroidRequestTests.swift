import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonAPI

/// Android devices in the API's description and on the phone listener.
@Suite struct AndroidRequestTests {
    /// `{"alg":"HS256"}` and `{"app":"a","sub":"u","device":"d","exp":60}`.
    private let jwt: String = "eyJhbGciOiJIUzI1NiJ9.eyJhcHAiOiJhIiwic3ViIjoidSIsImRldmljZSI6ImQiLCJleHAiOjYwfQ.c2ln"
    private let fcm: String = "dQw4w9WgXcQ:APA91b-x"

    @Test func theDescriptionHasTheFieldsOfAndroid() throws {
        let bytes: [UInt8] = Description.document
        let document = try JSONValue(parsing: bytes.span, limits: JSONLimits(bytesMax: 1 << 20))
        let schemas: JSONValue? = document["components"]?["schemas"]
        #expect(schemas?["Device"]?["properties"]?["platform"] != nil)
        #expect(schemas?["Funnel"]?["properties"]?["on_android"] != nil)
        #expect(schemas?["DeviceUpdate"]?["properties"]?["fcm_token"] != nil)
    }

    /// A new FCM token replaces the device's last one, so it needs none of the daily allowance for update tokens.
    @Test func aPhoneRegistersItsFCMTokenWithinItsRequestLimit() throws {
        let claims: PhoneClaims = try PhoneToken(jwt).claims(for: "a", nowMilliseconds: 0)
        let call = try PhoneRequest(HTTPRequest(method: "POST", target: "/v1/apps/a/devices", body: []))
        let body: [UInt8] = Array(#"{"fcm_token":"dQw4w9WgXcQ:APA91b-x"}"#.utf8)
        guard case .devices(let request) = try PhoneChain(call, body: body).message(claims, sequence: 1),
            case .update(let lines) = request.action
        else { throw Fault(.internalTrouble) }
        let line = try DeviceLine(try #require(lines[0]))
        #expect(line.isAndroid && line.user == Array("u".utf8) && line.device == Array("d".utf8))
        #expect(throws: APIRequest.Refused.self) {
            try PhoneChain(call, body: Array(#"{"fcm_token":"short"}"#.utf8)).message(claims, sequence: 2)
        }
        var quotas = PhoneQuotas(requestsPerMinute: 2, tokensPerDay: 1)
        let refusals: [Bool] = (0..<3).map { _ in
            (quotas.chargeRequest(claims, now: 0) ?? quotas.chargeStorage(for: call, claims, now: 0)) != nil
        }
        #expect(refusals == [false, false, true])
    }

    @Test(arguments: ["Android 15": "15", "android15.1": "15.1", "Android": "", "Android Baklava": ""])
    func theVersionNamesAndroid(text: String, number: String) throws {
        let line = try DeviceLine(Array(#"{"os_version":"\#(text)","device":"d","fcm_token":"\#(fcm)"}"#.utf8))
        #expect(line.namesAndroid && line.ignored.isEmpty)
        #expect(String(decoding: line.traits.osVersion ?? [], as: UTF8.self) == number)
        #expect(throws: WireFault.self) { try DeviceLine(Array(#"{"device":"d","os_version":"\#(text)"}"#.utf8)) }
    }

    @Test(arguments: ["": 0, #","start_token":"ab""#: 1]) func aLineThatNamesIOSLosesItsFCMToken(
        more: String, kept: Int
    )
        throws
    {
        let line = try DeviceLine(Array(#"{"device":"d","fcm_token":"\#(fcm)","os_version":"iOS 18.2"\#(more)}"#.utf8))
        #expect(!line.isAndroid && line.tokens.count == kept && line.ignored.map(\.field) == ["fcm_token"])
    }
}
