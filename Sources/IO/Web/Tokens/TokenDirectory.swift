internal import CLinux
internal import CarillonAPI
internal import Codes
internal import Loops

/// The accepted HTTP tokens: `NAME.token` and `NAME.next.token` in the certificate directories, reloaded when they
/// change.
///
/// Threads: the web loop's.
final class TokenDirectory {
    struct File: Hashable {
        let path: String
        let name: String
        /// Whether the file is `NAME.next.token`.
        let isNext: Bool
        let role: String
        let inode: UInt64
        let size: Int64
        /// The file's mtime and ctime, each as seconds and nanoseconds.
        let changed: [Int]
    }

    /// The most token files that are loaded. Further ones are ignored.
    private static let tokensMax = 10_000

    private let places: [(role: String, path: String)]
    private let gate: CredentialGate
    private var files: [File] = []
    /// The gate's `Seconds.version` as of the last reload.
    private var gateVersion: Int = 0
    /// Whether a token file could not be opened for a passing reason, so the next reload must read all files again.
    /// The first reload must too.
    private var isIncomplete = true
    /// The directories that could not be listed the last time.
    private var unreadable: Set<String> = []
    private(set) var table = AccessTokens()
    /// The parsed content of each token file at the last reload, used if it is briefly unreadable.
    private var contents: [File: TokenFile] = [:]

    init(_ places: [(role: String, path: String)], gate: CredentialGate = CredentialGate()) {
        self.places = places
        self.gate = gate
    }

    /// Whether a reload of the configuration has changed tokens since this directory was read.
    var isBehindGate: Bool { gate.version != gateVersion }

    /// Reloads all tokens if a file has changed. Returns the faults of unusable files.
    func reload() -> [Fault] {
        var faults: [Fault] = []
        // Before the files, so that a second token which has just become the first is in one of the two.
        let seconds: CredentialGate.Seconds = gate.seconds
        let found = places.flatMap { list($0, &faults) }
        guard found != files || isIncomplete || seconds.version != gateVersion else { return faults }
        gateVersion = seconds.version
        files = found
        isIncomplete = false
        var table = AccessTokens()
        var contents: [File: TokenFile] = [:]
        for file in found.prefix(Self.tokensMax) {
            do throws(Fault) {
                let content = try read(file)
                table.add(content, name: file.name, role: file.role)
                contents[file] = content
            } catch {
                faults.append(error)
            }
        }
        // Deleting a caller's files also revokes its second token.
        let next: [CallerCredential] = seconds.tokens.filter { token in
            contents.keys.contains { $0.name == token.name && $0.role == token.role }
        }
        for token in next {
            table.add(
                TokenFile(hash: token.digest.bytes, expiresAtMilliseconds: .max), name: token.name, role: token.role)
        }
        self.table = table
        self.contents = contents
        let loaded: [CallerCredential] = contents.map { file, content in
            CallerCredential(role: file.role, name: file.name, digest: CredentialDigest(bytes: content.hash))
        }
        gate.loadedTokens.withLock { $0 = loaded + next }
        return faults
    }

    /// Lists the token files of one role's directory. If that fails, for example for lack of descriptors, it returns
    /// the previous list, and adds a fault to `faults` the first time.
    private func list(_ place: (role: String, path: String), _ faults: inout [Fault]) -> [File] {
        do throws(Fault) {
            let found = try Self.list(place.path, role: place.role)
            unreadable.remove(place.path)
            return found
        } catch {
            if unreadable.insert(place.path).inserted { faults.append(error) }
            return files.filter { $0.role == place.role }
        }
    }

    /// Reads a token file. If it cannot be opened for the moment, for example for lack of descriptors, the token is not
    /// treated as revoked: its previous content is used unless the file has changed, and the next reload tries again.
    private func read(_ file: File) throws(Fault) -> TokenFile {
        let bytes: [UInt8]
        do throws(Fault) {
            bytes = try SmallFile.read(file.path, bytesMax: TokenFile.bytesMax, .tokenMalformed)
        } catch {
            guard SmallFile.isReadable(file.path, bytesMax: TokenFile.bytesMax) else { throw error }
            isIncomplete = true
            guard let known = contents[file] else { throw error }
            return known
        }
        return try Self.parse(bytes, path: file.path)
    }

    /// Parses a token file, tolerating comments, tabs, single quotes and the encodings that editors save in.
    static func parse(_ bytes: [UInt8], path: String) throws(Fault) -> TokenFile {
        let text: String = SavedText(bytes).plain
        let settings: String = text.split(separator: "\n").map { $0.prefix { $0 != "#" } }.joined(separator: "\n")
        if let content = TokenFile(settings.utf8.filter { !"\t'".utf8.contains($0) }) { return content }
        let cause: String =
            SecretKind(in: text).map { "the file contains \($0.rawValue) instead of a token's hash" }
            ?? "the file needs a sha256 line with 64 hex digits and an expires_at_ms line"
        throw Fault(.tokenMalformed, cause, at: path)
    }

    /// Returns the token's owner, or why the token is not accepted.
    func owner(of digest: CredentialDigest) -> Result<AccessTokens.Owner, Fault> {
        table.owner(hash: digest.bytes, nowMilliseconds: Clock.wallMilliseconds()).flatMap { owner in
            gate[digest].map { .failure(Fault($0.code(unknown: .tokenUnknown))) } ?? .success(owner)
        }
    }

    static func list(_ directory: String, role: String) throws(Fault) -> [File] {
        guard let names = try KeyDirectory.names(in: directory) else {
            if KeyDirectory.isWithdrawn(missing: directory) { return [] }
            throw Fault(.allowListUnreadable, String(cString: strerror(ENOENT)), at: directory)
        }
        var files: [File] = []
        for file in names where file.hasSuffix(AccessToken.ending) {
            let ending = file.hasSuffix(AccessToken.nextEnding) ? AccessToken.nextEnding : AccessToken.ending
            var status = stat()
            let path = KeyDirectory.locate("\(directory)/\(file)")
            guard stat(path, &status) == 0 else {
                // A file that was just removed, or a dangling link, must not fail the reload and delay revocations.
                guard crl_errno() == EIO || crl_errno() == ENOMEM else { continue }
                throw Fault(.allowListUnreadable, String(cString: strerror(crl_errno())), at: path)
            }
            files.append(
                File(
                    path: path, name: String(file.dropLast(ending.count)), isNext: ending == AccessToken.nextEnding,
                    role: role, inode: UInt64(status.st_ino),
                    size: Int64(status.st_size),
                    changed: [
                        status.st_mtim.tv_sec, status.st_mtim.tv_nsec, status.st_ctim.tv_sec, status.st_ctim.tv_nsec,
                    ]))
        }
        return files.sorted { $0.path < $1.path }
    }
}
