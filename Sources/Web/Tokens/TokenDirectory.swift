internal import API
internal import CLinux
internal import Codes
internal import Loops

/// The accepted HTTP tokens: `NAME.token` and `NAME.next.token` in the certificate directories, reloaded when they
/// change.
///
/// Threads: the web loop's.
struct TokenDirectory {
    struct File: Equatable {
        let path: String
        let name: String
        /// Whether the file is `NAME.next.token`.
        let isNext: Bool
        let role: String
        let inode: UInt64
        let size: Int64
        /// When its content, and when its mode or owner, were changed last.
        let changed: [Int]
    }

    /// Most tokens; more files are left out.
    private static let tokensMax = 10_000

    private let places: [(role: String, path: String)]
    private var files: [File] = []
    private(set) var table = TokenTable()
    /// What was in each file.
    private var contents: [String: TokenFile] = [:]

    init(_ places: [(role: String, path: String)]) { self.places = places }

    /// Reloads all tokens if a file has changed. Returns the faults of unusable files.
    mutating func reload() -> [Fault] {
        let found = places.flatMap { Self.list($0.path, role: $0.role) }
        guard found != files else { return [] }
        files = found
        var table = TokenTable()
        var contents: [String: TokenFile] = [:]
        var faults: [Fault] = []
        for file in found.prefix(Self.tokensMax) {
            do throws(Fault) {
                let content = try read(file)
                table.add(content, name: file.name, role: file.role)
                contents[file.path] = content
            } catch {
                faults.append(error)
            }
        }
        (self.table, self.contents) = (table, contents)
        return faults
    }

    /// Reads a token file. If it cannot be opened for the moment, for example for lack of descriptors, the token is not
    /// treated as withdrawn: its previous content is used, and the next reload tries again.
    private mutating func read(_ file: File) throws(Fault) -> TokenFile {
        let bytes: [UInt8]
        do throws(Fault) {
            bytes = try SmallFile.read(file.path, bytesMax: TokenFile.bytesMax, .tokenMalformed)
        } catch {
            guard SmallFile.isOutOfReach(file.path) else { throw error }
            files = []
            guard let known = contents[file.path] else { throw error }
            return known
        }
        guard let content = TokenFile(bytes) else { throw Fault(.tokenMalformed, "", at: file.path) }
        return content
    }

    /// Whose token it is.
    func owner(of token: String) -> Result<TokenTable.Owner, Fault> {
        table.owner(hash: AccessToken.hash(token), nowMilliseconds: Clock.wallMilliseconds())
    }

    static func list(_ directory: String, role: String) -> [File] {
        // A missing directory has no tokens. The certificate allow-list reports it if it is required.
        guard let stream = opendir(directory) else { return [] }
        defer { closedir(stream) }
        var files: [File] = []
        while let entry = readdir(stream) {
            let file = String(cString: crl_entry_name(entry))
            guard file.hasSuffix(AccessToken.ending) else { continue }
            let ending = file.hasSuffix(AccessToken.nextEnding) ? AccessToken.nextEnding : AccessToken.ending
            var status = stat()
            let path = "\(directory)/\(file)"
            guard stat(path, &status) == 0 else { continue }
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
