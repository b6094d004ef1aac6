/// The error value of every module: a stable code with the particulars of this case.
public struct Fault: Error, Hashable, Sendable, CustomStringConvertible {
    /// The kind of error.
    public let code: Code
    /// What exactly was wrong, in a few words. It never contains tokens, payloads or keys.
    public let detail: String
    /// The location of the error, such as a file with line and column, a field or an endpoint. It may be empty.
    public let place: String

    /// Makes a fault of `code` with what was wrong and where. Secrets in either are redacted.
    public init(_ code: Code, _ detail: String = "", at place: String = "") {
        self.code = code
        self.detail = SecretKind.redact(detail)
        let isKeyGivenAsPath: Bool = code.exit == .noInput && SecretKind.resemblesKeyLines(place)
        self.place = isKeyGivenAsPath ? "[redacted]" : SecretKind.redact(place)
    }

    /// The fault as a request that only reads should report it: without the warning that a change may have been made.
    package var whileReading: Fault {
        guard code == .noAnswer else { return self }
        return Fault(code.advising("Check that the node is running and reachable."), detail, at: place)
    }

    /// The location, detail, code and next step, such as `cluster.toml:3:1: unknown key 'portt' (CRL-C102
    /// unknown-setting). See …`.
    public var description: String {
        let what = detail.isEmpty ? code.meaning : detail
        let prefix = place.isEmpty ? "" : place + ": "
        return "\(prefix)\(what) (\(code)). \(code.action)"
    }
}
