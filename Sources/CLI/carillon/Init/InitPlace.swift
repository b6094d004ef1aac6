internal import CLinux
internal import CarillonLocalCluster
internal import CarillonWeb
internal import Codes
internal import Loops
internal import Messaging

/// Where a new cluster's files go. Either all of them are written, or none.
struct InitPlace {
    struct File {
        let path: String
        let meaning: String
    }

    static let tokenMilliseconds: Int64 = 365 * 86_400_000

    let configuration: String
    /// The directory of the configuration file.
    let directory: String

    init(configuration: String) {
        self.configuration = configuration
        let end = configuration.lastIndex(of: "/")
        directory = end.map { $0 == configuration.startIndex ? "/" : String(configuration[..<$0]) } ?? "."
    }

    func path(_ name: String) -> String { directory == "." ? name : directory + "/" + name }

    private func keys(_ role: Certificate.Role) -> String { path("data/keys/\(role.rawValue)") }

    private func secretFiles(phones: Bool) -> [String] {
        ([NewCluster.tokenFile, NewCluster.passwordFile] + (phones ? [NewCluster.phoneSecretFile] : [])).map(path)
    }

    /// Throws if anything would be overwritten, including keys or a database without a configuration.
    func checkThatNothingIsThere(phones: Bool) throws(Fault) {
        let directories: [String] = ["data/keys", "data/\(NewCluster.node)"].map(path)
        for path in [configuration] + directories + secretFiles(phones: phones) where access(path, F_OK) == 0 {
            throw Fault(.outputExists, at: path)
        }
    }

    /// Writes everything, the configuration last; `key` is the one for APNs.
    func write(_ cluster: NewCluster, key: [UInt8]?) throws(Fault) -> [File] {
        do throws(Fault) {
            return try writeAll(cluster, key)
        } catch {
            // None of these paths existed before, so it is safe to remove them all, including partial files.
            LocalCluster.remove(path("data/keys"))
            for file in [configuration] + secretFiles(phones: cluster.listensToPhones) { unlink(file) }
            rmdir(path("data"))
            throw error
        }
    }

    /// Creates a directory for each role below `root`, and the node's and the admin's key unless they exist.
    func writeKeys(in root: String, node: String = NewCluster.node) throws(Fault) {
        for role in Certificate.Role.allCases { try KeysCommands.makeDirectory("\(root)/\(role.rawValue)") }
        for (role, name) in [(Certificate.Role.node, node), (.admin, NewCluster.admin)]
        where access("\(root)/\(role.rawValue)/\(name).key_secret", F_OK) != 0 {
            try Certificate.generate(name: name, role: role).write(directory: "\(root)/\(role.rawValue)")
        }
    }

    private func writeAll(_ cluster: NewCluster, _ key: [UInt8]?) throws(Fault) -> [File] {
        try writeKeys(in: path("data/keys"))
        var files = [
            File(path: configuration, meaning: "the configuration"),
            File(path: path("data/keys"), meaning: "the node and admin keys"),
        ]
        let end = Clock.expiry(afterMilliseconds: Self.tokenMilliseconds)
        for (role, name, file, meaning) in [
            (Certificate.Role.producer, NewCluster.producer, NewCluster.tokenFile, "the token for your backend"),
            (.reader, NewCluster.reader, NewCluster.passwordFile, "the password for the console"),
        ] {
            let token = try AccessToken.make(name: name, directory: keys(role), expiresAtMilliseconds: end)
            try write(Array((token.text + "\n").utf8), to: path(file), mode: 0o600)
            files.append(File(path: path(file), meaning: meaning))
        }
        if cluster.listensToPhones {
            try write(Array((Self.newSecret() + "\n").utf8), to: path(NewCluster.phoneSecretFile), mode: 0o600)
            files.append(File(path: path(NewCluster.phoneSecretFile), meaning: "the secret for the phones' JWTs"))
        }
        if let key {
            try write(key, to: path(cluster.keyFile), mode: 0o600)
            files.append(File(path: path(cluster.keyFile), meaning: "a copy of the APNs key"))
        }
        try write(Array(cluster.configuration.utf8), to: configuration, mode: 0o644)
        // Keeps the secrets out of git. An existing file stays, and the cluster works without one.
        try? write(Array("*\n".utf8), to: path("data/.gitignore"), mode: 0o644)
        return files
    }

    /// 256 bits in hexadecimal, from the system's cryptographic generator.
    static func newSecret() -> String {
        Hex.encode((0..<32).map { _ in UInt8.random(in: 0...255) })
    }

    private func write(_ bytes: [UInt8], to path: String, mode: UInt32) throws(Fault) {
        try DurableFiles(failingWith: .outputUnwritable).create(bytes, at: path, mode: mode)
    }
}
