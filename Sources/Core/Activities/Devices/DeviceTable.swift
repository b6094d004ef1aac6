import Delivery

/// The tokens that belong to devices, found by device, by user and by token.
struct DeviceTable: Sendable {
    /// Most devices of a user and most tokens of a device.
    static let devicesPerUserMax = 64
    static let tokensPerDeviceMax = 32

    private var devices = LargeMap<DeviceName, [DeviceToken]>()
    /// The devices of each named user. Only a named user can have a start sent to all devices at once.
    private var users = LargeMap<UserName, [DeviceName]>()
    /// Its positions serve scans that span many turns.
    private var owners = LargeMap<Destination, DeviceName>()

    /// How many tokens each producer has registered since this node loaded the table.
    private(set) var holdings = Holdings()

    var count: Int { owners.count }

    func owner(of destination: Destination) -> DeviceName? { owners[destination] }

    func token(_ destination: Destination) -> DeviceToken? {
        owner(of: destination).flatMap { devices[$0]?.first { $0.destination == destination } }
    }

    func tokens(of name: DeviceName) -> [DeviceToken] { devices[name] ?? [] }

    /// The device's push-to-start token for a type, or its ordinary token.
    func token(of name: DeviceName, _ kind: Destination.Kind, _ attributesType: [UInt8]) -> DeviceToken? {
        devices[name]?.first { $0.destination.kind == kind && $0.attributesType == attributesType }
    }

    /// The token that starts a type on the device: the type's own, or else the one for all types.
    func startToken(of name: DeviceName, for attributesType: [UInt8]) -> DeviceToken? {
        token(of: name, .startToken, attributesType) ?? token(of: name, .startToken, DeviceToken.anyType)
    }

    /// The tokens that satisfy `holds` within a range of indices below `count`.
    func destinations(at places: Range<Int>, where holds: (DeviceToken) -> Bool) -> [Destination] {
        var found: [Destination] = []
        for place in places {
            let destination = owners.entry(at: place).key
            if let known = token(destination), holds(known) { found.append(destination) }
        }
        return found
    }

    /// The devices that a start is for, sorted by name. An explicitly named device is returned even if it is unknown.
    func devices(of audience: StartAudience, app: UInt16) -> [DeviceName] {
        guard audience.device.isEmpty else {
            return [DeviceName(app: app, user: audience.user, device: audience.device)]
        }
        return (users[UserName(app: app, user: audience.user)] ?? []).sorted {
            $0.device.lexicographicallyPrecedes($1.device)
        }
    }

    /// Up to `count` devices, in no order.
    func someDevices(_ count: Int) -> [DeviceName] { devices.prefix(count).map(\.key) }

    /// Why the device cannot have another token; nil if it can. The limit per user does not apply to devices without a
    /// user.
    func obstacle(to name: DeviceName) -> String? {
        if let tokens = devices[name] {
            let isFull = tokens.count >= Self.tokensPerDeviceMax
            return isFull ? "the device has the maximum of \(Self.tokensPerDeviceMax) tokens; unregister one" : nil
        }
        let count = users[UserName(app: name.app, user: name.user)]?.count ?? 0
        return count < Self.devicesPerUserMax ? nil : "the user has the maximum of \(count) devices; unregister one"
    }

    mutating func add(_ token: DeviceToken, of name: DeviceName) {
        if devices[name] == nil, !name.user.isEmpty { users.append(name, to: UserName(app: name.app, user: name.user)) }
        devices.append(token, to: name)
        owners.updateValue(name, forKey: token.destination)
        holdings.add(token.producer)
    }

    mutating func remove(_ destination: Destination) {
        guard let name = owners.removeValue(forKey: destination) else { return }
        for token in tokens(of: name) where token.destination == destination { holdings.remove(token.producer) }
        guard devices.removeAll(of: name, where: { $0.destination == destination }) else { return }
        users.removeAll(of: UserName(app: name.app, user: name.user)) { $0 == name }
    }

    /// Removes up to `count` tokens, so that a large table is freed over many turns.
    mutating func shrink(by count: Int) {
        for _ in 0..<min(count, owners.count) { remove(owners.entry(at: owners.count - 1).key) }
    }

    mutating func mark(_ destination: Destination, _ fault: TokenFault) { change(destination) { $0.fault = fault } }

    /// Records that APNs refused a push from this node to the token.
    mutating func noteRefusal(_ destination: Destination, now: Int64) {
        change(destination) { token in
            var refusal = token.refusal ?? DeviceToken.Refusal(since: now, triedAt: now)
            refusal.count += 1
            (refusal.triedAt, refusal.isDoubted) = (now, false)
            token.refusal = refusal
        }
    }

    mutating func doubt(_ destination: Destination) { change(destination) { $0.refusal?.isDoubted = true } }

    /// Records a trial send to a token that APNs had refused.
    mutating func noteTrial(_ destination: Destination, now: Int64) {
        change(destination) { token in
            if token.refusal == nil { token.refusal = DeviceToken.Refusal(since: now, triedAt: now) }
            token.refusal!.triedAt = now
        }
    }

    mutating func clearFault(_ destination: Destination) { change(destination) { ($0.fault, $0.refusal) = (nil, nil) } }

    /// Renews the token's registration time and clears any dispute.
    mutating func renew(_ destination: Destination, atMilliseconds now: Int64) -> DeviceToken? {
        change(destination) { token in
            token.registeredAtMilliseconds = max(token.registeredAtMilliseconds, now)
            token.isDisputed = false
        }
    }

    mutating func dispute(_ destination: Destination) { change(destination) { $0.isDisputed = true } }

    @discardableResult
    private mutating func change(_ destination: Destination, _ body: (inout DeviceToken) -> Void) -> DeviceToken? {
        guard let name = owner(of: destination) else { return nil }
        return devices.change(name) { tokens in
            guard let place = tokens.firstIndex(where: { $0.destination == destination }) else { return nil }
            body(&tokens[place])
            return tokens[place]
        }
    }
}

/// Lists as values, of which none is empty.
extension LargeMap where Value: RangeReplaceableCollection {
    fileprivate mutating func append(_ element: Value.Element, to key: Key) {
        if change(key, { $0.append(element) }) == nil { updateValue(Value(CollectionOfOne(element)), forKey: key) }
    }

    /// Returns whether the key has gone with its last element.
    @discardableResult
    fileprivate mutating func removeAll(of key: Key, where holds: (Value.Element) -> Bool) -> Bool {
        change(key) { $0.removeAll(where: holds) }
        return removeValue(forKey: key) { $0.isEmpty } != nil
    }
}
