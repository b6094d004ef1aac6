internal import CarillonAPI
internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonConfiguration
import CarillonDelivery
internal import CarillonGateway
import CarillonOwner
import CarillonPrimitives
internal import CarillonTelemetry
internal import CarillonTransfer
internal import Codes
internal import LiveActivity
internal import Wire

/// Renders the documents about keys and phones. Payloads are shown only to callers with that right, and tokens never in
/// full.
struct ActivityDocuments {
    /// The maximum number of keys in a list.
    private static let keysShown = 50
    /// The maximum number of subscribers on a page.
    private static let subscribersShown = 20

    private let core: NodeCore
    private let gateway: Gateway
    private let history: EventHistory
    private let settings: Settings
    private let nodeName: String

    init(core: NodeCore, gateway: Gateway, history: EventHistory, settings: Settings, nodeName: String) {
        self.core = core
        self.gateway = gateway
        self.history = history
        self.settings = settings
        self.nodeName = nodeName
    }

    /// The JSON behind the console's overview: the most delayed, failed and busiest keys, traffic and stage times.
    func waitingDocument(now: Moment) -> [UInt8] {
        document { json in
            json.array("names", core.owner.inspector.worstKeys(atMost: 20, now: now)) { write($0, &$1) }
            let missed = core.owner.inspector.recentMisses(atMost: 8, now: now)
            json.count("missed_count", missed.count)
            json.count("missed_earlier_count", core.owner.status.missedCount - missed.count)
            json.array("missed", missed.rows) { write($0, &$1) }
            json.count("tokenless_count", core.owner.status.tokenlessCount)
            json.array("tokenless", core.owner.inspector.tokenlessKeys(atMost: 8, now: now)) { write($0, &$1) }
            writeBusiest(&json, now: now)
            history.traffic.write(&json)
            json.object("stages") { json in
                for (stage, times) in history.trace.stageTimes(ofLast: 6_000) {
                    json.counts(stage.rawValue, times.counts)
                }
            }
        }
    }

    private func writeBusiest(_ json: inout JSONWriter, now: Moment) {
        let busiest = history.eventLog.busiest(now: now.wallMilliseconds)
        var rows: [(view: KeyView, events: Int)] = []
        for (ticket, events) in busiest.counts where rows.count < 8 {
            guard let key = core.owner.inspector.key(ofTicket: ticket),
                let view = core.owner.inspector.view(of: key, now: now)
            else {
                continue
            }
            rows.append((view, events))
        }
        json.array("busiest", rows) { row, json in
            write(row.view.row, &json)
            json.count("events", row.events)
            json.member("window_ms", busiest.windowMilliseconds)
        }
    }

    /// One page of the keys, topics or scheduled starts, as `list` selects, that match `text`. If there are more, the
    /// JSON field `next` is the `after` of the next page.
    func listDocument(_ list: DocumentQuery.List?, holding text: String, after: Int64, now: Moment) -> [UInt8] {
        let (text, first): ([UInt8], Int) = (Array(text.utf8), Int(clamping: after))
        return document { json in
            if let list { json.member("list", list.rawValue) }
            if list == .topics { return devices.writeTopics(holding: text, after: first, &json) }
            if list == .starts {
                return devices.write(core.owner.inspector.schedule(holding: text, atMost: Self.keysShown), &json)
            }
            let found = core.owner.inspector.keyRows(
                holding: text, in: list, from: first, atMost: Self.keysShown, now: now)
            json.array("names", found.rows) { write($0, &$1) }
            if let next = found.next { json.count("next", next) }
            json.count("known", core.owner.status.keyCount)
        }
    }

    /// The document about one key, with its states, recent events and a page of its subscribers.
    func keyDocument(
        of name: Key, at time: Int64?, holding text: String, after: Int64, showsPayloads: Bool, now: Moment
    ) -> [UInt8] {
        document { json in
            guard let view = core.owner.inspector.view(of: name, now: now) else { return }
            let starts = core.owner.inspector.startCounts(of: name)
            json.object("name") { json in writeJudged(view.row, starts: starts, now: now, &json) }
            writeMembers(of: name, &json)
            json.tally("start_counts", starts)
            if let record = view.record {
                json.object("newest") { json in write(record, showsPayloads, &json) }
            }
            json.member("shows_payloads", showsPayloads)
            if showsPayloads, let sent = history.sentStates.last(of: view.ticket) {
                json.object("taken") { json in write(sent, &json) }
            }
            write(states: view, at: time, showsPayloads: showsPayloads, &json)
            write(events: view, showsPayloads: showsPayloads, &json)
            write(view.activity, &json)
            let page = core.owner.inspector.subscriberPage(
                of: name, holding: Array(text.utf8), from: Int(clamping: after), atMost: Self.subscribersShown)
            json.array("followers", page.rows) { write($0, &$1) }
            if let next = page.next { json.count("next", next) }
            if let channel = view.channelID { json.member("channel_id", String(decoding: channel, as: UTF8.self)) }
            guard let allowance = view.allowance else { return }
            json.object("budget") { json in
                json.member("left", allowance.left)
                json.count("capacity", allowance.budget.capacity)
                json.count("per_1000_s", allowance.budget.refillMillitokensPerSecond)
            }
        }
    }

