internal import CarillonAPI
import CarillonActivityTypes
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Converts the core's replies to messages of the producer protocol (Docs/Protocol/Producer.md).
extension GatewayMessage {
    init(_ reply: Reply, to request: PendingRequest) {
        let sequence = request.sequence
        switch reply {
        case .acknowledged(let ack): self = .ack(Ack(ack, sequence: sequence))
        case .put(let response): self = .ack(Ack(response, sequence: sequence))
        case .acknowledgedBoth(let channel, let activity): self = Self.jointAck(channel, and: activity, sequence)
        case .refused(let fault, let retry):
            self = .nack(
                Nack(
                    fault.code, sequence: sequence, detail: fault.detail, field: fault.place,
                    retryMilliseconds: retry))
        case .state(let state): self = Self.state(state, sequence)
        case .status(let status):
            guard let id = EventID(bytes: status.eventID) else {
                self = Self.gone(sequence)
                return
            }
            var report = EventReport(
                key: status.key, id: id, outcome: Outcome(status.outcome), reason: status.outcome.reason,
                counts: EventReport.Counts(status.tally))
            report.isDemoted = status.isDemoted
            self = .outcome(sequence: sequence, report)
        case .registered(let changed, let instance, let tokens, let hasEnded, let needsDevice, let wait):
            var response = Registered(
                sequence: sequence, instance: instance, tokens: UInt32(clamping: tokens), changed: changed)
            response.ended = hasEnded
            response.awaitsRun = wait != nil
            if needsDevice { response.warnings = [WireFinding(warning: .tokenWithoutDevice, at: "device")] }
            if wait == .openRunUnnamed { response.warnings.append(WireFinding(warning: .openRunUnnamed, at: "run")) }
            self = .registered(response)
        case .unregistered(let changed, let instance, let tokens):
            self = .registered(
                Registered(
                    sequence: sequence, instance: instance, tokens: UInt32(clamping: tokens), changed: changed))
        case .placement(let report): self = .nodeStatus(sequence: sequence, document: report.bytes)
        case .appPause(let pause): self = .nodeStatus(sequence: sequence, document: Array(pause.json.line.utf8))
        case .activity(let activity): self = .activity(ActivityReport(activity, sequence: sequence))
        case .channel, .channelDeleted, .channels, .compared: self = Self.channels(reply, to: request)
        case .cards(let response): self = GatewayMessage(card: response, to: request)
        case .activities(let part): self = GatewayMessage(devices: part.json, sequence: sequence)
        case .transfer(let response):
            if case .transfer(let call) = request.kind {
                self = call.response(to: response, sequence: sequence)
            } else {
                self = Self.gone(sequence)
            }
        case .devices(let response):
            if case .devices(let call) = request.kind {
                self = call.response(to: response)
            } else {
                self = Self.gone(sequence)
            }
        case .lossAccepted, .memberRemoved: self = Self.gone(sequence)
        }
    }

    /// The ack of an event that went to both a channel and an activity.
    private static func jointAck(_ channel: Acknowledgment, and activity: Acknowledgment, _ sequence: Int64) -> Self {
        var ack = Ack(channel, sequence: sequence)
        ack.activity = Ack.Half(
            instance: activity.instance, epoch: Int64(clamping: activity.version.epoch),
            version: Int64(clamping: activity.version.sequence), repeated: activity.isRepeated)
        if ack.warnings.isEmpty { ack.warnings = activity.warnings }
        if ack.notes.isEmpty { ack.notes = activity.notes }
        return .ack(ack)
    }

    private static func state(_ state: StateResponse, _ sequence: Int64) -> GatewayMessage {
        let record = state.record
        guard let id = EventID(bytes: record.eventID) else { return gone(sequence) }
        return .state(
            RecordState(
                sequence: sequence, key: state.key, id: id, epoch: Int64(clamping: record.version.epoch),
                version: Int64(clamping: record.version.sequence), stampSeconds: record.timestampSeconds,
                event: record.event, important: record.important, revision: record.revision,
                storedAtMilliseconds: record.acceptedAtMilliseconds.milliseconds, outcome: Outcome(state.outcome),
                payload: Array(record.payload)))
    }

    private static func gone(_ sequence: Int64) -> GatewayMessage { .nack(Nack(.unknownKey, sequence: sequence)) }

