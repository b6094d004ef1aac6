internal import CarillonAPNs
internal import CarillonConfiguration
internal import CarillonDelivery
internal import LiveActivity

/// Explains APNs responses in terms of an app's settings. Pure.
struct ResponseDiagnoser {
    /// The most channels that Apple allows for one app in one environment.
    private static let channelsMax: Int = 10_000
    private static let setClock: String = "Synchronize this machine's clock with NTP."

    let app: AppSettings

    /// Decides from the response to a push for a made-up token whether APNs accepts the app's key. APNs authenticates
    /// before it looks at the token, so an error about the token counts as success.
    func credentials(_ response: ProbeResponse) -> DoctorDiagnosis {
        guard isAuthenticated(response) else { return refusal(.credentials, response) }
        let server = app.environment == .simulator ? "The simulator" : "APNs (\(app.environment.rawValue))"
        return result(.credentials, .ok, "\(server) accepts key \(app.keyID) of team \(app.teamID)", response)
    }

    /// Checks this machine's clock against the `Date` header of an APNs response or, without that header, by whether
    /// APNs accepted a new provider token.
    func clock(_ response: ProbeResponse) -> DoctorDiagnosis {
        if let ahead = response.clockAheadSeconds {
            let detail = "The clock is \(abs(ahead)) s \(ahead < 0 ? "behind" : "ahead of") APNs"
            return abs(ahead) < ProbeResponse.skewSecondsMin
                ? DoctorDiagnosis(.clock, .ok, detail) : DoctorDiagnosis(.clock, .failed, detail, remedy: Self.setClock)
        }
        if response.response.reason?.text == "ExpiredProviderToken" {
            return DoctorDiagnosis(
                .clock, .failed, "APNs considers a new provider token expired", remedy: Self.setClock)
        }
        guard isAuthenticated(response) else { return DoctorDiagnosis(.clock, .skipped, "APNs sent no Date header") }
        return DoctorDiagnosis(
            .clock, .ok, "APNs accepts the token's issue time. Without a Date header, errors under an hour go unseen")
    }

    /// Interprets the response to a request that lists all channels.
    func broadcast(_ response: ProbeResponse) -> DoctorDiagnosis {
        guard response.response.status == 200, let count = response.channelCount else {
            return refusal(.broadcast, response)
        }
        let detail = "APNs lists the channels of \(app.bundleID): \(count) of \(Self.channelsMax) in use"
        guard count >= Self.channelsMax else { return result(.broadcast, .ok, detail, response) }
        let remedy = "Delete unused channels; see carillon channel reconcile --app \(app.name)."
        return result(.broadcast, .warning, detail, response, remedy: remedy)
    }

    /// Interprets the response to the test update.
    func push(_ response: ProbeResponse, hasContent: Bool) -> DoctorDiagnosis {
        guard response.response.status == 200 else { return refusal(.push, response) }
        var remedy: String = """
            APNs also accepts an update for a push-to-start token, but the phone then shows nothing. Use the token \
            from Activity.pushTokenUpdates.
            """
        if !hasContent { remedy += " The content-state was empty; add --payload FILE to see a change on the phone." }
        return result(.push, .ok, summary(response) + ". This does not confirm delivery", response, remedy: remedy)
    }

    private func isAuthenticated(_ response: ProbeResponse) -> Bool {
        switch ResponseClassifier.classify(.device, response.response).reaction {
        case .dropToken: response.response.reason != nil
        // Any web server can respond with 200, so also require the `apns-id` header.
        case .accepted: response.id != nil
        default: false
        }
    }

    private func refusal(_ check: DoctorDiagnosis.Check, _ response: ProbeResponse) -> DoctorDiagnosis {
        result(check, .failed, summary(response), response, remedy: remedy(response.response))
    }

    private func summary(_ response: ProbeResponse) -> String {
        var text = "APNs responded \(response.response.status)"
        if let reason = response.response.reason { text += " \(reason.text)" }
        if let id = response.id { text += ", apns-id \(id)" }
        if let id = response.uniqueID { text += ", apns-unique-id \(id)" }
        return text
    }

    private func result(
        _ check: DoctorDiagnosis.Check, _ status: DoctorDiagnosis.Status, _ detail: String, _ response: ProbeResponse,
        remedy: String = ""
    ) -> DoctorDiagnosis {
        func json(_ text: String?) -> JSONValue { text.map { .string($0) } ?? .null }
        var result = DoctorDiagnosis(check, status, detail, remedy: remedy)
        result.response = .object([
            .init("status", .integer(Int64(response.response.status))),
            .init("reason", json(response.response.reason?.text)),
            .init("apns_id", json(response.id)), .init("apns_unique_id", json(response.uniqueID)),
        ])
        return result
    }

    private func remedy(_ response: ProviderResponse) -> String {
        let section = "[app.\(app.name)]"
        let environment = app.environment.rawValue
        return switch response.reason?.text {
        case _ where response.reason?.isBroadcastDisabled == true:
            "Enable Broadcast Capability under Push Notifications for the App ID \(app.bundleID) in your Apple "
                + "Developer account. If the app uses no channels, add --skip broadcast."
        case "InvalidProviderToken":
            "Check that key_id \(app.keyID) and team_id \(app.teamID) in \(section) match the .p8, that the key is "
                + "enabled for APNs and not revoked, and that the clock is right."
        case "ExpiredProviderToken": Self.setClock
        case "BadEnvironmentKeyIdInToken":
            "Key \(app.keyID) is not valid in \(environment). Use another key, or change environment in \(section)."
        case "TopicDisallowed", "TopicMismatch", "BadTopic", "Forbidden", "UnrelatedKeyIdInToken":
            "Check that bundle_id \(app.bundleID) in \(section) is an App ID of team \(app.teamID) with Push "
                + "Notifications enabled, and that key \(app.keyID) covers it."
        case "BadDeviceToken":
            "The token is incomplete or unknown in \(environment). Check that you copied all of it. Debug builds "
                + "have sandbox tokens; TestFlight and App Store builds have production tokens. "
                + "Check environment in \(section)."
        case "DeviceTokenNotForTopic":
            "Use the token from Activity.pushTokenUpdates in \(app.bundleID), not the device's notification token."
        case "Unregistered", "ExpiredToken": "The token is no longer valid. Start a new activity and use its token."
        case "TooManyProviderTokenUpdates": "Each run signs a new provider token. Wait 20 minutes and try again."
        case _ where response.status == 429 || response.status >= 500:
            "Try again later, and check Apple's system status."
        case nil, "BadPath", "MethodNotAllowed", "MissingProviderToken":
            "Check the hosts and ports in [environment.\(environment)], and any proxy on the route."
        default: "Look up the reason in Docs/APNs.md, section 3.4."
        }
    }
}