    /// The JSON with all that this node knows about the token, user, device or key that `text` names. Keys of
    /// `payloadApps` come with their current content.
    func phoneDocument(of text: String, _ refusals: PhoneRefusals, payloadApps: Set<String>, now: Moment) -> [UInt8] {
        let found = core.owner.lookup.phones(text, now: now)
        func describe(_ row: KeyRow, _ json: inout JSONWriter) {
            writeJudged(row, starts: core.owner.inspector.startCounts(of: row.key), now: now, &json)
            guard payloadApps.contains(row.key.app),
                let state = core.owner.inspector.contentState(of: row.key, now: now)
            else { return }
            // As text, because readers limit the depth of a document and clamp its numbers.
            json.member("content_state", String(decoding: state, as: UTF8.self))
        }
        // Caches each key's JSON, because `startCounts` scans all its starts and many rows may share a key.
        var written: [KeyRow: [UInt8]] = [:]
        func judged(_ row: KeyRow) -> [UInt8] {
            if let known = written[row] { return known }
            var json = JSONWriter()
            json.beginObject()
            describe(row, &json)
            json.endObject()
            written[row] = json.bytes
            return json.bytes
        }
        return document { json in
            json.member("time_ms", now.wallMilliseconds)
            json.member("is_whole", found.isWhole)
            // A node searches only the shards that it serves, so the reader must see whether any were left out.
            Metrics.shards.write(ClusterView(core, settings, nodeName, now: now), &json)
            json.array("names", core.owner.inspector.keyRows(called: text, now: now), describe)
            devices.write(found.devices, &json)
            devices.write(refusals, about: text, found.devices, now: now.wallMilliseconds, &json)
            json.array("found", found.rows) { row, json in
                json.member("app", settings.apps[Int(row.app)].name)
                if let name = row.name {
                    json.name("name")
                    json.raw(judged(name))
                }
                if let card = row.card { json.object("card") { json in devices.write(card, &json) } }
                if row.isLeftToApp { json.member("is_left_to_app", true) }
                if let token = row.token { json.object("token") { json in write(token, &json) } }
                if let start = row.start { json.object("start") { json in write(start, &json) } }
            }
            json.array("unregistered", found.unregistered) { row, json in
                json.members(of: row.recipient)
                if let time = row.cancelledAt { json.member("cancelled_at_ms", time) }
                json.object("name") { json in write(row.name, &json) }
            }
        }
    }

    // MARK: Parts

    private var devices: DeviceDocuments { DeviceDocuments(topics: core.owner.inspector.topics, settings: settings) }

    private func document(_ body: (inout JSONWriter) -> Void) -> [UInt8] {
        var json = JSONWriter()
        json.beginObject()
        json.member("node", nodeName)
        body(&json)
        json.endObject()
        return json.bytes
    }

    private func write(_ row: KeyRow, _ json: inout JSONWriter) { writeFields(of: row, &json) }

    private func writeFields(of row: KeyRow, _ json: inout JSONWriter) {
        json.member("app", row.key.app)
        json.member("kind", row.key.kind.name)
        json.member("name", row.key.name)
        json.count("instance", row.key.instance)
        json.member("event", row.event?.name ?? "")
        if let at = row.acceptedAtMilliseconds { json.member("accepted_at_ms", at) }
        if let age = row.unsentMilliseconds { json.member("unsent_ms", age) }
        if let delay = row.delay { json.member("waits_for", delay.name) }
        if let service = row.awaited { json.member("awaits", service.rawValue) }
        if !row.deferral.isEmpty { json.member("deferral", row.deferral) }
        if let id = row.newChannelID { json.member("new_channel_id", String(decoding: id, as: UTF8.self)) }
        json.member("is_tokenless", row.isTokenless)
        if isSimulated(settings.apps.first { $0.name == row.key.app }) { json.member("is_simulated", true) }
        json.count("tokens", row.tokenCount)
        json.count("on_channel", row.onChannelCount)
        json.count("refused", row.refusedCount)
        if row.turnedOffCount > 0 { json.count("turned_off", row.turnedOffCount) }
        if let time = row.nextEntryAt { json.member("next_entry_at_ms", time) }
        if let instance = row.lateTokenInstance { json.count("late_token_instance", instance) }
        if let time = row.lateTokenAt { json.member("late_token_at_ms", time) }
        if let time = row.waitingCardsEndAt { json.member("waiting_cards_end_at_ms", time) }
        if row.notifiesUsers { json.member("notifies_users", true) }
        if row.isAppPaused { json.member("is_app_paused", true) }
        if row.isCancelled { json.member("is_cancelled", true) }
        if let first = row.lostPlans.first(where: { $0.kind == .end }) ?? row.lostPlans.first {
            json.count("lost_count", row.lostPlans.count)
            json.member("lost_kind", first.kind.rawValue)
            json.member("lost_id", first.id)
            json.member("lost_due_at_ms", first.dueAt)
        }
        if let time = row.startsAt { json.member("starts_at_ms", time) }
        if let time = row.endsAt { json.member("ends_at_ms", time) }
        guard let outcome = row.outcome else { return }
        json.member("outcome", outcome.name)
        json.member("reason", outcome.reason)
        if row.isPartial { json.member("is_partial", row.isPartial) }
    }

