public import Codes
internal import Loops

/// The public certificates that may connect: one directory of `.key` files per role, reloaded when they change. The
/// directory determines the role, and the file name determines the certificate's name. During a key change a name has
/// two files: `NAME.key` and `NAME.next.key`.
///
/// The ZAP handler asks by key when a connection is made; the core asks by name for every message, because removing a
/// certificate does not end the connections that it opened. Threads: any.
public final class AllowList: Sendable {
    /// An immutable view of the allowed certificates, as of one reading of their directories.
    public struct Snapshot: Sendable {
        /// Certificates by name.
        public fileprivate(set) var byName: [String: Certificate] = [:]
        /// The certificates from `NAME.next.key` files, by name.
        public fileprivate(set) var nextByName: [String: Certificate] = [:]
        /// Why certificate files were rejected, for logs and metrics. At most 100 faults are kept.
        public fileprivate(set) var faults: [Fault] = []
        /// The snapshot's version: 1 for the first reading, and one more for each reload.
        public fileprivate(set) var generation: UInt64 = 0
        fileprivate var extraByName: [String: [Certificate]] = [:]
        fileprivate var byKey: [[UInt8]: Certificate] = [:]
        fileprivate var faultsByKey: [[UInt8]: Fault] = [:]
        fileprivate var byFile: [CertificateDirectory.File: Certificate] = [:]
        /// Whether a certificate file could not be opened for a passing reason, such as a lack of descriptors, so the
        /// next reload must read all files again.
        fileprivate var isIncomplete = false

        /// The role of the certificate with this `Certificate.userID`. Nil if no allowed certificate has that name and
        /// key.
        public func role(of userID: String) -> Certificate.Role? {
            let name = Certificate.name(ofUserID: userID)
            if let certificate = byName[name], certificate.userID == userID { return certificate.role }
            return certificates(of: name).first { $0.userID == userID }?.role
        }

        /// The allowed certificates with this name: normally one, two during a key rotation, or none.
        public func certificates(of name: String) -> [Certificate] {
            [byName[name], nextByName[name]].compactMap { $0 } + extraByName[name, default: []]
        }

        package var all: [Certificate] { Array(byKey.values) }

        /// Adds a certificate that has no file, if its key is free and its owner has one. Deleting that revokes both.
        fileprivate mutating func add(extra certificate: Certificate) {
            guard byKey[certificate.publicKey.bytes] == nil,
                certificates(of: certificate.name).contains(where: { $0.role == certificate.role })
            else { return }
            extraByName[certificate.name, default: []].append(certificate)
            byKey[certificate.publicKey.bytes] = certificate
        }

        /// The certificate with this public key (32 bytes), if it is allowed.
        public func certificate(key: [UInt8]) -> Certificate? { byKey[key] }

        /// Why the certificate file with this public key was rejected, if there is such a file.
        func fault(ofKey key: [UInt8]) -> Fault? { faultsByKey[key] }

        /// Adds a certificate. Throws if its name or key belongs to another certificate.
        fileprivate mutating func add(_ certificate: Certificate, from file: CertificateDirectory.File) throws(Fault) {
            let isNext = file.path.hasSuffix(CertificateFiles.nextEnding)
            let name = certificate.name
            let key = certificate.publicKey.bytes
            // While files are being copied, `NAME.key` and `NAME.next.key` may briefly hold the same key.
            if isNext, let same = byKey[key], same.userID == certificate.userID { return }
            let others = isNext ? nextByName : byName
            guard others[name] == nil, byKey[key] == nil,
                certificates(of: name).allSatisfy({ $0.role == certificate.role })
            else { throw Fault(.certificateDuplicate, name, at: file.path) }
            if isNext { nextByName[name] = certificate } else { byName[name] = certificate }
            byKey[key] = certificate
            byFile[file] = certificate
        }
    }

    private struct State {
        var snapshot = Snapshot()
        var fingerprint: CertificateDirectory.Fingerprint?
        var readingsBegun: UInt64 = 0
        var readingStored: UInt64 = 0
        var unreadable: Fault?
        var extra: [Certificate] = []
    }

    /// The most certificates that an allow-list holds. Further files are ignored and reported in `Snapshot.faults`.
    public static let certificatesMax = 10_000

    private let directories: [(role: Certificate.Role, path: String)]
    private let state = Lock(State())

