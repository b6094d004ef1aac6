internal import LiveActivity

/// Reports on what the simulated devices show, by channel, app and activity.
extension SimulatedAPNs {
    /// Describes the world; goes over all activities of at most `channelsMax` channels and all tokens.
    package func report(channelsMax: Int = 100) -> StateReport {
        var channelReports: [ChannelReport] = []
        for bundle in channelIDs.keys.sorted() {
            for id in channelIDs[bundle] ?? [] where channelReports.count < channelsMax {
                if let report = report(ofChannel: id) { channelReports.append(report) }
            }
        }
        return StateReport(
            devices: devices.count, devicesOnline: devices.reduce(0) { $0 + ($1.isOnline ? 1 : 0) },
            activities: activities.count, tokens: tokens.count, channelCount: channels.count,
            connections: connections.count, underWay: underWay.count, counters: counters, channels: channelReports,
            tokensByApp: apps.keys.sorted().compactMap(report(ofTokensOf:)))
    }

    /// Describes one channel; nil when there is none of this ID.
    package func report(ofChannel id: String) -> ChannelReport? {
        guard let channel = channels[id] else { return nil }
        return ChannelReport(
            id: id, bundleID: channel.bundleID, policy: channel.policy, accepted: channel.accepted,
            newestTimestampSeconds: channel.newestTimestampSeconds, hasEnded: channel.hasEnded,
            isStoring: channel.stored != nil, shown: shownStates(of: channel.followers))
    }

    private func report(ofTokensOf bundle: String) -> TokensReport? {
        let own = activitiesByToken(of: bundle)
        guard !own.isEmpty else { return nil }
        let accepted = own.reduce(0) { $0 + (token(of: $1)?.accepted ?? 0) }
        return TokensReport(
            bundleID: bundle, activityTokens: own.count, accepted: accepted, shown: shownStates(of: own))
    }

    /// Describes one activity; nil when there is none of this index.
    package func report(ofActivity index: Int) -> SimulatedActivityReport? {
        guard activities.indices.contains(index) else { return nil }
        let activity = activities[index]
        var channelID: String?
        var token: String?
        switch activity.way {
        case .channel(let id): channelID = id
        case .token(let text): token = text
        }
        return SimulatedActivityReport(
            index: index, device: activity.device, isOnline: devices[activity.device].isOnline,
            bundleID: activity.bundleID, channelID: channelID, hasEnded: activity.hasEnded(by: clockMilliseconds),
            timestampSeconds: activity.timestampSeconds, shownAtMilliseconds: activity.shownAtMilliseconds,
            state: activity.shown?.state ?? [], alert: activity.shown?.alert ?? [], alerts: activity.alerts,
            alertedTwice: activity.alertedTwice,
            wentBack: activity.wentBack, decodeFailures: activity.decodeFailures, history: activity.history,
            token: token, attributes: activity.attributes, lifetime: activity.lifetime)
    }

    /// A device; nil when there is none of this index.
    package func device(_ index: Int) -> Device? { devices.indices.contains(index) ? devices[index] : nil }

    /// Index of the activity that an update token belongs to; nil for other tokens.
    package func activity(ofToken text: String) -> Int? {
        guard case .update(let index)? = tokens[text]?.kind else { return nil }
        return index
    }

    /// Update tokens that activities started by push were given, oldest first.
    package var tokensIssuedByStarts: [String] { issuedTokens }

    /// The same for one app.
    package func tokensIssuedByStarts(of bundleID: String) -> [String] {
        issuedTokens.filter { tokens[$0]?.bundleID == bundleID }
    }

    func activitiesByToken(of bundle: String) -> [Int] {
        activities.indices.filter { index in
            guard activities[index].bundleID == bundle else { return false }
            if case .token = activities[index].way { return true }
            return false
        }
    }

    func token(of index: Int) -> SimulatedToken? {
        guard case .token(let text) = activities[index].way else { return nil }
        return tokens[text]
    }

    /// Newest timestamp that APNs accepted for an activity.
    func newestTimestamp(for index: Int) -> Int64? {
        switch activities[index].way {
        case .token(let text): tokens[text]?.newestTimestampSeconds
        case .channel(let id): channels[id]?.newestTimestampSeconds
        }
    }

    /// Whether APNs has accepted nothing newer for an activity than what it shows. A start does not travel by the
    /// activity's token or channel, so it can be ahead of them, or bring the last broadcast's state by itself.
    func isCurrent(_ index: Int) -> Bool {
        guard let newest = newestTimestamp(for: index) else { return true }
        if let timestamp = activities[index].timestampSeconds { return timestamp >= newest }
        guard case .channel(let id) = activities[index].way, let last = channels[id]?.newest, last.event == .update,
            let shown = activities[index].shown
        else { return false }
        return parsed(shown.state) == parsed(last.state)
    }

    private struct Key: Hashable {
        let timestamp: Int64?
        let hash: UInt64
    }

    private func shownStates(of indices: [Int]) -> ShownStates {
        var states = ShownStates()
        var groups: [Key: ShownStates.Group] = [:]
        var newest: Message?
        for index in indices {
            let activity = activities[index]
            let isOnline = devices[activity.device].isOnline
            let key = Key(timestamp: activity.timestampSeconds, hash: activity.shown?.stateHash ?? 0)
            var group =
                groups[key]
                ?? ShownStates.Group(
                    timestampSeconds: key.timestamp, stateHash: key.hash, online: 0, offline: 0, ended: 0)
            if isOnline { group.online += 1 } else { group.offline += 1 }
            if activity.hasEnded(by: clockMilliseconds) { group.ended += 1 }
            groups[key] = group
            if isOnline, isCurrent(index) { states.currentOnline += 1 }
            if let shown = activity.shown, shown.sequence > newest?.sequence ?? 0 { newest = shown }
        }
        let sorted = groups.values.sorted {
            ($0.timestampSeconds ?? .min, $0.stateHash) > ($1.timestampSeconds ?? .min, $1.stateHash)
        }
        states.online = sorted.reduce(0) { $0 + $1.online }
        states.offline = sorted.reduce(0) { $0 + $1.offline }
        states.ended = sorted.reduce(0) { $0 + $1.ended }
        states.groups = Array(sorted.prefix(ShownStates.groupsMax))
        states.others = sorted.dropFirst(ShownStates.groupsMax).reduce(0) { $0 + $1.online + $1.offline }
        states.newestState = newest?.state ?? []
        return states
    }
}

extension SimulatedAPNs {
    /// Up to `count` devices that follow a channel and whose online state differs from `online`; nil if there is no
    /// such channel.
    package func devices(ofChannel id: String, online: Bool, count: Int) -> [Int]? {
        guard let channel = channels[id] else { return nil }
        return Array(
            channel.followers.lazy.map { activities[$0].device }.filter { devices[$0].isOnline != online }.prefix(
                max(0, count)))
    }
}