    private static func channels(_ reply: Reply, to request: PendingRequest) -> GatewayMessage {
        guard case .channel(let asked) = request.kind else { return gone(request.sequence) }
        var response = ChannelsAnswer(sequence: request.sequence, action: asked.action, app: asked.app, channels: [])
        switch reply {
        case .channel(let summary, _): response.channels = [ChannelDescription(summary)]
        case .channels(let all) where asked.action == .show:
            guard let found = all.first(where: { $0.name == asked.channel }) else {
                return .nack(Nack(.unknownChannel, sequence: request.sequence))
            }
            response.channels = [ChannelDescription(found)]
        case .channels(let rest):
            let limit = asked.limit ?? ProducerProtocol.channelsPerAnswerMax
            response.channels = rest.prefix(limit).map { ChannelDescription($0) }
            response.more = rest.count > limit
        case .compared(let comparison):
            let limit = asked.limit ?? ProducerProtocol.channelsPerAnswerMax
            let after = Array(asked.after.utf8)
            let rest = comparison.differences.drop { !after.lexicographicallyPrecedes($0.channelID) && !after.isEmpty }
            response.channels = rest.prefix(limit).map { ChannelDescription($0) }
            response.more = rest.count > limit
            response.unansweredCreates = comparison.unansweredCreates
        case .channelDeleted(wasKnown: true): response.channels = [ChannelDescription(deletedBy: asked)]
        default: break
        }
        return .channel(response)
    }
}

extension Ack {
    init(_ ack: Acknowledgment, sequence: Int64) {
        self.init(
            sequence: sequence, instance: ack.instance, epoch: Int64(clamping: ack.version.epoch),
            version: Int64(clamping: ack.version.sequence), copies: ack.replicaCount, repeated: ack.isRepeated)
        warnings = ack.warnings
        notes = ack.notes
    }
}

extension Acknowledgment {
    var warnings: [WireFinding] {
        hasUselessFallback ? runWarnings + [WireFinding(warning: .fallbackUnreachable, at: "fallback")] : runWarnings
    }

    private var runWarnings: [WireFinding] {
        if matchesEarlierRun { return [WireFinding(warning: .idOfEarlierRun, at: "id")] }
        if reopensActivity { return [WireFinding(warning: .activityReopened, at: "instance")] }
        return dropsScheduledEvent ? [WireFinding(warning: .scheduleDropped, at: "not_before_ms")] : []
    }
}

extension ChannelDescription {
    init(_ summary: ChannelSummary) {
        let state: State =
            switch summary.state {
            case .intended, .replacing: .creating
            case .live: .active
            case .deleting: .deleting
            case .failed: .failed
            }
        self.init(
            channel: summary.name, state: state,
            channelID: String(decoding: summary.channelID ?? [], as: UTF8.self),
            storage: summary.policy)
        isPermanent = summary.marks.contains(.permanent)
        isAdopted = summary.marks.contains(.adopted)
        if summary.state == .replacing {
            reason = "not found in this APNs environment; a replacement is being created"
        } else if summary.state == .live, summary.isSuspected {
            reason = "APNs rejects its events; checking whether the channel still exists"
        } else if summary.state == .live, summary.replacements > 0 {
            reason = "recreated because this APNs environment did not have it; apps must use this ID"
        } else if let warning = summary.warning {
            reason = warning
        }
    }

    /// Describes a deleted channel by its name or, if it belonged to no name, by its APNs channel ID.
    fileprivate init(deletedBy request: ChannelRequest) {
        self.init(
            channel: request.channel, state: request.action == .delete ? .deleted : .unknown,
            channelID: request.channelID, storage: .none)
    }

    init(_ difference: ChannelComparison.Difference) {
        guard let known = difference.known else {
            self.init(
                channel: difference.formerlyOf ?? "", state: .unknown,
                channelID: String(decoding: difference.channelID, as: UTF8.self), storage: .none)
            if difference.formerlyOf != nil {
                reason = "a previous ID of this channel; devices may still subscribe to it"
            }
            return
        }
        self.init(known)
        state = .missing
    }
}

extension Outcome {
    init(_ outcome: EventOutcome) {
        switch outcome {
        case .accepted: self = .accepted
        case .deferred: self = .deferred
        case .apnsAccepted: self = .apnsAccepted
        case .superseded: self = .superseded
        case .expired: self = .expired
        case .failed: self = .failed
        case .unknown: self = .unknown
        }
    }
}

extension EventReport.Counts {
    init(_ tally: Tally) {
        self.init()
        destinations = tally.offered
        reached = tally.accepted
        superseded = tally.superseded
        expired = tally.expired
        failed = tally.failed
        gone = tally.gone
        unknown = tally.unknown
        fallbacks = tally.fallbacks
    }
}