    /// Writes a key with its diagnosis: the problems of its audience, and whether the app's type decodes its newest
    /// state.
    private func writeJudged(_ row: KeyRow, starts: [String: Int], now: Moment, _ json: inout JSONWriter) {
        writeFields(of: row, &json)
        if let record = core.owner.inspector.newestRecord(of: row.key) {
            json.member("event_id", String(decoding: record.eventID, as: UTF8.self))
            json.count("priority", record.priority)
        }
        writeAudience(of: row, starts: starts, now: now, &json)
        guard let linter = gateway.currentLinter(of: row.key), let schema = linter.onlyType,
            let record = core.owner.inspector.newestRecord(of: row.key)
        else { return }
        json.member("type", schema.name)
        let kind: RequestKind = row.key.kind == .channel ? .broadcast : record.event == .start ? .start : .device
        let found = linter.decodingError(
            in: Array(record.payload), as: kind, nowMilliseconds: record.acceptedAtMilliseconds)
        guard let found else { return }
        // The detail and the rest of the path may quote the payload, which not every reader may see.
        let path: String = found.path.split(separator: ".").prefix(3).joined(separator: ".")
        let words: String = "\(path): \(found.code.meaning)"
        json.member("undecodable", words)
    }

    /// Writes the JSON fields that explain why some of an activity's devices lack its state although no event has
    /// failed, such as refused starts, quarantined tokens or a lost channel.
    private func writeAudience(of row: KeyRow, starts: [String: Int], now: Moment, _ json: inout JSONWriter) {
        json.tally("start_counts", starts)
        if settings.apps.contains(where: { $0.name == row.key.app && !$0.tracksCards }) {
            json.member("identifies_cards", false)
        }
        let diagnosis: KeyDiagnosis = core.owner.inspector.diagnosis(of: row.key, now: now)
        devices.write(diagnosis, &json)
        if let timeline = diagnosis.timeline {
            json.name("timeline")
            json.value(timeline.json)
        }
        if let fault = diagnosis.tokenFaults.keys.max() { json.member("quarantine", fault) }
        if core.owner.inspector.startsOnUnknownChannel(row.key) { json.member("is_input_channel_unknown", true) }
        // A split activity has no `channelID` even if it uses automatic channels, because its partitions hold them.
        if starts["channel", default: 0] > 0,
            let funnel = core.owner.inspector.view(of: row.key, now: now)?.activity.funnel,
            funnel.channelID != nil || !funnel.topics.isEmpty && core.owner.split(of: row.key) != nil
        {
            json.member("has_automatic_channel", true)
        }
        guard row.isTokenless, starts.isEmpty, let view = core.owner.inspector.view(of: row.key, now: now)
        else {
            return
        }
        let superseded = view.events.filter { $0.outcome == .superseded && $0.instance == row.key.instance }.map(\.mark)
        let isLost: Bool = history.eventLog.records(of: row.key, atMost: view.events.count).contains {
            $0.event == .start && superseded.contains(EventID.mark(of: $0.eventID))
        }
        if isLost { json.member("is_start_superseded", true) }
    }

    /// Writes the fields of the content state as the app's type declares them.
    private func writeMembers(of name: Key, _ json: inout JSONWriter) {
        guard let schema = gateway.currentLinter(of: name)?.onlyType else { return }
        json.array("state_members", Array(schema.contentState.prefix(100))) { property, json in
            let isDate: Bool = property.shape == Shape.date || property.shape == Shape.optional(.date)
            json.member("name", property.name)
            json.member("is_date", isDate)
        }
    }

