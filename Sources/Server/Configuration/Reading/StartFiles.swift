/// Detects changes to files that a node has read, to tell the operator what a restart or a reload would apply.
package struct StartFiles: Sendable {
    private struct File {
        /// The name of the setting that holds the file's path, such as `app.cricket.key_file`.
        let key: String
        /// Candidate paths; the first readable one is used.
        let paths: [String]
        let hash: Int?

        static func hash(_ paths: [String]) -> Int? {
            for path in paths {
                if case .success(let bytes) = ConfigurationFile.read(path) { return bytes.hashValue }
            }
            return nil
        }
    }

    private var files: [File]

    /// Records the hashes of the files that a node reads only at startup: CA files, its secret key and other secrets.
    package init(_ settings: Settings, node name: String) {
        var wanted: [(key: String, paths: [String])] = []
        let environments = Set(
            (settings.apps + settings.apps.compactMap(settings.inOtherEnvironment)).map(\.environment))
        for environment in PushEnvironment.allCases where environments.contains(environment) {
            let file = settings.environments[environment].caFile
            if !file.isEmpty { wanted.append(("environment.\(environment.rawValue).ca_file", [file])) }
        }
        if let node = settings.node(name), !settings.cluster.insecure {
            let file = settings.secretKeyFile(of: node)
            // During a key rotation the node uses the `.next` file, which later replaces the original.
            let next = file.replacing(".key_secret", with: ".next.key_secret")
            wanted.append(("node.\(name).secret_key_file", [next, file]))
        }
        for webhook in settings.webhooks where webhook.secret == nil {
            wanted.append(("webhook.\(webhook.name).secret_file", [webhook.secretFile]))
        }
        files = wanted.map { File(key: $0.key, paths: $0.paths, hash: File.hash($0.paths)) }
    }

    /// Records the hashes of the apps' provider keys, phone keys and schemas, which a reload reads again.
    package init(appsOf settings: Settings) {
        var found: [File] = []
        for app in settings.apps {
            for key in settings.phoneKeyFiles(of: app) {
                found.append(File(key: key.setting, paths: [key.path], hash: File.hash([key.path])))
            }
            let paths: [(String, String)] = [
                ("key_file", app.keyFile), ("other_environment_key_file", app.otherKeyFile),
                ("fcm_key_file", app.fcmKeyFile), ("schema_file", app.schemaFile),
            ]
            for (key, path) in paths where !path.isEmpty {
                found.append(File(key: "app.\(app.name).\(key)", paths: [path], hash: File.hash([path])))
            }
        }
        files = found
    }

    /// Returns a copy in which the settings named in `keys` have their file hashes from `former`. It is used for files
    /// that a reload did not apply, so that `changed()` still reports them.
    package func keeping(_ keys: [String], of former: StartFiles) -> StartFiles {
        var kept = self
        kept.files = files.filter { !keys.contains($0.key) } + former.files.filter { keys.contains($0.key) }
        return kept
    }

    /// The settings whose files have changed since their hashes were recorded. Unreadable files are not reported.
    package func changed() -> [String] {
        files.compactMap { file in
            guard let now = File.hash(file.paths), now != file.hash else { return nil }
            return file.key
        }
    }
}
