import Codes
import LiveActivity
import Testing

@testable import CarillonAPNs

/// A service account's file, as tools and editors change it.
@Suite struct ServiceAccountTextTests {
    private static let file: String = "{\n  \"project_id\": \"p\",\n  \"private_key\": \"secret\\nlines\\n\"\n}\n"
    private static let string: String = JSONValue.string(file).line
    private static let base64: String = Base64.encode(Array(file.utf8))
    private static let forms: [String] = [
        file, file.replacing("\\n", with: "\n"), "'\(file)'", "\"\(file)\"", file.replacing("\\n", with: " "), base64,
        "\"\(base64)\"\r\n",
    ]
    private static let mistakes: [String: String] = [
        file.replacing("\"p\",", with: "\"p\""): "invalid at line 3, column 3", "{": "cut off at line 1, column 2",
        file.replacing("\"", with: ""): "invalid at line 2, column 3", "keys/secret.json": "a file name",
        "\n KEY=" + file: "expected { at line 2, column 2", "-----BEGIN secret": "only a PEM key", "''": "empty",
        "`\(file)`": "in quotes", "'\(string)'": "in quotes", string: "escaped like a string",
        file.replacing("\n", with: "\\n"): "escaped like a string",
        file.replacing("\"\n}", with: "\",\n}"): "trailing comma",
        file.replacing("\"p\"", with: "“p”"): "typographic quote",
    ]

    @Test(arguments: forms) func aPastedFileIsTaken(text: String) throws {
        let json: JSONValue = try ServiceAccountText(Array(text.utf8), at: "").object()
        #expect(json["project_id"]?.string == "p")
        #expect(json["private_key"]?.string?.filter { !$0.isWhitespace } == "secretlines")
    }

    @Test(arguments: mistakes) func theCauseIsNamedWithoutTheText(text: String, cause: String) {
        let fault: Fault? = #expect(throws: Fault.self) { try ServiceAccountText(Array(text.utf8), at: "").object() }
        #expect(fault?.detail.contains(cause) == true && fault?.detail.contains("secret") == false)
    }
}
