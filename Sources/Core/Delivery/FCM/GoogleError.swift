import LiveActivity

/// The `google.rpc.Status` in the body of an FCM error. For any other body, all `blames` properties are false.
struct GoogleError {
    private let error: JSONValue?

    init(_ body: [UInt8]) { error = (try? JSONValue(parsing: body.span))?["error"] }

    /// FCM's own error code, or else Google's general status.
    var code: String? { details(".FcmError").first?["errorCode"]?.string ?? error?["status"]?.string }

    /// Whether the error says that the token is invalid. The example in Google's documentation names no field, so in
    /// that case only the message distinguishes a bad token from a bad payload.
    var blamesToken: Bool {
        let fields: [String] = details(".BadRequest").flatMap { $0["fieldViolations"]?.array ?? [] }
            .compactMap { $0["field"]?.string }
        guard fields.isEmpty else { return fields.allSatisfy(["message.token", "message.fid"].contains) }
        let words: [Substring] = Self.words(error?["message"])
        return zip(words, words.dropFirst()).contains { $0 == "registration" && $1 == "token" }
    }

    /// Whether the project's quota is exceeded. Google's API front end says so with an `ErrorInfo`. A `QuotaFailure`
    /// counts only if its subject has the form `project:ID`, because FCM's own subjects are not documented.
    var blamesProject: Bool {
        details(".ErrorInfo").contains { $0["reason"]?.string == "RATE_LIMIT_EXCEEDED" }
            || violations.contains(where: Self.namesProject)
    }

    /// Whether a device's quota is exceeded. Violations that name a project are skipped, because its ID may contain the
    /// word "device".
    var blamesDevice: Bool {
        violations.contains { violation in
            !Self.namesProject(violation)
                && (Self.words(violation["subject"]) + Self.words(violation["description"])).contains("device")
        }
    }

    private var violations: [JSONValue] { details(".QuotaFailure").flatMap { $0["violations"]?.array ?? [] } }

    private func details(_ type: String) -> [JSONValue] {
        (error?["details"]?.array ?? []).filter { $0["@type"]?.string?.hasSuffix(type) == true }
    }

    private static func namesProject(_ violation: JSONValue) -> Bool {
        violation["subject"]?.string?.hasPrefix("project:") == true
    }

    private static func words(_ text: JSONValue?) -> [Substring] {
        (text?.string ?? "").lowercased().split { !$0.isLetter }
    }
}
