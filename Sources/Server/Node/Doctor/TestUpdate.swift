package import CarillonConfiguration
internal import CarillonGateway
package import Codes
internal import LiveActivity
internal import Loops
package import Wire

/// The one update that `carillon doctor --token` sends.
package struct TestUpdate: Sendable {
    let token: PushToken
    let payload: [UInt8]
    /// False if the user gave no payload, so that the content state is empty.
    let hasContent: Bool
    /// The linter's warnings about the payload.
    let warnings: [Fault]

    /// Lints the payload as a node would and gives it the current timestamp. Throws the first lint error.
    package init(token: PushToken, payload bytes: [UInt8]?, app: AppSettings, settings: Settings) throws(Fault) {
        self.token = token
        hasContent = bytes != nil
        guard let bytes else {
            payload = Self.emptyPayload()
            warnings = []
            return
        }
        var alone = settings
        alone.apps = [app]
        let payload = Self.timestamped(bytes)
        let linter = try AppSchemas(alone).linters.linter(app: 0, name: [])
        let findings = linter.lint(payload.span, as: .device, nowMilliseconds: Clock.wallMilliseconds()).findings
        if let error = findings.first(where: { $0.severity == .error }) { throw error.fault }
        self.payload = payload
        warnings = findings.filter { $0.severity == .warning }.map(\.fault)
    }

    /// The payload of an update whose `content-state` is empty.
    static func emptyPayload() -> [UInt8] { timestamped(Array(#"{"aps":{"event":"update","content-state":{}}}"#.utf8)) }

    /// Sets `aps.timestamp`. A malformed payload is returned as it is, for the linter to explain.
    private static func timestamped(_ bytes: [UInt8]) -> [UInt8] {
        guard var root = (try? JSONValue(parsing: bytes.span))?.object,
            let index = root.firstIndex(where: { $0.name == "aps" }), let aps = root[index].value.object
        else { return bytes }
        let timestamp = JSONValue.Member("timestamp", .integer(Clock.wallMilliseconds() / 1000))
        root[index].value = .object([timestamp] + aps.filter { $0.name != "timestamp" })
        var writer = JSONWriter()
        writer.value(.object(root))
        return writer.bytes
    }
}