    /// Reads `directories`; throws if one is unreadable. Bad files are skipped and listed in `Snapshot.faults`.
    public convenience init(_ directories: [Certificate.Role: String]) throws(Fault) {
        try self.init(directories, extra: [])
    }

    /// Also allows those of `extra` that have the role of one of the directories.
    package init(_ directories: [Certificate.Role: String], extra: [Certificate]) throws(Fault) {
        state.withLock { $0.extra = extra.filter { directories[$0.role] != nil }.map(\.publicPart) }
        // Admins are read first, so that an admin's file wins if two files have the same key or name.
        self.directories = [Certificate.Role.admin, .producer, .reader, .node].compactMap { role in
            directories[role].map { (role, $0) }
        }
        try reload()
    }

    /// Replaces the certificates that have no file, and reads the directories. The next `reload` reports a change too,
    /// so that its caller closes the connections of a revoked key.
    package func use(extra: [Certificate]) throws(Fault) {
        let own: [Certificate] = extra.filter { directories.map(\.role).contains($0.role) }.map(\.publicPart)
        state.withLock {
            $0.extra = own
            $0.fingerprint = nil
        }
        try reload()
        state.withLock { $0.fingerprint = nil }
    }

    /// The currently allowed certificates. Reading this takes a lock, so do it once per batch of messages.
    public var snapshot: Snapshot { state.withLock { $0.snapshot } }

    /// Why the last reload failed, or nil if it succeeded. While reloads fail, added and removed certificate files have
    /// no effect.
    public var unreadable: Fault? { state.withLock { $0.unreadable } }

    /// Reloads the directories if they have changed, and returns whether they had. A fault leaves the list unchanged.
    @discardableResult
    public func reload() throws(Fault) -> Bool {
        do throws(Fault) {
            let hasChanged = try readAgain()
            state.withLock { $0.unreadable = nil }
            return hasChanged
        } catch {
            state.withLock { $0.unreadable = error }
            throw error
        }
    }

    private func readAgain() throws(Fault) -> Bool {
        let reading = state.withLock { state in
            state.readingsBegun += 1
            return state.readingsBegun
        }
        let extra: [Certificate] = state.withLock { $0.extra }
        var fingerprint = CertificateDirectory.Fingerprint(files: [])
        for directory in directories {
            fingerprint.files += try CertificateDirectory.fingerprint(of: directory.path, role: directory.role).files
        }
        guard state.withLock({ $0.fingerprint != fingerprint }) else { return false }
        var snapshot = Self.read(fingerprint.files, former: self.snapshot)
        for certificate in extra { snapshot.add(extra: certificate) }
        return state.withLock { state in
            // If two threads reload at once, the result of the one that began later wins, because it is fresher.
            guard reading > state.readingStored else { return false }
            state.readingStored = reading
            snapshot.generation = state.snapshot.generation + 1
            state.snapshot = snapshot
            state.fingerprint = snapshot.isIncomplete ? nil : fingerprint
            return true
        }
    }

    private static func read(_ files: [CertificateDirectory.File], former: Snapshot) -> Snapshot {
        var snapshot = Snapshot()
        for file in files {
            let path = file.path
            do throws(Fault) {
                guard snapshot.byKey.count < certificatesMax else {
                    throw Fault(.allowListUnreadable, "more than \(certificatesMax) certificates", at: path)
                }
                let certificate = try read(file, former: former, &snapshot.isIncomplete)
                try snapshot.add(certificate, from: file)
            } catch {
                guard snapshot.faults.count < 100 else { continue }
                snapshot.faults.append(error)
                if let key = try? Certificate.read(path, secret: false).publicKey {
                    snapshot.faultsByKey[key.bytes] = error
                }
            }
        }
        return snapshot
    }

    /// Reads a certificate. If the file is unchanged but cannot be read for the moment, the previous certificate is
    /// kept, because treating it as revoked would cut its connections.
    private static func read(
        _ file: CertificateDirectory.File, former: Snapshot, _ isIncomplete: inout Bool
    ) throws(Fault) -> Certificate {
        do throws(Fault) {
            return try Certificate.read(file.path, in: file.role)
        } catch {
            guard error.code == .certificateMissing, CertificateFile.isReadable(file.path) else { throw error }
            isIncomplete = true
            guard let known = former.byFile[file] else { throw error }
            return known
        }
    }
}
