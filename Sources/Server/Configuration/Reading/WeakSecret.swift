package import Codes
internal import Loops

/// A secret that works, but that others can guess. It holds only where the secret was given.
package struct WeakSecret: Sendable, Hashable {
    private typealias Given = (origin: String, text: String)

    private static let clusterVariable: String = "CARILLON_SECRET"
    private static let callerVariables: [String] = [
        "CARILLON_PRODUCER_TOKEN", "CARILLON_PRODUCER_KEY", "CARILLON_CONSOLE_PASSWORD", "CARILLON_PHONE_SECRET",
    ]

    /// A variable or a setting.
    package let origin: String
    private let flaw: SecretFlaw

    package init(origin: String, flaw: SecretFlaw) {
        self.origin = origin
        self.flaw = flaw
    }

    package var text: String { "the secret in \(origin) \(flaw.rawValue), and is used as it is" }
    package var warning: Fault { Fault(.secretWeak, text) }

    /// Examines all secrets that a person chooses. Files that cannot be read are left to those who need them.
    static func all(in settings: Settings, environment: [String: String]) -> [WeakSecret] {
        let given: [Given] = variables(settings, environment) + phoneSecrets(settings) + webhookSecrets(settings)
        // A container copies a variable to a file, which is not worth a second warning.
        var seen: Set<String> = []
        return given.filter { seen.insert($0.text.filter { !$0.isWhitespace }).inserted }.compactMap { origin, text in
            SecretFlaw(text).map { WeakSecret(origin: origin, flaw: $0) }
        }
    }

    private static func variables(_ settings: Settings, _ environment: [String: String]) -> [Given] {
        ([clusterVariable] + settings.furtherSecrets.map(\.variable) + callerVariables).flatMap { variable in
            [variable, variable + "_NEXT"].compactMap { name -> Given? in
                if let text = environment[name], !text.isEmpty { return (name, text) }
                guard let path = environment[name + "_FILE"] else { return nil }
                return (name + "_FILE", contents(of: Quotes.removed(from: path).filter { !$0.isNewline }))
            }
        }
    }

    private static func phoneSecrets(_ settings: Settings) -> [Given] {
        settings.apps.flatMap(settings.phoneKeyFiles).filter { $0.algorithm == "HS256" }.map {
            ($0.setting, contents(of: $0.path))
        }
    }

    private static func webhookSecrets(_ settings: Settings) -> [Given] {
        settings.webhooks.flatMap { webhook -> [Given] in
            let key: String = "webhook.\(webhook.name).secret"
            let origin: String = webhook.secret == nil ? key + "_file" : Variables.name(of: key)
            let text: String = webhook.secret.map { SavedText($0.bytes).string } ?? contents(of: webhook.secretFile)
            return text.split(whereSeparator: \.isWhitespace).map { (origin, String($0.trimmingPrefix("whsec_"))) }
        }
    }

    private static func contents(of path: String) -> String {
        let file: FileContents? = try? FileContents(path, bytesMax: 4096, regularOnly: true, code: .inputUnreadable)
        return SavedText(file?.bytes ?? []).string
    }
}
