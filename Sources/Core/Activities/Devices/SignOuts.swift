package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonPrimitives
import CarillonRows
import Wire

/// Records that a device, or all devices of a user, signed out.
package struct SignOut: Hashable, Sendable {
    static let layoutVersion: UInt8 = StoredKind.signOut.newestLayout

    /// Update tokens that were registered up to this time get no more updates.
    package var stopsUpTo: WallTime = .zero
    /// Update tokens that were registered up to this time are sent an end before they are stopped.
    package var endsUpTo: WallTime = .zero

    func row(of name: DeviceName, app: String, kind: StoredKind = .signOut) -> RowContent {
        var copy = self
        return RegistryKey.row(kind, name, app: app) { copy.code(&$0) }
    }

    static func decode(_ row: RowContent) -> SignOut? {
        var signOut = SignOut()
        return Coder.decode(part: row.bytes[row.keyCount...]) { signOut.code(&$0) } ? signOut : nil
    }

    private mutating func code(_ coder: inout Coder) {
        coder.version(Self.layoutVersion)
        coder.time(&stopsUpTo)
        coder.time(&endsUpTo)
    }
}

/// The recent sign-outs of the cluster. A name with an empty device stands for all devices of its user.
package struct SignOuts {
    private static let repeatMilliseconds: Int64 = 60_000

    package private(set) var all = LargeMap<DeviceName, SignOut>()
    private var news = FIFO<DeviceName>()
    /// How many entries the current pass of `findExpired` has left to check. The next pass begins at `searchAt`.
    private var unchecked: Int = 0
    private var searchAt: BootTime = .zero

    package var hasNews: Bool { !news.isEmpty }

    /// The combined sign-outs of a device and of its user.
    package func covering(_ name: DeviceName) -> SignOut? {
        guard !all.isEmpty else { return nil }
        let own = all[name]
        let user = all[DeviceName(app: name.app, user: name.user, device: [])]
        guard let own, let user else { return own ?? user }
        return SignOut(stopsUpTo: max(own.stopsUpTo, user.stopsUpTo), endsUpTo: max(own.endsUpTo, user.endsUpTo))
    }

    /// The guest that a signed-out device had been. One request signs out both names, and so gives them one time.
    /// The app and its backend may both send it, which advances only the user's time. That is allowed for if the device
    /// ID is too long to be another phone's too.
    func formerGuest(of name: DeviceName) -> DeviceName? {
        guard !all.isEmpty, name.isNamed, !name.user.isEmpty, let guest = all[name.asGuest] else { return nil }
        let user = DeviceName(app: name.app, user: name.user, device: [])
        let allowance: Int64 = name.device.count >= DeviceTable.uniqueIDBytesMin ? Self.repeatMilliseconds : 0
        let times: [WallTime] = [name, user].compactMap { all[$0]?.stopsUpTo }
        return times.contains { (0...allowance).contains($0 - guest.stopsUpTo) } ? name.asGuest : nil
    }

    mutating func set(_ signOut: SignOut?, of name: DeviceName) {
        guard let signOut else { return _ = all.removeValue(forKey: name) }
        if all.updateValue(signOut, forKey: name) != signOut { news.append(name) }
    }

    /// Removes and returns the next device or user whose sign-out this node has yet to apply to its update tokens.
    mutating func takeNew() -> DeviceName? { news.removeFirst() }

    /// Checks the next `count` sign-outs, and returns the names of those that are at least `milliseconds` old. A pass
    /// over all of them begins every ten minutes.
    mutating func findExpired(after milliseconds: Int64, atMost count: Int, now: Moment) -> [DeviceName] {
        if unchecked == 0, searchAt <= now.boot {
            unchecked = all.count
            searchAt = now.boot + 600_000
        }
        let end = min(unchecked, all.count)
        unchecked = max(0, end - count)
        return (unchecked..<end).compactMap { position in
            let (name, signOut) = all.entry(at: position)
            return now.age(ofStored: signOut.stopsUpTo) >= milliseconds ? name : nil
        }
    }
}
