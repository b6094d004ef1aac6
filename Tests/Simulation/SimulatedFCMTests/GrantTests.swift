import CarillonSimulatedFCM
import Codes
import LiveActivity
import Testing

@Suite struct GrantTests {
    private static let jwt: String = """
        {"alg":"RS256","kid":"k"}
        {"iss":"a@p.invalid","aud":"https://oauth2.googleapis.com/token","iat":1000000,"exp":1003600,\
        "scope":"email https://www.googleapis.com/auth/firebase.messaging"}
        signature
        """

    private func exchange(_ jwt: String, in project: Project) -> FCMResponse {
        let parts: [String] = jwt.split(separator: "\n").map { Base64.encodeURLSafe(Array($0.utf8)) }
        let form: String =
            "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer&assertion=" + parts.joined(separator: ".")
        return project.fcm.exchange(form: Array(form.utf8), at: project.now) { _, signature in
            signature == Array("signature".utf8)
        }
    }

    @Test(arguments: ["firebase.messaging", "cloud-platform"]) func aTokenWorksForItsLifetime(scope: String) throws {
        let project = try Project()
        project.fcm.rules.accessTokenSeconds = 5
        let response: FCMResponse = exchange(Self.jwt.replacing("firebase.messaging", with: scope), in: project)
        project.accessToken = try #require(response.json["access_token"]?.string)
        #expect(response.json["expires_in"]?.integer == 5 && project.send().status == 200)
        project.now += 5_000
        #expect(project.send().status == 401)
    }

    @Test(arguments: [
        ("signature", "forged", "invalid_grant"), ("RS256", "none", "invalid_grant"),
        ("\"k\"", "\"j\"", "invalid_grant"), ("a@p", "b@p", "invalid_grant"), ("oauth2.", "", "invalid_grant"),
        ("1000000", "1000301", "invalid_grant"), ("1003600", "1000000", "invalid_grant"),
        ("1003600", "1003601", "invalid_grant"), ("firebase.messaging", "drive", "invalid_scope"),
        ("\nsignature", "", "invalid_request"),
    ])
    func aWrongGrantIsRefused(part: String, replacement: String, error: String) throws {
        let response: FCMResponse = exchange(Self.jwt.replacing(part, with: replacement), in: try Project())
        #expect(response.status == 400 && response.json["error"]?.string == error)
    }
}
