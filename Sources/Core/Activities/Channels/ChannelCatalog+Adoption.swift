import CarillonActivityTypes
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Gives a name in Carillon to a channel that already exists at APNs. APNs is only asked to confirm the channel, and
/// none is created.
extension ChannelCatalog {
    struct AdoptionRequest: Hashable {
        var origin: UInt64
        var key: Key
        var channelID: [UInt8]
        /// The storage policy that the caller expects; nil accepts either.
        var policy: StoragePolicy?
        var marks: ChannelMarks
    }

    func adopt(_ request: AdoptionRequest, app: UInt16) {
        guard !respondsWithoutAPNs(request, app: app) else { return }
        guard (lines[app]?.adoptions.count ?? 0) < settings.channelsPerAppMax else {
            return refuse(request.origin, .overloaded, "too many channels are being adopted", retry: true)
        }
        lines[app, default: Line()].adoptions.append(request)
    }

    /// Completes or refuses an adoption, given APNs' response to the request to read the channel.
    func adopted(_ request: AdoptionRequest, app: UInt16, _ response: ChannelAnswer) {
        // Another request may have taken the name or the ID meanwhile.
        guard !respondsWithoutAPNs(request, app: app) else { return }
        switch response {
        case .policy(let policy):
            guard accepts(request, policy) else { return }
            let createdAt: WallTime = entries[request.key]?.createdAt ?? wallMilliseconds
            forget(request.key)
            reviewScope(app: app)
            var entry = ChannelEntry(app: app, policy: policy, state: .live)
            entry.channelID = request.channelID
            entry.createdAt = createdAt
            entry.marks = request.marks
            entry.keptUntil = settings.endedChannelMilliseconds[app].map { wallMilliseconds + $0 } ?? .zero
            restore(request.key, entry)
            lines[app]?.comparison = nil
            effects.append(.write(request.key, entry.row))
            effects.append(.changed(request.key))
            respond(to: request.origin, withAdopted: request.key, isNew: true)
        case .missing:
            refuseID(request, "APNs has no such channel; check the ID and the app's bundle_id and environment")
        case .refused(let reason) where Self.blamesID(reason): refuseID(request, reason)
        case .refused(let reason): refuse(request.origin, .channelFailed, reason)
        default: refuse(request.origin, .channelFailed, reason(response), retry: true)
        }
    }

    /// Responds at once if the name or the channel ID is already in use, and returns true. Returns false if both are
    /// free, so that APNs must be asked.
    private func respondsWithoutAPNs(_ request: AdoptionRequest, app: UInt16) -> Bool {
        let origin = request.origin
        let key = request.key
        let id = request.channelID
        if let entry = entries[key], entry.state != .failed {
            if !entry.takesEvents {
                refuse(origin, .channelFailed, "\(key.name) is being created or deleted", retry: true)
            } else if entry.channelID != id, formers[key]?.contains(id) != true {
                refuseID(request, "\(key.name) already has another channel ID; use `channel restore` to change it")
            } else if accepts(request, entry.policy) {
                adoptAgain(request, entry)
            }
        } else if let owner = unloaded[id] {
            refuse(origin, asChannelOfUnloaded: owner)
        } else if let owner = entries.first(where: { $0.value.channelID == id })?.key ?? formerOwner(of: id) {
            refuseID(request, "the channel belongs to \(owner.name)")
        } else {
            return false
        }
        return true
    }

    /// Serves the adoption of a channel that the name has already. That also records one from before release 0.10.
    private func adoptAgain(_ request: AdoptionRequest, _ entry: ChannelEntry) {
        add(request.marks, to: request.key)
        guard entry.state == .live else {
            return create(
                origin: request.origin, app: entry.app, key: request.key, policy: entry.policy, ChannelProducer())
        }
        keep(request.key)
        respond(to: request.origin, withAdopted: request.key, isNew: false)
    }

    /// Returns an adopted channel to its caller, with what the app's settings will do to it.
    func respond(to origin: UInt64, withAdopted key: Key, isNew: Bool) {
        guard let entry = entries[key] else { return }
        var summary: ChannelSummary = entry.summary(of: key)
        summary.warning = warning(about: entry)
        effects.append(.response(origin: origin, .channel(summary, isNew: isNew)))
    }

    private func warning(about entry: ChannelEntry) -> String? {
        guard !entry.isPermanent, let time = settings.endedChannelMilliseconds[entry.app] else { return nil }
        // An import records no adoption.
        let end: String = entry.marks.contains(.adopted) ? "your backend ends it" : "any end"
        return "it will be deleted at APNs \(time) ms after \(end) (delete_channels_after_ms). To prevent that, create "
            + "it again with `permanent` (--permanent)"
    }

    private func accepts(_ request: AdoptionRequest, _ policy: StoragePolicy) -> Bool {
        if request.policy ?? policy == policy { return true }
        let detail = "the channel's storage policy is \(policy.word) and cannot be changed; omit `storage`"
        refuse(request.origin, .badField, detail, at: "storage")
        return false
    }

    private func refuseID(_ request: AdoptionRequest, _ detail: String) {
        refuse(request.origin, .badField, detail, at: "channel_id")
    }
}
