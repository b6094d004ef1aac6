package import Codes
internal import Loops

/// The `type` of a webhook message.
package enum WebhookType: String, Sendable, CaseIterable {
    case eventFailed = "event.failed"
    case tokenDead = "token.dead"
    case tokenQuarantined = "token.quarantined"
    case activityDismissed = "activity.dismissed"
}

/// `[webhook.NAME]`: one receiver of webhooks.
package struct WebhookSettings: Sendable, Hashable {
    private static let secretPrefix: String = "whsec_"
    private static let keyBytesMin: Int = 24

    package var name: String = ""
    /// The receiver's HTTP or HTTPS URL. It may hold credentials, so errors and logs never quote it.
    package var url: String = ""
    package var caFile: String = ""
    package var timeoutMilliseconds: Int = 15_000
    package var retryMilliseconds: Int = 3_600_000
    package var queueSize: Int = 100_000
    package var types: [String] = WebhookType.allCases.map(\.rawValue)
    package var apps: [String] = ["*"]
    var secretFile: String = ""
    var secret: Secret?

    /// The proxy for this receiver; nil to connect directly, as always on loopback.
    package func proxy(_ network: NetworkSettings) -> ProxyURL? {
        guard let address, !ProxyBypass(ProxyBypass.loopback).contains(host: address.host, port: address.port) else {
            return nil
        }
        return network.proxy(host: address.host, port: address.port)
    }

    /// Returns the decoded signing secrets, and checks that `ca_file` is readable. `Settings.load` does neither,
    /// because only a running node needs these files.
    package func loadKeys() throws(Fault) -> [[UInt8]] {
        guard secret != nil || !secretFile.isEmpty else {
            throw Fault(.settingMissing, "[webhook.\(name)] has no secret_file, and \(secretVariable) is not set")
        }
        if !caFile.isEmpty { _ = try ConfigurationFile.read(caFile).get() }
        let text: [UInt8] = if let secret { secret.bytes } else { try ConfigurationFile.read(secretFile).get() }
        let keys: [[UInt8]] = text.split { $0 <= 0x20 }.map { word in
            Base64.decode(word.dropFirst(word.starts(with: Self.secretPrefix.utf8) ? Self.secretPrefix.count : 0)) ?? []
        }
        guard !keys.isEmpty, keys.allSatisfy({ $0.count >= Self.keyBytesMin }) else {
            let detail: String =
                "the secret of webhook \(name) must be whsec_ and at least \(Self.keyBytesMin) bytes in base64; "
                + "create one with: echo whsec_$(openssl rand -base64 32)"
            throw Fault(.badValue, detail, at: secret?.description ?? secretFile)
        }
        return keys
    }

    private var secretVariable: String { Variables.name(of: "webhook.\(name).secret") }

    /// The host and port of `url`; nil if it is not an HTTP or HTTPS URL.
    private var address: Endpoint? {
        guard url.utf8.allSatisfy({ (0x21...0x7E).contains($0) }), let address = Endpoint(httpURL: url) else {
            return nil
        }
        return Endpoint.isHost(address.host) ? address : nil
    }

    /// Reads and validates all `[webhook.NAME]` sections, and returns those that have a URL.
    static func readAll(_ entry: TomlEntry?, _ reader: inout SettingsReader) -> [WebhookSettings] {
        var all: [WebhookSettings] = reader.readAll("webhook", entry)
        for index in all.indices { all[index].secret = reader.secret("webhook.\(all[index].name).secret") }
        all.removeAll { $0.url.isEmpty }
        for webhook in all where webhook.address == nil {
            let key: String = "webhook.\(webhook.name).url"
            reader.report(.badValue, "url: expected a URL like https://example.com/hooks", at: key)
        }
        return all
    }

    /// Returns an error if `value` looks like a webhook signing secret (`whsec_…`), which no setting may hold.
    static func misplacedSecret(in value: String) -> Fault? {
        guard value.hasPrefix(secretPrefix), value.count >= secretPrefix.count + keyBytesMin * 4 / 3 else { return nil }
        let advice: String = "give the path of its file in secret_file, or put it in CARILLON_WEBHOOK_NAME_SECRET"
        return Fault(.secretMisplaced, "found a webhook secret (not shown); \(advice)")
    }
}

extension WebhookSettings: NamedSection {
    static let fields: [Field<Self>] = [
        .text("url", \.url, .any, "The receiver's HTTP or HTTPS URL. Empty turns the webhook off.", required: true),
        .path(
            "secret_file", \.secretFile,
            """
            File with the signing secret, or one per line during a rotation. CARILLON_WEBHOOK_NAME_SECRET can hold \
            the text instead, and takes precedence.
            """, optional: true),
        .list("types", \.types, of: typeForm, "Message types to send."),
        .list("apps", \.apps, of: .appName, "Apps to report on; \"*\" selects all."),
        .path(
            "ca_file", \.caFile,
            "Certificate of the receiver's private authority, trusted in addition to the system's.",
            optional: true),
        .integer("timeout_ms", \.timeoutMilliseconds, 100...120_000, "Timeout of one request."),
        .integer("retry_for_ms", \.retryMilliseconds, 1_000...86_400_000, "Age at which an unsent message is dropped."),
        .integer(
            "queue_size", \.queueSize, 1...10_000_000,
            "Maximum unsent messages per node. Further messages are dropped."),
    ]

    private static let typeForm = TextForm(
        description: "message types (\(WebhookType.allCases.map(\.rawValue).joined(separator: ", ")))"
    ) { WebhookType(rawValue: $0) != nil }
}
