/// The `wait` preference of RFC 7240, with which a publish asks for its outcome.
package struct WaitPreference: Sendable {
    /// The header, for the OpenAPI document.
    static let member: RouteMember = .text(
        "Prefer", 256,
        "`wait=N` waits up to N seconds (at most \(secondsMax)) for the final outcome, and adds it to the response.")
    private static let secondsMax: Int64 = 60

    package let seconds: Int64

    /// Parses `Prefer: wait=N`, without N's fraction. Nil if the header is absent, or N is 0 or invalid: the RFC
    /// requires that unusable preferences are ignored.
    package init?(_ request: HTTPRequest) {
        guard let header = request.header["prefer"] else { return nil }
        let preferences: [Substring] = header.lowercased().filter { !" \t\"".contains($0) }.split(separator: ",")
        guard let wait = preferences.first(where: { $0.hasPrefix("wait=") }) else { return nil }
        let digits: Substring = wait.dropFirst(5).prefix { $0 != ";" && $0 != "." }
        guard !digits.isEmpty, digits.allSatisfy({ $0.isASCII && $0.isNumber }), Int64(digits) != 0 else { return nil }
        seconds = min(Int64(digits) ?? .max, Self.secondsMax)
    }

    package var applied: HTTPResponse.Field { HTTPResponse.Field("Preference-Applied", "wait=\(seconds)") }
}
