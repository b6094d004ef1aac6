import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonDelivery
import CarillonDevices
package import CarillonKeys
package import CarillonPrimitives
package import CarillonRows
import Wire

/// Quarantines or removes tokens that APNs has rejected, and tries them again later.
///
/// A refused update token moves to `Quarantine`. When `TokenTrials` says so, it is put *on trial*: it is in use again
/// but keeps its `RejectionRecord`, until APNs accepts a push for it or it returns to quarantine. A device token stays
/// in `DeviceRegistry` with its fault, because only a start or a fallback notification can test it.
package final class TokenRejections {
    /// How many quick retries a refused token gets if APNs had accepted it before, because APNs may be wrong for a
    /// while. The pauses grow from ten seconds. After that the token is not tried again.
    private static let servedTries = 6
    /// The longest time that an iPhone runs an activity (Docs/APNs.md 5.7). After that, its update tokens are expected
    /// to die.
    private static let activityMilliseconds: Int64 = 8 * 3_600_000

    /// An app and a push provider. Retries are scheduled for each pair, because refusals by APNs say nothing about
    /// FCM's tokens, and vice versa.
    struct Scope: Hashable, Comparable {
        let app: UInt16
        let provider: PushProvider

        static func < (left: Scope, right: Scope) -> Bool {
            (left.app, left.provider.rawValue) < (right.app, right.provider.rawValue)
        }
    }

    /// The retry schedules of refused tokens.
    private(set) var trials: [Scope: TokenTrials] = [:]
    private var suspended = SuspendedTokens()

    private let context: OwnerContext
    private let keys: KeyStore
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let settler: Settler

    init(context: OwnerContext, keys: KeyStore, registry: DeviceRegistry, tokens: UpdateTokens, settler: Settler) {
        self.context = context
        self.keys = keys
        self.registry = registry
        self.tokens = tokens
        self.settler = settler
    }

    private var now: Moment { context.now }

    /// Records that APNs refused a device token. `TokenTrials` decides shortly afterwards whether it was a mass
    /// refusal.
    private func refused(_ destination: Destination, _ fault: TokenFault) {
        guard let token = registry.table.token(destination) else { return }
        registry.noteRefusal(of: token, fault)
        trials[destination.scope, default: TokenTrials()].died(destination, now: now.boot)
    }

    /// How many device tokens were part of a recent mass refusal and have not been accepted since.
    package func startTokensMassRefused(app: UInt16, now: Moment) -> Int {
        guard trials[Scope(app: app, provider: .apns)]?.haveManyDied(now: now.boot) == true else {
            return 0
        }
        return registry.massRefusedCount(app: app)
    }

    /// Quarantines a token of another environment or APNs topic, and reports its first refusal.
    private func putInQuarantine(_ destination: Destination, _ fault: TokenFault, _ reason: String) {
        if destination.kind == .token {
            guard let rejection = takeOut(destination, fault) else { return }
            wait(for: destination, rejection)
            guard rejection.tries == 0 else { return }
        } else {
            let isKnown = registry.table.token(destination)?.fault != nil
            refused(destination, fault)
            guard !isKnown else { return }
        }
        switch fault {
        case .wrongEnvironment: context.outbox.counters.tokensWrongEnvironment += 1
        case .wrongTopic: context.outbox.counters.tokensWrongTopic += 1
        case .dead, .environmentUnavailable: break
        }
        let notice: Notice = .tokenQuarantined(
            app: destination.app, fault: fault, reason: reason,
            isInOtherEnvironment: context.settings.isInOtherEnvironment(destination), provider: destination.provider)
        context.outbox.emit(.notice(notice))
    }

    /// Moves an update token to quarantine, and stores its refusal. Returns nil if the token or its key is gone.
    private func takeOut(_ destination: Destination, _ fault: TokenFault) -> RejectionRecord? {
        guard let entry = tokens.active[destination] else { return nil }
        guard entry.keyState.isUsed else {
            settler.removeToken(destination)
            return nil
        }
        var rejection = RejectionRecord(
            fault: fault, appChecksum: appChecksum(destination), sinceMilliseconds: now.wall)
        rejection.wasServed = entry.wasServed
        if let former = entry.rejection, former.fault != .environmentUnavailable {
            _ = trials[destination.scope]?.tried(isTaken: false, now: now.boot)
            rejection.tries = min(former.tries, .max - 1) + 1
            if fault == .dead, former.fault == .dead { rejection.sinceMilliseconds = former.sinceMilliseconds }
        }
        var row = entry.row
        row.fault = fault
        settler.removeToken(destination)
        tokens.addQuarantined(destination, of: entry.keyState, row: row, rejection: rejection)
        context.buffer.write(entry.keyState, .token, tokens.tokenKey(destination), row.bytes)
        context.buffer.write(entry.keyState, .behind, tokens.tokenKey(destination), rejection.bytes)
        return rejection
    }

    /// A checksum of the app's settings that decide whether the token's provider accepts it.
    private func appChecksum(_ destination: Destination) -> UInt32 {
        switch destination.provider {
        case .apns: context.settings.appChecksums[destination.app] ?? 0
        case .fcm: OwnerSettings.appChecksum([context.settings.firebaseProjects[destination.app] ?? ""])
        }
    }

    /// Schedules the next try of a quarantined token, according to why and how often it was refused.
    private func wait(for destination: Destination, _ rejection: RejectionRecord) {
        let boot = now.boot
        let age = now.age(ofStored: rejection.sinceMilliseconds)
        guard rejection.fault != .environmentUnavailable else { return suspended.add(destination, now: boot) }
        let pause = TokenTrials.pauses.lowerBound
        // A producer that keeps registering one bad token must not fill the five retry queues.
        if trials[destination.scope]?.queuedCount ?? 0 > 6 * tokens.quarantine.count + 64 {
            trials[destination.scope]?.dropObsolete { tokens.quarantine[$0] != nil }
        }
        if rejection.fault == .dead {
            let end = boot + max(0, TokenTrials.deadMilliseconds - age)
            trials[destination.scope, default: TokenTrials()].retrySoon(
                destination, after: pause, now: boot, until: end)
        } else if rejection.appChecksum != appChecksum(destination) {
            trials[destination.scope, default: TokenTrials()].retrySoon(destination, after: 1_000, now: boot)
        } else if rejection.wasServed, rejection.tries < Self.servedTries {
            trials[destination.scope, default: TokenTrials()].retrySoon(destination, after: pause, now: boot)
        } else {
            trials[destination.scope, default: TokenTrials()].wait(
                for: destination, tries: Int(rejection.tries), age: age, now: boot)
        }
    }

    /// Retries the quarantined tokens of apps whose settings have changed, because APNs may accept them now.
    package func retryQuarantined(of apps: Set<UInt16>) {
        guard !apps.isEmpty else { return }
        for (_, destinations) in tokens.quarantine.byKey.all.sorted(by: { $0.key < $1.key }) {
            for destination in destinations where apps.contains(destination.app) {
                guard let rejection = tokens.quarantine[destination]?.rejection, rejection.fault != .dead else {
                    continue
                }
                if rejection.appChecksum != appChecksum(destination) { wait(for: destination, rejection) }
            }
        }
    }

    /// Ends the backoff between retries of an app's quarantined tokens, after its settings were corrected.
    package func endBackoff(app: UInt16, provider: PushProvider) {
        _ = trials[Scope(app: app, provider: provider)]?.tried(isTaken: true, now: now.boot)
    }

    /// Loads a token whose row says that it is in quarantine. If its `RejectionRecord` is lost (`known` is nil), the
    /// token is retried soon, as if the app's settings had changed.
    package func restoreQuarantined(
        _ destination: Destination, _ keyState: KeyState, _ row: TokenRow, _ known: RejectionRecord?
    ) {
        let rejection =
            known
            ?? RejectionRecord(
                fault: row.fault ?? .wrongEnvironment, appChecksum: ~appChecksum(destination),
                sinceMilliseconds: row.registeredAtMilliseconds)
        var row = row
        row.fault = rejection.fault
        tokens.addQuarantined(destination, of: keyState, row: row, rejection: rejection)
        wait(for: destination, rejection)
    }

    /// Retries the quarantined tokens that are due, detects mass refusals, and forgets the tokens that have stayed
    /// dead.
    package func tryTokens() {
        guard context.maySend, !context.buffer.storeIsFailing else { return }
        for destination in suspended.takeDue(now: now.boot) {
            if tokens.quarantine[destination]?.rejection.fault == .environmentUnavailable { putOnTrial(destination) }
        }
        guard !trials.isEmpty else { return }
        for scope in trials.keys.sorted() where trials[scope]!.isDue(now: now.boot) {
            if trials[scope]!.judgeDeaths(now: now.boot), scope.provider == .apns {
                registry.forgetMassRefusals(app: scope.app)
                context.outbox.emit(.notice(.tokensDied(app: scope.app)))
            }
            for destination in trials[scope]!.takeMassRefused() { registry.markMassRefused(ofDevice: destination) }
            for destination in trials[scope]!.takeDead(now: now.boot) {
                if tokens.quarantine[destination]?.rejection.fault == .dead { tokens.removeQuarantined(destination) }
                registry.removeIfStillDead(deviceToken: destination)
            }
            var due = trials[scope]!
            let chosen = due.takeDue(now: now.boot) { tokens.quarantine[$0] != nil }
            trials[scope] = due
            for destination in chosen { putOnTrial(destination) }
        }
    }

    /// Puts a quarantined token back in use. It gets the newest state, and the response decides whether it stays.
    /// If another run has begun meanwhile, its card is removed instead.
    private func putOnTrial(_ destination: Destination) {
        guard let held = tokens.quarantine[destination], held.keyState.isUsed else { return }
        let hasMissedEnd: Bool = held.keyState.hasOutlived(held.row)
        if hasMissedEnd, held.rejection.fault == .dead || !held.keyState.hasPlace(forTokensOf: held.row.instance) {
            return tokens.removeQuarantined(destination)
        }
        tokens.leaveQuarantine(destination)
        var row = held.row
        row.fault = nil
        row.isReplaced = row.isReplaced || hasMissedEnd
        let token = tokens.addToken(destination, held.keyState, row)
        token.setServed(held.rejection.wasServed)
        guard !hasMissedEnd else { return context.buffer.write(held.keyState.shard, token.stored) }
        token.rejection = held.rejection
        context.buffer.write(held.keyState.shard, token.stored)
        settler.welcome(token)
    }

    /// Records that the provider accepted a push, which clears an earlier refusal of the token. `entry` is nil unless
    /// the destination is an update token.
    func noteServed(_ destination: Destination, _ entry: TokenEntry?) {
        guard destination.kind != .channel else { return }
        if !trials.isEmpty, !context.settings.isInOtherEnvironment(destination) {
            trials[destination.scope]?.noteServed(now: now.boot)
            registry.noteServed(app: destination.app)
        }
        // `StartSender` notes the use of start tokens itself, because it can skip the lookup for most of them.
        if destination.kind == .ordinaryToken { registry.noteUse(of: destination) }
        guard let entry, !entry.wasServed || entry.rejection != nil else { return }
        if let own = destination.deviceToken { registry.noteUse(of: own) }
        entry.setServed(true)
        guard let rejection = entry.rejection else { return }
        entry.rejection = nil
        guard rejection.fault != .environmentUnavailable else { return }
        context.outbox.counters.tokensRevived += 1
        if trials[destination.scope]?.tried(isTaken: true, now: now.boot) == true,
            destination.provider == .apns
        {
            context.outbox.emit(.notice(.tokensRevived(app: destination.app)))
        }
    }

    /// Handles an update token that APNs reports dead. If its phone may still show the activity, the token is kept for
    /// a minute: when most others die too, an APNs fault is likelier than thousands of users deleting the app.
    private func handleDeadToken(_ destination: Destination) {
        guard let entry = tokens.active[destination] else { return }
        let record = entry.keyState.newest?.record
        // Keep the token even if the record is an end: a phone that misses the end shows the activity for hours.
        guard record?.instance == entry.instance,
            now.age(ofStored: entry.followsSinceMilliseconds) < Self.activityMilliseconds,
            let rejection = takeOut(destination, .dead)
        else { return settler.removeToken(destination) }
        guard rejection.tries == 0 else { return wait(for: destination, rejection) }
        if destination.provider == .apns { tokens.newlyDead.append(entry.owner) }
        trials[destination.scope, default: TokenTrials()].died(destination, now: now.boot)
    }

    /// How many update tokens of an app are kept although APNs calls them dead, because most of its tokens died at
    /// once; 0 if that has not happened recently.
    package func tokensMassRefused(app: UInt16, now: Moment) -> Int {
        guard let trials = trials[Scope(app: app, provider: .apns)], let kept = tokens.quarantine.deadCounts[app] else {
            return 0
        }
        let goesOn = trials.areAllScoutsRefused && kept >= TokenTrials.deathsMin
        return goesOn || trials.haveManyDied(now: now.boot) ? kept : 0
    }

    /// Returns true if the push is to be sent again, because APNs reports the token dead as of a time before its
    /// registration, and the two may have crossed. This happens once. A second such response counts as the push's
    /// result, but the token stays, because the app's registration is more recent.
    func disputeDeath(_ report: LaneReport, _ keyState: KeyState) -> Bool {
        guard case .gone(_, _, let since?) = report.outcome else { return false }
        if report.destination.kind == .token {
            guard let token = tokens.active[report.destination], token.keyState === keyState,
                token.registeredAtMilliseconds > since,
                token.disputedSequence == 0 || report.sequence <= token.disputedSequence
            else { return false }
            if token.disputedSequence == 0 { token.disputedSequence = keyState.lastSequence }
            return true
        }
        guard let token = registry.table.token(report.destination), report.destination.kind == .startToken,
            token.registeredAtMilliseconds > since, !token.isDisputed
        else { return false }
        registry.dispute(report.destination)
        return true
    }

    /// Emits `tokenDead` or `tokenQuarantined` feedback for a refused token, unless it was already refused with the
    /// same fault.
    private func emitFeedback(on destination: Destination, status: UInt16, reason: String, since: WallTime?) {
        let fault = TokenFault(status: status, reason: reason) ?? .dead
        let entry: TokenEntry? = destination.kind == .token ? tokens.active[destination] : nil
        let earlier: TokenFault? = entry == nil ? registry.table.token(destination)?.fault : entry?.rejection?.fault
        guard earlier != fault else { return }
        let refused = Feedback.RefusedToken(
            token: destination,
            device: entry?.row.deviceName(app: destination.app) ?? registry.table.owner(of: destination),
            activity: entry.map { $0.keyState.key.with(instance: $0.row.instance) }, reason: reason,
            sinceMilliseconds: since)
        context.outbox.emit(.notice(.feedback(fault == .dead ? .tokenDead(refused) : .tokenQuarantined(refused))))
    }

    /// Whether a push went to the APNs environment that its token has now. False if that was corrected while the push
    /// was under way.
    private func isFromCurrentHost(_ sent: Destination) -> Bool {
        let current: Destination = tokens.active[sent]?.destination ?? registry.table.token(sent)?.destination ?? sent
        return context.settings.isInOtherEnvironment(sent) == context.settings.isInOtherEnvironment(current)
    }

    /// Takes a dead destination out of use, unless the token was registered after the time that APNs gives for its
    /// death.
    func noteDeath(_ report: LaneReport, _ keyState: KeyState) {
        if case .environmentUnavailable = report.outcome { return suspend(report.destination) }
        guard case .gone(let status, let reason, let since) = report.outcome else { return }
        guard report.destination.kind != .channel else {
            return keys.reportLostChannel(report.destination, of: keyState)
        }
        let registeredAt =
            report.destination.kind == .token
            ? tokens.active[report.destination]?.registeredAtMilliseconds
            : registry.table.token(report.destination)?.registeredAtMilliseconds
        guard let registeredAt, isFromCurrentHost(report.destination) else { return }
        // Ignore a registration time far in the future, which a fast clock has set and which would outweigh every
        // response. It is not rewritten, because the present clock may be the wrong one, and because the time also
        // decides between rows in two shards.
        if let since, registeredAt > since, !now.isFarBefore(stored: registeredAt) { return }
        if context.settings.emitsFeedback {
            emitFeedback(on: report.destination, status: status, reason: reason, since: since)
        }
        // An Android card's address contains its device's FCM token, so mark that token as refused too.
        if report.destination.kind == .token, let own = report.destination.deviceToken,
            registry.table.token(own)?.fault == nil
        {
            refused(own, TokenFault(status: status, reason: reason) ?? .dead)
        }
        if let fault = TokenFault(status: status, reason: reason) {
            return putInQuarantine(report.destination, fault, reason)
        }
        context.outbox.counters.tokensGone += 1
        if reason == "ExpiredToken" { context.outbox.counters.tokensExpired += 1 }
        if reason == "Unregistered" { context.outbox.counters.tokensUnregistered += 1 }
        if report.destination.kind == .token {
            handleDeadToken(report.destination)
        } else {
            refused(report.destination, .dead)
        }
        let app: UInt16 = report.destination.app
        let provider: PushProvider = report.destination.provider
        context.outbox.emit(.notice(.tokenGone(app: app, status: status, reason: reason, provider: provider)))
    }

    /// Quarantines an update token until its environment is available. A device token stays in use, because only the
    /// next start or fallback can test it.
    private func suspend(_ token: Destination) {
        guard isFromCurrentHost(token), let rejection = takeOut(token, .environmentUnavailable) else { return }
        wait(for: token, rejection)
    }
}

extension Destination {
    fileprivate var scope: TokenRejections.Scope { TokenRejections.Scope(app: app, provider: provider) }
}
