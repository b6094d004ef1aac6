/// Identifies and authorizes the sender of each mesh message. Every message is checked, because removing a certificate
/// does not close the connections that were opened with it.
struct MeshGuard {
    /// The most senders that are cached. When the cache is full, it is emptied.
    private static let sendersMax = 4096

    private let allowList: AllowList?
    private let sharedName: String?
    private var snapshot = AllowList.Snapshot()
    private var names: [String: String?] = [:]
    /// The key with which each node last authenticated here. A node uses the same key for listening.
    private var proven: [String: PublicKey] = [:]
    private var hasNewProof = false

    /// With a nil list, every sender is accepted and has an empty name. A sender with the shared key has one too.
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

    /// The name in a connection's certificate, or nil if that is not a node's certificate or is no longer allowed.
    mutating func name(of userID: String) -> String? {
        guard allowList != nil else { return "" }
        if let known = names[userID] { return known }
        var name = snapshot.role(of: userID) == .node ? Certificate.name(ofUserID: userID) : nil
        if name != nil, name == sharedName { name = "" }
        if let name { note(userID, of: name) }
        if names.count >= Self.sendersMax { names.removeAll(keepingCapacity: true) }
        names[userID] = .some(name)
        return name
    }

    private mutating func note(_ userID: String, of name: String) {
        let key = snapshot.certificates(of: name).first { $0.userID == userID }?.publicKey
        guard let key, proven[name] != key else { return }
        proven[name] = key
        hasNewProof = true
    }

    /// The public keys of the node `name`, the likeliest first: two while its key is changed.
    func keys(of name: String) -> [PublicKey] {
        let keys = snapshot.certificates(of: sharedName ?? name).filter { $0.role == .node }.map(\.publicKey)
        guard let last = proven[name], keys.contains(last) else { return keys }
        return [last] + keys.filter { $0 != last }
    }
}
