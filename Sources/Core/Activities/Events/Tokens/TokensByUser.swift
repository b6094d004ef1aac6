import CarillonActivityTypes
import CarillonDelivery
import CarillonKeys
import CarillonPrimitives

/// Finds the update tokens of a user, or of a device without a user, across all activities. Only hashes are kept, so
/// the caller compares the names.
struct TokensByUser {
    /// One token for each hash of a user or device; the others are in `further`. Most users have only one, which then
    /// needs no collection.
    private var first = LargeMap<Int, TokenEntry>()
    private var further = LargeMap<Int, [ObjectIdentifier: TokenEntry]>()

    mutating func add(_ token: TokenEntry, on device: DeviceName) {
        guard let key = Self.key(device), first.change(key, from: token, { $0 !== token }) else { return }
        further.change(key, from: [:]) { $0[ObjectIdentifier(token)] = token }
    }

    mutating func remove(_ token: TokenEntry, on device: DeviceName) {
        guard let key = Self.key(device), first.removeValue(forKey: key, if: { $0 === token }) == nil else { return }
        further.change(key) { $0.removeValue(forKey: ObjectIdentifier(token)) }
        further.removeValue(forKey: key, if: \.isEmpty)
    }

    /// The tokens stored under the hash of the device's user, or of the device if it has none, in no particular order.
    /// They may include other users' tokens.
    func candidates(for device: DeviceName) -> [TokenEntry] {
        guard let key = Self.key(device) else { return [] }
        var found: [TokenEntry] = further[key].map { Array($0.values) } ?? []
        if let token = first[key] { found.append(token) }
        return found
    }

    private static func key(_ name: DeviceName) -> Int? {
        guard name.user.isEmpty else { return DeviceName(app: name.app, user: name.user, device: []).hashValue }
        return name.isNamed ? name.hashValue : nil
    }
}
