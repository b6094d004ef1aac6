/// Identifies and authorizes the sender of each mesh message. Every message is checked, because removing a certificate
/// does not close the connections that were opened with it.
struct MeshGuard {
    /// The most user IDs that `names` caches. When the cache is full, it is emptied.
    private static let sendersMax = 4096

    private let allowList: AllowList?
    private let sharedName: String?
    private var snapshot = AllowList.Snapshot()
    private var names: [String: String?] = [:]
    /// The public key with which each node last authenticated here, by node name. A node listens with that key too.
    private var proven: [String: PublicKey] = [:]
    private var hasNewProof = false

    /// If `allowList` is nil, every sender is accepted, with an empty name. `sharedName` names a certificate that all
    /// nodes share; a sender that uses it also gets an empty name.
    init(_ allowList: AllowList?, sharedName: String? = nil) {
        self.allowList = allowList
        self.sharedName = sharedName
    }

    /// Takes a new snapshot of the allow-list; call it once per batch of messages. Returns whether the list has changed
    /// or a node has authenticated with a new key.
    mutating func refresh() -> Bool {
        guard let allowList else { return false }
        let now = allowList.snapshot
        defer { hasNewProof = false }
        guard now.generation != snapshot.generation else { return hasNewProof }
        snapshot = now
        names.removeAll(keepingCapacity: true)
        return true
    }

    /// Returns the node name for a connection's ZAP user ID, or nil if its certificate is not a node's or was revoked.
    /// The name is empty without an allow-list, and for the certificate that all nodes share.
    mutating func name(of userID: String) -> String? {
        guard allowList != nil else { return "" }
        if let known = names[userID] { return known }
        var name = snapshot.role(of: userID) == .node ? Certificate.name(ofUserID: userID) : nil
        if name != nil, name == sharedName { name = "" }
        if let name { record(userID, of: name) }
        if names.count >= Self.sendersMax { names.removeAll(keepingCapacity: true) }
        names[userID] = .some(name)
        return name
    }

    private mutating func record(_ userID: String, of name: String) {
        let key = snapshot.certificates(of: name).first { $0.userID == userID }?.publicKey
        guard let key, proven[name] != key else { return }
        proven[name] = key
        hasNewProof = true
    }

    /// The public keys of the node `name`, of which there are two during a key rotation. The one with which it last
    /// authenticated comes first.
    func keys(of name: String) -> [PublicKey] {
        let keys = snapshot.certificates(of: sharedName ?? name).filter { $0.role == .node }.map(\.publicKey)
        guard let last = proven[name], keys.contains(last) else { return keys }
        return [last] + keys.filter { $0 != last }
    }
}
