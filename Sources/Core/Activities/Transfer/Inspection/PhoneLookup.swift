import CarillonActivityTypes
package import CarillonCards
import CarillonDelivery
package import CarillonDevices
package import CarillonEvents
import CarillonKeys
package import CarillonPrimitives
package import CarillonRows
import LiveActivity
import Wire

/// Looks up a token, user or device, for an operator who asks why a phone shows the wrong state.
package final class PhoneLookup {
    /// The maximum number of rows in a response.
    private static let phonesMax = 256
    /// Most tokens, devices and activities that a search scans. There is no index of device IDs.
    private static let phoneScanMax = 50_000
    /// The most pairs of a device and an activity that one search checks for a start record.
    private static let probesMax: Int = 200_000

    private struct Pair: Hashable {
        let keyState: KeyState
        let device: DeviceName
    }

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let cards: CardLayer
    private let inspector: KeyInspector

    package init(
        context: OwnerContext, registry: DeviceRegistry, tokens: UpdateTokens, cards: CardLayer, inspector: KeyInspector
    ) {
        self.context = context
        self.registry = registry
        self.tokens = tokens
        self.cards = cards
        self.inspector = inspector
    }

    /// Looks up an APNs or FCM token, or a user or device by its registered name, and follows it to its devices,
    /// cards and update tokens.
    package func phones(_ text: String, now: Moment) -> PhoneFindings {
        var rows: [PhoneRow] = []
        var devices: [DeviceName] = []
        for app in context.settings.apps.indices.map({ UInt16(truncatingIfNeeded: $0) }) {
            // A hashed user ID looks like a token, so the text is tried as both.
            devices += registry.table.devices(matching: DeviceName(app: app, user: Array(text.utf8), device: []))
            if let token = FCMToken(text),
                let owner = registry.table.owner(of: Destination(kind: .startToken, app: app, address: token.address))
            {
                devices.append(owner)
            }
            guard let token = PushToken(text), token.digits.count >= 32 else { continue }
            let update = Destination(kind: .token, app: app, address: token.digits)
            if let entry = tokens.active[update] { rows.append(row(entry, now)) }
            if let held = tokens.quarantine[update] { rows.append(row(update, held, now)) }
            devices += [Destination.Kind.startToken, .ordinaryToken].compactMap {
                registry.table.owner(of: Destination(kind: $0, app: app, address: token.digits))
            }
        }
        guard !rows.isEmpty else { return search(for: Array(text.utf8), devices, now) }
        return PhoneFindings(rows: rows, devices: rows.compactMap(\.token?.name).map(describe), isWhole: true)
    }

    /// Finds the tokens, starts and cards of the users and devices that match `text`. `direct` are the devices that an
    /// index has already found; if there are any, a large registry is not scanned for more.
    private func search(for text: [UInt8], _ direct: [DeviceName], _ now: Moment) -> PhoneFindings {
        let isLarge: Bool = max(registry.table.load, tokens.active.positionCount) > Self.phoneScanMax
        let scanMax: Int = isLarge && !direct.isEmpty ? 0 : Self.phoneScanMax
        let held = tokens.quarantine.tokens.last(Self.phoneScanMax)
        let heldOwners: [DeviceName] = held.map { ActivityToken($0.key, $0.value.row).name }
        let departed: [DeviceName] = heldOwners + registry.signOuts.all.last(Self.phoneScanMax).map(\.key)
        let scanned: IDScan = scan(for: [text], atMost: scanMax)
        var search = PhoneSearch(text: text, direct: direct, among: scanned.devices + departed)
        // Only a token without a user needs to know whether its device ID is unique.
        let guests: [DeviceName] =
            isLarge
            ? [] : search.guests.filter { heldOwners.contains($0) || !tokens.active.tokens(matching: $0).isEmpty }
        if !guests.isEmpty {
            search.claim(guests, among: scan(for: guests.map(\.device), atMost: scanMax).devices + departed)
        }
        let devices: [DeviceName] = Array(search.sortedDevices.prefix(DeviceTable.devicesPerUserMax))
        let named: [DeviceName] = devices.filter(\.isNamed)
        let (activities, hasAllActivities): ([KeyState], Bool) = cards.queries.activities(
            naming: Array(Set(named.map { $0.user.isEmpty ? $0.device : $0.user })), amongLast: Self.phoneScanMax)
        let (cancellations, leftToApp): ([Pair: WallTime], Set<Pair>) = cardlessPairs(of: named, among: activities)
        let pairs: [Pair] = self.pairs(named, among: activities).union(cancellations.keys).union(leftToApp).sorted {
            $0.keyState > $1.keyState
        }
        let inUse: [TokenEntry] = scanned.tokens + indexedTokens(of: devices + guests, pairs)

        // Quarantined tokens come first, since they are the likely reason for the query.
        var rows: [PhoneRow] = []
        for (token, owner) in zip(held, heldOwners) where rows.count <= Self.phonesMax {
            guard search.matches(token: owner, starts: cards.queries.starts(of: token.value.keyState)) else { continue }
            rows.append(row(token.key, token.value, now))
        }
        var listed: Set<Destination> = []
        for entry in inUse where rows.count <= Self.phonesMax {
            guard search.matches(token: entry.ownerName, starts: cards.queries.starts(of: entry.keyState)),
                listed.insert(entry.destination).inserted
            else { continue }
            rows.append(row(entry, now))
        }
        rows += pairs.map { row($0, cancelledAt: cancellations[$0], isLeftToApp: leftToApp.contains($0), now: now) }
        if context.shards.owns(Shard.registry) {
            for device in devices where rows.count <= Self.phonesMax { rows += tokens(of: device) }
        }
        let probeCount: Int = activities.count * max(1, devices.count)
        let hasProbedAll: Bool = probeCount <= Self.probesMax && hasAllActivities
        // All starts of an app that identifies its cards are found by index.
        let isIndexed: Bool = !direct.isEmpty && direct.allSatisfy { context.settings.cardPolicies[$0.app] != nil }
        let hasAllStarts: Bool = hasProbedAll || isIndexed
        let hasScannedAll: Bool = !isLarge && scanned.hasAllStarts
        let hasAllDevices: Bool = (!direct.isEmpty || hasScannedAll) && search.count == devices.count
        let hasAllRows: Bool = tokens.quarantine.count <= Self.phoneScanMax && rows.count <= Self.phonesMax
        let isWhole: Bool = hasAllDevices && hasAllStarts && hasAllRows
        return PhoneFindings(
            rows: Array(rows.prefix(Self.phonesMax)), devices: devices.map(describe),
            unregistered: direct.isEmpty ? unregistered(text, among: scanned.activities, now) : [], isWhole: isWhole)
    }

    private func scan(for ids: [[UInt8]], atMost most: Int) -> IDScan {
        IDScan(for: ids, atMost: most, registry.table, tokens.active, cards.queries)
    }

    /// When each device's start was last cancelled, and whose card only the app starts.
    private func cardlessPairs(of devices: [DeviceName], among activities: [KeyState]) -> (
        cancellations: [Pair: WallTime], leftToApp: Set<Pair>
    ) {
        var cancellations: [Pair: WallTime] = [:]
        var leftToApp: Set<Pair> = []
        for match in inspector.starts.cardlessStarts(for: devices, among: activities) {
            let pair = Pair(keyState: match.keyState, device: match.name)
            if let time = match.cancelledAt {
                cancellations[pair] = max(cancellations[pair] ?? time, time)
            } else {
                leftToApp.insert(pair)
            }
        }
        return (cancellations, leftToApp)
    }

    private func unregistered(_ text: [UInt8], among activities: [KeyState], _ now: Moment) -> [UnregisteredRow] {
        guard !text.isEmpty else { return [] }
        return inspector.starts.starts(forUnregistered: text, among: activities).map {
            UnregisteredRow(recipient: $0.name, name: inspector.keyRow($0.keyState, now), cancelledAt: $0.cancelledAt)
        }
    }

    /// Pairs each device with its activities, and with those that run on the other devices of its user.
    private func pairs(_ devices: [DeviceName], among activities: [KeyState]) -> Set<Pair> {
        var found: Set<Pair> = []
        for device in devices where found.count <= Self.phonesMax {
            let recorded: [KeyState] = activities.prefix(Self.probesMax / devices.count).filter {
                $0.account.app == device.app && cards.queries.starts(of: $0).start(on: device) != nil
                    && cards.queries.explain(device, in: $0) != nil
            }
            let siblings: [DeviceName] = devices.filter {
                $0.app == device.app && $0.user == device.user && !$0.user.isEmpty && registry.table.slot(of: $0) != nil
            }
            let meant: [KeyState] = cards.activities(including: device).filter {
                !$0.hasEnded || !cards.lostPlans(of: $0).isEmpty
            }
            for keyState in recorded + meant where found.count <= Self.phonesMax {
                for name in [device]
                    + (keyState.hasEnded ? [] : siblings.filter { registry.table.isServed($0, by: keyState) })
                {
                    found.insert(Pair(keyState: keyState, device: name))
                }
            }
        }
        return found
    }

    private func indexedTokens(of devices: [DeviceName], _ pairs: [Pair]) -> [TokenEntry] {
        let patterns: [DeviceName] = devices.filter { $0.isNamed || !$0.user.isEmpty }.map {
            DeviceName(app: $0.app, user: $0.user, device: $0.user.isEmpty ? $0.device : [])
        }
        let reported: [Destination] = pairs.compactMap {
            tokens.reportedToken(of: $0.device, instance: $0.keyState.instance, $0.keyState)
        }
        // The token of a card may name nobody, or be of an earlier run.
        let small: [KeyState] = Set(pairs.map(\.keyState)).filter { $0.tokenCount <= DeviceTable.devicesPerUserMax }
            .sorted()
        return Set(patterns).flatMap { tokens.active.tokens(matching: $0) } + reported.compactMap { tokens.active[$0] }
            + small.flatMap { $0.subscribers.tokensByInstance.joined().compactMap { $0 as? TokenEntry } }
    }

    private func row(_ pair: Pair, cancelledAt: WallTime?, isLeftToApp: Bool, now: Moment) -> PhoneRow {
        let keyState: KeyState = pair.keyState
        let device: DeviceName = pair.device
        var row = PhoneRow(
            app: device.app, name: inspector.keyRow(keyState, now),
            start: cards.queries.starts(of: keyState).start(on: device))
        row.isLeftToApp = isLeftToApp && row.start == nil
        guard let explanation = cards.queries.explain(device, in: keyState) else { return row }
        row.card = card(pair, explanation: explanation, cancelledAt: row.start == nil ? cancelledAt : nil)
        let channel: Subscriber? = keyState.channel(of: keyState.instance, isMuted: explanation.isMuted)
        row.name = row.name.map { narrow($0, to: pair, explanation.isOnChannel ? channel : nil, now) }
        if let limit = explanation.limit, row.start?.reason != limit.rawValue {
            row.start = ActivityStart(
                name: device, instance: keyState.instance, state: .refused, sinceMilliseconds: now.wall,
                reason: limit.rawValue)
        }
        return row
    }

    /// Describes a device's card for `why`, with the details that belong to `explanation.reason`.
    private func card(_ pair: Pair, explanation: CardExplanation, cancelledAt: WallTime?) -> PhoneRow.Card {
        let keyState: KeyState = pair.keyState
        let device: DeviceName = pair.device
        var card = PhoneRow.Card(
            device: device, explanation: explanation, staleAt: cards.staleTime(of: keyState, on: device))
        switch explanation.reason {
        case .notInAudience: card.cancelledAt = cancelledAt
        case .activityEnded where cards.isCancelled(keyState): card.cancelledAt = cancelledAt
        case .noStartToken, .scheduled: card.typeMismatch = inspector.starts.typeMismatch(of: device, in: keyState)
        case .unfollowed:
            let topics: Set<[UInt8]> = cards.topics(of: keyState)
            card.endedTopic = registry.table.profile(of: device)?.endedTopics.last { topics.contains($0.name) }
        default: break
        }
        return card
    }

    private func describe(_ name: DeviceName) -> DeviceRow {
        let profile: DeviceProfile = registry.table.profile(of: name) ?? DeviceProfile()
        let own: [DeviceToken] = registry.table.tokens(of: name)
        let seenAt: WallTime = own.map(\.registeredAtMilliseconds).max() ?? .zero
        return DeviceRow(
            name: name, profile: profile, seenAt: max(seenAt, profile.updatedAtMilliseconds, profile.cardsReportedAt),
            hasStartToken: own.contains { $0.destination.kind == .startToken && $0.fault != .dead },
            signedOutAt: registry.table.slot(of: name) == nil ? registry.signOuts.covering(name)?.stopsUpTo : nil,
            provider: own.first?.destination.provider)
    }

    private func tokens(of device: DeviceName) -> [PhoneRow] {
        registry.table.tokens(of: device).map { token in
            PhoneRow(app: device.app, name: nil, token: ActivityToken(token, of: device), start: nil)
        }
    }

    private func row(_ destination: Destination, _ held: QuarantinedToken, _ now: Moment) -> PhoneRow {
        PhoneRow(
            app: destination.app, name: inspector.keyRow(held.keyState, now),
            token: ActivityToken(destination, held.row),
            start: nil
        )
    }

    private func row(_ entry: TokenEntry, _ now: Moment) -> PhoneRow {
        let pair = Pair(keyState: entry.keyState, device: entry.ownerName)
        let name: KeyRow = narrow(inspector.keyRow(entry.keyState, now), to: pair, entry, now)
        return PhoneRow(app: entry.destination.app, name: name, token: ActivityToken(entry), start: nil)
    }

    /// Leaves out of a key's row what only other devices wait for.
    private func narrow(_ row: KeyRow, to pair: Pair, _ subscriber: Subscriber?, _ now: Moment) -> KeyRow {
        guard row.unsentMilliseconds != nil else { return row }
        if row.event == .start, let start = cards.queries.starts(of: pair.keyState).start(on: pair.device) {
            let isAccepted: Bool =
                start.instance == row.key.instance && [.pending, .joined, .channel].contains(start.state)
            return isAccepted && row.delay != .budget(.notBefore) ? row.settled(isAccepted: true) : row
        }
        return subscriber.map { inspector.waits.narrow(row, of: pair.keyState, to: $0, now: now) } ?? row
    }
}