    private func write(_ record: EventRecord, _ showsPayloads: Bool, _ json: inout JSONWriter) {
        json.member("id", String(decoding: record.eventID, as: UTF8.self))
        json.member("producer", String(decoding: record.producer, as: UTF8.self))
        json.member("event", record.event.name)
        json.member("has_alert", record.layout.hasAlert)
        json.member("stamp_s", record.timestampSeconds)
        json.member("important", record.important)
        json.count("priority", record.priority)
        json.count("payload_bytes", record.payload.count)
        if let time = record.notBeforeMilliseconds { json.member("not_before_ms", time) }
        if let time = record.expiresAtMilliseconds { json.member("expires_at_ms", time) }
        guard showsPayloads else { return }
        json.name("payload")
        json.raw(Array(record.payload))
    }

    /// Writes the times of the key's states that `SentStates` remembers. If `time` is given and the caller may see
    /// payloads, also writes the state that was current then.
    private func write(states view: KeyView, at time: Int64?, showsPayloads: Bool, _ json: inout JSONWriter) {
        let states = history.sentStates.states(of: view.ticket)
        json.name("states")
        json.beginArray()
        for state in states { json.integer(state.atMilliseconds) }
        json.endArray()
        guard showsPayloads, let time, let state = states.last(where: { $0.atMilliseconds <= time }) else { return }
        json.object("showed") { json in write(state, &json) }
    }

    private func write(_ state: SentStates.State, _ json: inout JSONWriter) {
        json.member("at_ms", state.atMilliseconds)
        json.name("payload")
        json.raw(state.payload)
    }

    private func write(events view: KeyView, showsPayloads: Bool, _ json: inout JSONWriter) {
        let times = history.trace.times(of: view.row.key)
        let records =
            (view.record.map { [$0] } ?? []) + history.eventLog.records(of: view.row.key, atMost: view.events.count)
        json.array("events", view.events) { event, json in
            json.count("instance", event.instance)
            json.member("outcome", event.outcome.name)
            json.member("reason", event.outcome.reason)
            let record = records.first { $0.instance == event.instance && EventID.mark(of: $0.eventID) == event.mark }
            if let record { write(record, showsPayloads, &json) }
            let time = times[event.mark]
            if let first = record?.acceptedAtMilliseconds ?? time?.first { json.member("first_ms", first) }
            if let settled = time?.settled { json.member("settled_ms", settled) }
        }
    }

    private func write(_ activity: ActivityResponse, _ json: inout JSONWriter) {
        json.count("tokens", activity.tokenCount)
        let hasQuarantined: Bool = activity.tokens.contains { $0.fault != nil }
        json.member("has_quarantined", hasQuarantined)
        json.array("starts", activity.starts) { write($0, &$1) }
        guard let funnel = activity.funnel else { return }
        json.name("funnel")
        json.value(FunnelView(funnel).json)
    }

    private func write(_ token: ActivityToken, _ json: inout JSONWriter) {
        json.member("kind", token.destination.kindName)
        json.member("token", PushToken.abbreviation(ofAddress: token.destination.address))
        json.member("attributes_type", String(decoding: token.attributesType, as: UTF8.self))
        json.members(of: token.name)
        json.member("registered_at_ms", token.registeredAtMilliseconds)
        json.member("is_behind", token.isBehind)
        if token.destination.provider == .fcm { json.member("is_subscriber", token.destination.kind == .token) }
        if token.awaitsNextRun { json.member("awaits_next_run", true) }
        if token.isLate { json.member("is_late", true) }
        if token.isOnChannel { json.member("is_on_channel", true) }
        json.member("quarantine", token.fault?.name ?? "")
        if isSimulated(settings.apps[Int(token.destination.app)]) { json.member("is_simulated", true) }
    }

    private func isSimulated(_ app: AppSettings?) -> Bool { app?.environment == .simulator }

    private func write(_ start: ActivityStart, _ json: inout JSONWriter) {
        json.members(of: start.name)
        json.count("instance", start.instance)
        json.member("state", start.state.name)
        json.member("since_ms", start.sinceMilliseconds)
        json.member("reason", start.reason)
    }
}

extension JSONWriter {
    mutating func members(of device: DeviceName) {
        member("user", String(decoding: device.user, as: UTF8.self))
        member("device", String(decoding: device.device, as: UTF8.self))
    }

    /// Writes the field `name` as a JSON object with the entries of `counts`, sorted by key.
    mutating func tally(_ name: String, _ counts: [String: Int]) {
        object(name) { json in
            for (key, count) in counts.sorted(by: { $0.key < $1.key }) { json.count(key, count) }
        }
    }

    /// Writes the field `name` as a JSON array with one object per element. `body` writes each object's fields.
    mutating func array<Element>(
        _ name: String, _ elements: [Element], _ body: (Element, inout JSONWriter) -> Void
    ) {
        self.name(name)
        beginArray()
        for element in elements {
            beginObject()
            body(element, &self)
            endObject()
        }
        endArray()
    }
}
