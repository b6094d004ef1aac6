package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonDelivery
import CarillonDevices
package import CarillonKeys
package import CarillonPrimitives
package import CarillonRows
package import Codes

/// The update tokens in use and in quarantine, and their rows.
package final class UpdateTokens {
    package let active = TokenTable()
    package private(set) var quarantine = Quarantine()
    /// Tokens that are in use but must be removed, because their user has signed out or their card was replaced.
    package private(set) var signedOut = FIFO<TokenEntry>()

    /// Tokens that wait for their run, and that were added or loaded since `WaitingTokens` last looked.
    package private(set) var newlyWaiting = FIFO<TokenEntry>()
    /// The holders of the tokens that APNs has called dead since `takeNewlyDead`.
    var newlyDead = FIFO<TokenOwner>()

    package let gained = GainedTokens()

    package private(set) var largeActivities = LargeActivities()

    private var former = FormerTokens()

    private let context: OwnerContext
    private let registry: DeviceRegistry

    init(context: OwnerContext, registry: DeviceRegistry) {
        self.context = context
        self.registry = registry
    }

    private var now: Moment { context.now }

    package var rivalRules: RivalRules { RivalRules(context: context, registry: registry) }

    /// Registered update tokens.
    package var tokenCount: Int { active.count }

    /// Update tokens in quarantine, without those that APNs calls dead.
    package var quarantinedCount: Int { quarantine.count - deadKeptCount }

    /// Update tokens that are kept for a while although APNs calls them dead.
    package var deadKeptCount: Int { quarantine.deadCounts.values.reduce(0, +) }

    /// How many update tokens an app has, and how many of them APNs refuses. Both leave out the tokens that APNs calls
    /// dead, and those quarantined in the app's other environment.
    package func tokenCounts(app: UInt16) -> (all: Int, refused: Int) {
        let refused = quarantine.refusedCounts[app] ?? 0
        return (refused + (active.counts.byApp[app] ?? 0), refused)
    }

    func refusalOfAllTokens(of keyState: KeyState) -> String? {
        guard keyState.tokenCount == 0 else { return nil }
        for destination in quarantine.destinations(of: keyState) {
            guard let token = quarantine[destination], token.row.instance == keyState.instance else { continue }
            if let refusal = token.rejection.fault.refusal { return refusal }
        }
        return nil
    }

    /// Whether the registration replaces an existing token, so that the number of tokens does not grow.
    package func replaces(_ input: RegisterInput, _ keyState: KeyState?, _ instance: UInt32) -> Bool {
        if active[input.destination] != nil || quarantine[input.destination] != nil { return true }
        guard let keyState, !input.device.isEmpty else { return false }
        return active[TokenOwner(keyState: keyState, instance: instance, user: input.user, device: input.device)] != nil
    }

    /// Whether the device has given up this token for another one, which it still has. The token then replaces nothing.
    /// Both are sent to, because it is the live one after all if their first registrations were reordered.
    package func isGivenUp(_ token: Destination, by owner: TokenOwner) -> Bool {
        guard !owner.device.isEmpty else { return false }
        let refused: [TokenRow] = quarantine.destinations(of: owner).filter { $0 != token }.compactMap {
            quarantine[$0]?.row
        }
        let successors: [TokenRow] = refused + (active[owner].map { [$0.row] } ?? [])
        guard !successors.isEmpty else { return false }
        var earlier: TokenOwner = owner
        earlier.instance &-= 1
        let marks: [UInt32] = former[owner] + (active[earlier]?.row.formerTokens ?? [])
        return (marks + successors.flatMap(\.formerTokens)).contains(TokenRow.mark(of: token))
    }

    /// The `formerTokens` for the row of the device's new token, once the tokens that it replaces are removed.
    package func predecessors(of token: Destination, on owner: TokenOwner) -> [UInt32] {
        guard !owner.device.isEmpty else { return [] }
        return former[owner].filter { $0 != TokenRow.mark(of: token) }.suffix(TokenRow.formerTokensMax)
    }

    /// Remembers a removed token and its predecessors for the device's next token.
    private func remember(_ token: Destination, _ row: TokenRow, of keyState: KeyState) {
        guard !row.device.isEmpty, !token.provider.subscribesAtStart else { return }
        let owner = TokenOwner(keyState: keyState, instance: row.instance, user: row.user, device: row.device)
        former.add(row.formerTokens + [TokenRow.mark(of: token)], of: owner)
    }

    package func knownInstance(_ destination: Destination, _ keyState: KeyState) -> UInt32? {
        if let known = active[destination] { return known.keyState == keyState ? known.instance : nil }
        guard let known = quarantine[destination], known.keyState == keyState else { return nil }
        return known.row.instance
    }

    package func environment(of destination: Destination) -> Destination.Environment? {
        active[destination]?.destination.environment ?? quarantine[destination]?.row.environment
    }

    package func hasRoom(
        for destination: Destination, _ keyState: KeyState?, _ instance: UInt32, by producer: [UInt8] = []
    ) -> Bool {
        reachedLimit(for: destination, keyState, instance, by: producer) == nil
            && keyState?.hasPlace(forTokensOf: instance) != false
    }

    /// The limit that another token of an instance would exceed; nil if there is none.
    package func reachedLimit(
        for destination: Destination, _ keyState: KeyState?, _ instance: UInt32, by producer: [UInt8] = []
    ) -> StartLimit? {
        let own: Int = keyState?.wholeTokenCount(of: instance) ?? 0
        if let keyState {
            largeActivities.record(keyState, count: own + 1, most: context.settings.tokensPerActivityMax)
        }
        if own >= context.settings.tokensPerActivityMax { return .activityTokens }
        return isFull(app: destination.app, by: producer, freeing: quarantine[destination] == nil ? 0 : 1)
            ? .nodeTokens : nil
    }

    package func isFull(app: UInt16, by producer: [UInt8] = [], freeing freed: Int = 0) -> Bool {
        let count: Int = active.count + quarantine.count - freed
        var own: Int { min(heldCount(app: app), producer.isEmpty ? .max : tokenCount(of: producer)) }
        return context.isFull(.updateTokens, count: count, own: own, most: context.settings.tokensMax)
    }

    package var nodeLimit: Fault {
        let limit: String = "\(context.settings.tokensMax) update tokens"
        return context.settings.refusal(
            at: .updateTokens, fixed: .limit(of: "this node", limit, setting: "update_tokens"))
    }

    package func isFull(for producer: [UInt8], app: UInt16, most: Int, adding added: Int = 0) -> Bool {
        let count: Int = tokenCount(of: producer) + added
        return context.isFull(.producerTokens, of: producer, count: count, own: heldCount(app: app) + added, most: most)
    }

    package func heldCount(app: UInt16) -> Int { tokenCounts(app: app).all + (quarantine.deadCounts[app] ?? 0) }

    /// Adds a token with a new row, which the caller writes.
    package func addToken(_ destination: Destination, _ keyState: KeyState, _ row: TokenRow) -> TokenEntry {
        let token = active.add(destination.moved(into: row.stored(key: tokenKey(destination))), row, to: keyState)
        keyState.closedCards = nil
        gained.add(token.destination, in: keyState.shard, batch: context.buffer.batchNumber)
        noteIfSignedOut(token, row)
        if row.awaitsRun { newlyWaiting.append(token) }
        return token
    }

    /// Whether a token that is removed from its activity is first sent an end, which takes its card off the screen.
    package enum Departure { case silent, withEnd }

    /// Whether the token must be removed with an end or silently; nil if it may stay. It must go if its card was
    /// replaced, or its device has signed out since the registration.
    package func departure(of token: TokenEntry, _ row: TokenRow) -> Departure? {
        if row.isReplaced { return .withEnd }
        guard let signOut = registry.signOuts.covering(row.deviceName(app: token.destination.app)),
            registry.precedes(earliestSignOut(covering: token.destination, row), signOutAt: signOut.stopsUpTo)
        else { return nil }
        return min(row.registeredAtMilliseconds, signOut.stopsUpTo) <= signOut.endsUpTo ? .withEnd : .silent
    }

    /// From when on a sign-out or erasure applies to a token. An app's registration shows that its user was signed in.
    /// An Android subscriber shows only that this node had not heard otherwise, so a slightly earlier sign-out counts
    /// too, unless the device has returned.
    package func earliestSignOut(covering destination: Destination, _ row: TokenRow) -> WallTime {
        guard destination.provider.subscribesAtStart,
            registry.table.slot(of: row.deviceName(app: destination.app)) == nil
        else { return row.registeredAtMilliseconds }
        return row.registeredAtMilliseconds - OwnerContext.registryLagMillisecondsMax - DeviceRegistry.skewMilliseconds
    }

    package func noteIfSignedOut(_ token: TokenEntry, _ row: TokenRow) {
        if departure(of: token, row) != nil { signedOut.append(token) }
    }

    package func takeSignedOut() -> TokenEntry? { signedOut.removeFirst() }

    package func takeNewlyWaiting() -> TokenEntry? { newlyWaiting.removeFirst() }

    package func takeNewlyDead() -> TokenOwner? { newlyDead.removeFirst() }

    /// How many update tokens, in use or in quarantine, a producer has registered with this node. Tokens that were
    /// loaded from rows do not count.
    package func tokenCount(of producer: [UInt8]) -> Int {
        active.counts.byProducer[producer] + quarantine.countsByProducer[producer]
    }

    package func tokenKey(_ destination: Destination) -> [UInt8] {
        let app = Int(destination.app) < context.settings.apps.count ? context.settings.apps[Int(destination.app)] : ""
        return TokenRow.key(destination, app: app)
    }

    /// Takes a token out of quarantine, as when it is registered again or put on trial. The caller rewrites or deletes
    /// the token's row.
    package func leaveQuarantine(_ destination: Destination) {
        guard let token = quarantine.remove(destination) else { return }
        context.buffer.write(token.keyState, .behind, tokenKey(destination), nil)
    }

    /// Forgets a quarantined token and deletes its rows. Does nothing if it is not in quarantine.
    package func removeQuarantined(_ destination: Destination) {
        guard let token = quarantine[destination] else { return }
        leaveQuarantine(destination)
        context.buffer.write(token.keyState, .token, tokenKey(destination), nil)
        remember(destination, token.row, of: token.keyState)
    }

    /// The update token that a device has registered for an activity that was started on it.
    package func reportedToken(of device: DeviceName, instance: UInt32, _ keyState: KeyState) -> Destination? {
        var owner = TokenOwner(keyState: keyState, instance: instance, user: device.user, device: device.device)
        if let token = active[owner] { return token.destination }
        // An app may register its token without naming the user.
        owner.user = []
        return active[owner]?.destination
    }

    /// The device's update token if it is quarantined only because its APNs environment is unavailable, so that its
    /// card is still on the phone; otherwise nil.
    package func suspendedToken(of device: DeviceName, instance: UInt32, _ keyState: KeyState) -> Destination? {
        guard quarantine.count > 0 else { return nil }
        return [device.user, []].flatMap { (user: [UInt8]) in
            quarantine.destinations(
                of: TokenOwner(keyState: keyState, instance: instance, user: user, device: device.device))
        }.first { quarantine[$0]?.rejection.fault == .environmentUnavailable }
    }

    /// The update token of a card that the caller is about to end; nil if there is none. A token that is quarantined
    /// because its APNs environment is unavailable is put back in use for that.
    package func tokenToEnd(of device: DeviceName, instance: UInt32, _ keyState: KeyState) -> TokenEntry? {
        if let token = reportedToken(of: device, instance: instance, keyState) { return active[token] }
        guard let token = suspendedToken(of: device, instance: instance, keyState), var row = quarantine[token]?.row
        else { return nil }
        leaveQuarantine(token)
        row.fault = nil
        return addToken(token, keyState, row)
    }

    /// Forgets a token and its rows. Returns its key, which the caller must review; nil if the token is unknown.
    @discardableResult package func remove(_ destination: Destination) -> KeyState? {
        guard let entry = active.remove(destination) else { return nil }
        context.buffer.write(entry.keyState, .token, tokenKey(destination), nil)
        if entry.isBehind { context.buffer.write(entry.keyState, .behind, tokenKey(destination), nil) }
        entry.keyState.remove(entry, now: now)
        // The tokens of forgotten keys and earlier instances leave by the million, and get no successor.
        if entry.keyState.isUsed, entry.instance ?? 0 >= entry.keyState.instance {
            remember(destination, entry.row, of: entry.keyState)
        }
        return entry.keyState
    }

    /// Adds a token from its row, and assumes that APNs has accepted it before. `TokenLoader` takes that back if the
    /// token also has a `behind` row.
    func load(_ destination: Destination, _ row: TokenRow, to keyState: KeyState) {
        let token = active.add(destination, row, to: keyState)
        token.setServed(!row.awaitsRun)
        noteIfSignedOut(token, row)
        if row.awaitsRun { newlyWaiting.append(token) }
    }

    func addQuarantined(_ destination: Destination, of keyState: KeyState, row: TokenRow, rejection: RejectionRecord) {
        let token: Destination = destination.with(row.environment)
        let isOther: Bool = context.settings.isInOtherEnvironment(token)
        quarantine.add(token, of: keyState, row: row, rejection: rejection, isInOtherEnvironment: isOther)
    }

    /// Detaches the quarantined tokens from a forgotten key, and returns them for deletion.
    package func unlistQuarantined(of keyState: KeyState) -> [Destination] { quarantine.unlist(keyState) }

    /// Drops the tokens of a key whose shard has moved. Their rows stay.
    package func unload(_ keyState: KeyState) {
        active.letGo(of: keyState)
        for destination in quarantine.unlist(keyState) { quarantine.remove(destination) }
    }

    /// Drops the tokens of a forgotten key, except those that have since been registered for another key.
    package func unload(forgotten keyState: KeyState, quarantined: [Destination]) {
        active.letGo(of: keyState)
        for destination in quarantined where quarantine[destination]?.keyState === keyState {
            quarantine.remove(destination)
        }
    }

    package func uncount(shard: UInt16) { active.uncount(shard: shard) }

    package func freeSome() { active.freeSome() }
}
