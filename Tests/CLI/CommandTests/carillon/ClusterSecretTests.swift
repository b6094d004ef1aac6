import Codes
import Testing

@testable import carillon

@Suite struct ClusterSecretTests {
    private let folder: ScratchFolder
    private let text = String(repeating: "a", count: 32)
    /// Computed from `text` with Python's hmac.
    private let expected: String = "5eb3df0970a07110df76f6405685c9a55eaf4df20b9b1dfbb56f9f61fc7843b8"

    init() throws { folder = try ScratchFolder() }

    private func digits(_ variables: [String: String]) throws -> String {
        try ClusterSecret(ContainerVariables(variables)).digits(for: "node key")
    }

    private func refusal(_ variables: [String: String]) -> Fault? {
        #expect(throws: Fault.self) { try digits(variables) }
    }

    @Test func derivedKeysNeverChange() throws {
        let secret = try ClusterSecret(ContainerVariables(["CARILLON_SECRET": text]))
        #expect(try secret.digits(for: "node key") == expected)
        #expect(try secret.curveKey(for: "node key") == "wTB9OAPgBUY2o9fFwPfUbvt3VNzz4W5Y57WQA8al")
    }

    @Test func theVariableWinsOverTheFile() throws {
        for path in [try folder.file("secret", text + "b"), folder.path + "/missing"] {
            #expect(try digits(["CARILLON_SECRET": text, "CARILLON_SECRET_FILE": path]) == expected)
        }
    }

    @Test func quotesAndLineEndsAreNotPartOfTheSecret() throws {
        let path: String = try folder.file("secret", "\u{FEFF} \(text)\r\n")
        #expect(try digits(["CARILLON_SECRET": "", "CARILLON_SECRET_FILE": path]) == expected)
        #expect(try digits(["CARILLON_SECRET": "'\(text)'"]) == expected)
    }

    @Test func aMalformedSecretIsRefusedWhereItWasGiven() throws {
        for bad in ["", String(text.dropLast()), text + " b", text + "é"] {
            #expect(refusal(["CARILLON_SECRET": bad])?.place == "environment variable CARILLON_SECRET")
            let path: String = try folder.file("secret", bad)
            #expect(refusal(["CARILLON_SECRET_FILE": path])?.place == "environment variable CARILLON_SECRET_FILE")
        }
    }

    @Test func aSecretInPlaceOfThePathIsNotShown() throws {
        let fault: Fault = try #require(refusal(["CARILLON_SECRET_FILE": text]))
        #expect(fault.detail.contains("does not name a file") && !fault.description.contains(text))
    }

    @Test func noCallerMayHoldTheSecret() {
        for name in ContainerCredential.all.map(\.variable) {
            #expect(refusal(["CARILLON_SECRET": text, name: text])?.detail == "must differ from \(name)")
        }
    }
}
