import CarillonActivityTypes
package import CarillonDelivery
package import CarillonKeys
package import CarillonPrimitives
package import CarillonRows

/// A token that APNs does not accept for this app and environment.
package struct QuarantinedToken {
    package var keyState: KeyState
    package var row: TokenRow
    var rejection: RejectionRecord
    fileprivate var isInOtherEnvironment: Bool
    /// The token's index in its key's list in `Quarantine.byKey`.
    fileprivate var position: Int

    /// The activity instance and the device that the token was registered for.
    package var owner: TokenOwner {
        TokenOwner(keyState: keyState, instance: row.instance, user: row.user, device: row.device)
    }
}

/// The update tokens that APNs has refused. They are kept and shown, but nothing is sent to them.
package struct Quarantine {
    package private(set) var tokens = LargeMap<Destination, QuarantinedToken>()
    /// The tokens of each key. No list is empty.
    private(set) var byKey = LargeMap<KeyState, [Destination]>()
    /// The quarantined tokens of each activity instance and device. Tokens registered without a device are left out.
    private var byOwner = LargeMap<TokenOwner, [Destination]>()
    private(set) var countsByProducer = ProducerUsage()
    /// How many of each app's quarantined tokens APNs calls dead. `refusedCounts` counts the others, unless they are
    /// registered for the app's other APNs environment.
    private(set) var deadCounts: [UInt16: Int] = [:]
    private(set) var refusedCounts: [UInt16: Int] = [:]

    package var count: Int { tokens.count }

    package subscript(destination: Destination) -> QuarantinedToken? { tokens[destination] }

    package func destinations(of keyState: KeyState) -> [Destination] { byKey[keyState] ?? [] }
    package func destinations(of owner: TokenOwner) -> [Destination] { byOwner[owner] ?? [] }

    mutating func add(
        _ destination: Destination, of keyState: KeyState, row: TokenRow, rejection: RejectionRecord,
        isInOtherEnvironment: Bool = false
    ) {
        let token = QuarantinedToken(
            keyState: keyState, row: row, rejection: rejection, isInOtherEnvironment: isInOtherEnvironment,
            position: byKey[keyState]?.count ?? 0)
        tokens.updateValue(token, forKey: destination)
        byKey.change(keyState, from: []) { $0.append(destination) }
        if !row.device.isEmpty { byOwner.change(token.owner, from: []) { $0.append(destination) } }
        count(token, app: destination.app, 1)
    }

    @discardableResult mutating func remove(_ destination: Destination) -> QuarantinedToken? {
        guard let token = tokens.removeValue(forKey: destination) else { return nil }
        count(token, app: destination.app, -1)
        if !token.row.device.isEmpty {
            byOwner.change(token.owner) { list in list.removeAll { $0 == destination } }
            byOwner.removeValue(forKey: token.owner, if: \.isEmpty)
        }
        guard let last = byKey.change(token.keyState, { $0.popLast() }) else { return token }
        if last != destination {
            byKey.change(token.keyState) { $0[token.position] = last }
            tokens.change(last) { $0.position = token.position }
        } else {
            byKey.removeValue(forKey: token.keyState, if: \.isEmpty)
        }
        return token
    }

    /// Removes a key from `byKey`, and returns its quarantined tokens. They stay in `tokens` until the caller removes
    /// them.
    mutating func unlist(_ keyState: KeyState) -> [Destination] { byKey.removeValue(forKey: keyState) ?? [] }

    private mutating func count(_ token: QuarantinedToken, app: UInt16, _ change: Int) {
        countsByProducer.add(token.row.producer, change)
        if token.rejection.fault == .dead {
            deadCounts[app, default: 0] += change
        } else if !token.isInOtherEnvironment {
            refusedCounts[app, default: 0] += change
        }
    }
}
