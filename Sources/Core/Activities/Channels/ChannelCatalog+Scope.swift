import CarillonActivityTypes
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Keeps callers from getting a channel ID of an app's previous environment or bundle ID.
///
/// When the configured `ChannelScope` (environment and bundle ID) differs from the stored one, IDs are withheld until
/// APNs has listed the app's channels. No name changes before that, so a mistyped setting that APNs rejects costs no
/// channel.
extension ChannelCatalog {
    /// A pending comparison of an app's channels with those that APNs has for its configured environment and bundle ID.
    struct ScopeCheck {
        /// Whether the app's environment or bundle ID differs from the stored one, in which case its channel IDs are
        /// withheld. False if none is stored, as in data from release 0.2.
        var hasChanged: Bool
        /// When to ask APNs for the app's channels.
        var dueAt: BootTime = .distantPast
        var failures: Int = 0
        /// Why the last attempt to list the app's channels failed; nil if none has.
        var failure: String?
        /// The requests that wait until the first attempt to list the app's channels has finished.
        var deferred: [ChannelInput] = []
    }

    private static let deferredMax: Int = 10_000

    /// Compares an app's configured environment and bundle ID with the stored ones, and schedules a check at APNs if
    /// its channel IDs may be invalid.
    func reviewScope(app: UInt16) {
        guard let scope = settings.channelScopes[app], storedScopes[app] != scope.row, scopeChecks[app] == nil else {
            return
        }
        let hasChanged = storedScopes[app] != nil
        guard hasChanged || canTraceUnscopedChannels(in: scope), !keys(of: app).isEmpty else {
            return storeScope(scope.row, app: app)
        }
        if hasChanged { storeScope(ChannelScope.mixedRow, app: app) }
        scopeChecks[app] = ScopeCheck(hasChanged: hasChanged)
        lines[app, default: Line()].comparison = nil
    }

    /// Whether the app's channel IDs are withheld from callers, because its environment or bundle ID has changed and
    /// APNs has not listed its channels since.
    func withholdsIDs(app: UInt16) -> Bool { scopeChecks[app]?.hasChanged == true }

    /// Defers or refuses a request whose response could contain a channel ID from the app's previous environment or
    /// bundle ID. Returns true if it did, and false if the request can proceed.
    func holdsForScope(_ input: ChannelInput) -> Bool {
        guard !scopeChecks.isEmpty, let origin = input.origin else { return false }
        let app: UInt16?
        var needsID = false
        switch input {
        case .create(_, _, let key, _, _, _), .restore(_, _, let key, _, _), .adopt(_, _, let key, _, _, _),
            .createPermanent(_, _, let key, _, _):
            app = entries[key.base]?.app
            needsID = true
        case .show(_, let key): app = entries[key.base]?.app
        case .list(_, let listed, _, _): app = listed
        default: app = nil
        }
        guard let app, let waiting = scopeChecks[app]?.deferred.count else { return false }
        if let failure = scopeChecks[app]?.failure {
            guard needsID, withholdsIDs(app: app) else { return false }
            let detail = "the app's environment or bundle_id changed, and APNs has not listed its channels: \(failure)"
            refuse(origin, .channelFailed, detail, retry: true)
        } else if waiting < Self.deferredMax {
            scopeChecks[app]?.deferred.append(input)
        } else {
            refuse(origin, .overloaded, "\(waiting) requests are waiting for APNs to list the channels", retry: true)
        }
        return true
    }

    /// Handles APNs' list of the app's channels in `scope`, or its failure, and then serves the deferred requests.
    func checkedScope(_ scope: ChannelScope, app: UInt16, response: ChannelAnswer, now: BootTime) {
        // If the settings changed again meanwhile, the check is still due and runs again.
        guard scope == settings.channelScopes[app], var check = scopeChecks.removeValue(forKey: app) else { return }
        let deferred = check.deferred
        if case .listed(let ids) = response {
            moveNames(of: app, to: Set(ids), hasChanged: check.hasChanged, now: now)
            // Store the scope last, so that the next coordinator repeats `moveNames` if it was interrupted.
            storeScope(scope.row, app: app)
        } else {
            check.deferred = []
            check.failure = reason(response)
            check.dueAt = now + pause(after: check.failures)
            check.failures += 1
            scopeChecks[app] = check
            effects.append(.notice(.channelProblem(app: app, reason: reason(response))))
        }
        for input in deferred { handle(input, now: now) }
    }

    /// Updates the names whose channel is not among `ids`, the channels that APNs has in the configured scope. If the
    /// scope has changed, each gets back a former channel that is in `ids`, or else a new one. Otherwise its channel is
    /// only scheduled for a check.
    private func moveNames(of app: UInt16, to ids: Set<[UInt8]>, hasChanged: Bool, now: BootTime) {
        let keys = keys(of: app)
        let hasMoved = hasChanged || areOfOtherScope(unscoped: keys, listed: ids)
        if hasMoved { storeScope(ChannelScope.mixedRow, app: app) }
        for key in keys {
            guard let entry = entries[key], entry.takesEvents, let id = entry.channelID else { continue }
            if entry.state == .live, ids.contains(id) { continue }
            guard hasMoved else {
                suspect(key, now: now)
                continue
            }
            entries[key]?.state = .replacing
            entries[key]?.missedAt = nil
            lines[app]?.suspected[key] = nil
            let earlier = formers[key]?.channels.map(\.id) ?? []
            for former in earlier { _ = formers[key]?.update(former, isServed: ids.contains(former)) }
            if let known = (earlier + [id]).last(where: ids.contains) {
                makeCurrent(key, id: known, policy: formers[key]?.otherPolicy(of: known) ?? entry.policy, now: now)
            } else {
                if entry.state == .live { lines[app]?.queue.add(key, of: entry.producer) }
                writeBoth(key)
            }
        }
    }

    private func storeScope(_ row: [UInt8], app: UInt16) {
        guard storedScopes.updateValue(row, forKey: app) != row else { return }
        effects.append(.writeScope(app: settings.apps[Int(app)], row))
    }
}
