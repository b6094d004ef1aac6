package import CarillonActivityTypes
import CarillonCoreTypes
import CarillonEvents
package import CarillonKeys
package import CarillonPrimitives
import CarillonRows
package import Codes
import Wire

/// Lists, moves, cancels and replaces scheduled starts.
package struct ScheduleEditor {
    /// The most starts that one request may move or cancel, because it does so in one turn.
    private static let changesMax: Int = 10_000
    private static let lackOfRights = Fault(
        .notAllowed, "moving a start needs the right to make it: check `starts` and `topics`")

    let context: OwnerContext
    let events: EventLayer
    let records: StartRecords
    let index: AudienceIndex
    let timetable: Timetable
    let reconciler: StartReconciler

    private var now: WallTime { context.now.wall }

    // MARK: Queries

    /// Up to `count` of the activities that have a scheduled start, in no order.
    package func activities(atMost count: Int = .max) -> [KeyState] { timetable.activities(atMost: count) }

    package func count(of keyState: KeyState) -> Int { timetable.count(of: keyState) }

    /// Up to `count` of the activity's scheduled starts that are not due yet, the earliest first.
    package func starts(of keyState: KeyState, atMost count: Int = .max) -> [ScheduledStart] {
        timetable.requests(of: keyState, atMost: count).map { request in
            let record: EventRecord = request.storedEvent.record
            return ScheduledStart(
                eventID: record.eventID, dueAt: request.dueAt, expiresAt: record.expiresAtMilliseconds,
                targets: request.targets)
        }
    }

    /// How far the newest instance's starts have come. Those that are due within `margin` cannot move any more.
    package func stage(of keyState: KeyState, margin: Int64) -> StartTiming.Stage {
        guard let plan = records.current(of: keyState) else { return .unplanned }
        let starts: [StartRequest] = plan.someRequests(1).filter { !$0.isCancelled && !$0.options.startsNoCards }
        guard starts.allSatisfy(timetable.isAhead), !plan.mayHaveCards else { return .begun }
        guard let time = starts.first?.dueAt else { return .unplanned }
        return time > now + margin ? .scheduled(time) : .imminent(time)
    }

    // MARK: Moving and cancelling

    /// Why a `put` cannot move the activity's scheduled starts; nil if it can.
    package func refusal(toMoveStartsOf keyState: KeyState, by producer: [UInt8]) -> Fault? {
        guard count(of: keyState) <= Self.changesMax else {
            let detail: String = "the run has over \(Self.changesMax) scheduled starts; give a new `run` to move them"
            return Fault(.badField, detail, at: "start_at_ms")
        }
        return startsAhead(of: keyState).allSatisfy { context.mayStart($0, as: producer) } ? nil : Self.lackOfRights
    }

    /// Moves all scheduled starts for a `put`, whose own timeline stays as it is.
    package func moveStarts(of keyState: KeyState, to time: WallTime) {
        for request in startsAhead(of: keyState) { move(request, to: time, movesTimeline: false) }
    }

    private func startsAhead(of keyState: KeyState) -> [StartRequest] {
        records[keyState]?.requests.all.map(\.value).filter(timetable.isAhead) ?? []
    }

    /// Moves or cancels the scheduled starts that `input` selects, and returns how many there were. Throws if any is
    /// due within `margin` milliseconds.
    package func apply(_ input: ScheduleInput, margin: Int64 = 0) throws(Fault) -> Int {
        let requests: [StartRequest] = try find(input)
        guard requests.allSatisfy({ $0.dueAt > now + margin }) else {
            throw Fault(.superseded, "the start is about to leave; publish an update or an end instead")
        }
        switch input.operation {
        case .move(let time):
            guard requests.allSatisfy({ context.mayStart($0, as: input.producer) }) else { throw Self.lackOfRights }
            for request in requests { try checkMove(of: request, to: time, movesTimeline: input.movesTimeline) }
            if input.movesTimeline, let first = requests.min(by: { $0.dueAt < $1.dueAt }) {
                try moveTimeline(of: first.keyState, by: max(time, now) - first.dueAt)
            }
            for request in requests where request.dueAt != time {
                move(request, to: max(time, now), movesTimeline: input.movesTimeline)
            }
        case .cancel:
            // Restart the idle timer, or an overdue automatic end would come before the producer's next start.
            if let last = requests.last { timetable.restartTimers(for: last, at: now) }
            requests.forEach(cancel)
        }
        return requests.count
    }

    /// The scheduled starts that `input` would move or cancel. Empty if it cancels starts that are already cancelled.
    private func find(_ input: ScheduleInput) throws(Fault) -> [StartRequest] {
        guard let keyState = events.keys.states[input.key] else { throw Fault(.unknownKey) }
        let hint: String =
            keyState.scheduledTime(now: context.now) == nil
            ? "" : ". A scheduled update or end cannot be moved or cancelled, unlike an entry of a `timeline`"
        guard let plan = records[keyState], plan.anchor != nil else {
            throw Fault(.unknownKey, "no start was published for this activity\(hint)")
        }
        guard !plan.hasEnded(now: context.now) else { throw Fault(.ended) }
        let named: [StartRequest] =
            input.eventID.map { [plan.requests[EventID.mark(of: $0)]].compactMap(\.self) }
            ?? plan.requests.all.map(\.value)
        guard !named.isEmpty else {
            throw Fault(.unknownKey, "the activity has no scheduled start with this ID\(hint)", at: "id")
        }
        let ahead: [StartRequest] = named.filter(timetable.isAhead)
        guard ahead.count <= Self.changesMax else {
            let detail: String = "the activity has over \(Self.changesMax) scheduled starts; change each by its ID"
            throw Fault(.badField, detail, at: "id")
        }
        guard ahead.isEmpty else { return ahead }
        guard named.allSatisfy(\.isCancelled) else {
            let detail: String = "the start has already left or expired; publish an update or an end instead"
            throw Fault(.superseded, detail + hint)
        }
        guard input.operation == .cancel else {
            throw Fault(.superseded, "the start was cancelled or replaced; publish a start with a new ID")
        }
        return []
    }

    private func checkMove(of request: StartRequest, to time: WallTime, movesTimeline: Bool) throws(Fault) {
        if let fault = EventTimes.fault(notBefore: time, expiresAt: nil, now: now) { throw fault }
        if let expiry = request.storedEvent.record.expiresAtMilliseconds, expiry <= time {
            let detail: String =
                "`not_before_ms` is not before the start's expires_at_ms (\(expiry)); publish it again with a new ID"
            throw Fault(.badField, detail, at: "not_before_ms")
        }
        if let fault = endFault(of: request.keyState, startingAt: time) { throw fault }
        if !movesTimeline, let fault = timelineFault(of: request.keyState, startingAt: time) { throw fault }
    }

    private func moveTimeline(of keyState: KeyState, by milliseconds: Int64) throws(Fault) {
        guard var timeline = keyState.timeline, let next = keyState.nextEntryMilliseconds else { return }
        guard next + milliseconds > now else {
            let detail: String = "`with_timeline` would move the next entry into the past; publish a new `timeline`"
            throw Fault(.badField, detail, at: "with_timeline")
        }
        timeline.shift(by: milliseconds)
        events.timelines.set(timeline, of: keyState)
    }

    private func timelineFault(of keyState: KeyState, startingAt time: WallTime) -> Fault? {
        guard let end = keyState.timeline?.endMilliseconds, end <= time else { return nil }
        let detail: String =
            "`not_before_ms` is not before the end in the activity's timeline (\(end)); to postpone both, move "
            + "the start with `with_timeline`, or first publish an update with a later `timeline`"
        return Fault(.badField, detail, at: "not_before_ms")
    }

    private func endFault(of keyState: KeyState, startingAt time: WallTime) -> Fault? {
        guard keyState.hasEnded, let end = keyState.newest?.record.dueAtMilliseconds, end <= time else { return nil }
        let detail: String =
            "`not_before_ms` is not before the activity's scheduled end (\(end)); to postpone both, publish a start "
            + "with `replace` and a new ID"
        return Fault(.badField, detail, at: "not_before_ms")
    }

    private func move(_ request: StartRequest, to time: WallTime, movesTimeline: Bool) {
        reschedule(request, to: time, movesTimeline: movesTimeline)
        records.store(request)
        reconciler.noteMove(of: request)
        guard request.keyState.newest === request.storedEvent else { return }
        events.monitor.noteUnsent(request.keyState, since: context.now.boot)
    }

    private func cancel(_ request: StartRequest) {
        reschedule(request, to: now, movesTimeline: false)
        request.storedEvent.cancel(at: now)
        request.keyState.noteUse(now: context.now, notBefore: nil)
        reconciler.cancel(request)
        if request.keyState.newest === request.storedEvent { request.keyState.clearUnsent() }
    }

    private func reschedule(_ request: StartRequest, to time: WallTime, movesTimeline: Bool) {
        let event: StoredEvent = request.storedEvent
        // A stale date that counts from the next entry stays put with that entry if the start is moved earlier.
        let countsFromEntry: Bool = request.keyState.hasPendingEntry && !request.options.isStaleFromEvent
        let since: WallTime = countsFromEntry && !movesTimeline ? max(time, request.dueAt) : time
        event.reschedule(to: time, payload: StaleDate.payload(of: event.record, countingFrom: since))
        guard request.keyState.newest === event else { return }
        events.writer.touchRecord(request.keyState)
        events.timers.watch(request.keyState)
    }

    // MARK: Replacing

    /// The scheduled start that `start` replaces, because it has exactly the same audience; nil if there is none.
    func request(replacedBy start: PublishInput, _ keyState: KeyState) -> StartRequest? {
        guard count(of: keyState) > 0, let targets = start.targets ?? start.audience.map(StartTargets.init)
        else { return nil }
        let candidates: [StartRequest]? =
            targets.topics.first.map { index.requests(topic: $0, app: start.app) }
            ?? targets.names(app: start.app).first.map(index.requests(naming:))
        return candidates?.first {
            $0.keyState === keyState && timetable.isAhead($0) && Set($0.targets.topics) == Set(targets.topics)
                && Set($0.targets.recipients) == Set(targets.recipients)
        }
    }

    func refusal(toReplace former: StartRequest, with start: PublishInput) -> Fault? {
        if let revision = start.revision, let stored = former.storedEvent.record.revision, revision < stored {
            return Fault(.superseded, "revision \(revision) is lower than the scheduled start's revision \(stored)")
        }
        let keyState: KeyState = former.keyState
        let time: WallTime = start.notBeforeMilliseconds ?? now
        if let fault = timelineFault(of: keyState, startingAt: time), !replacesState(start, in: keyState) {
            return fault
        }
        return endFault(of: keyState, startingAt: time)
    }

    /// Cancels the scheduled start that a newly accepted one replaces, if any. Returns whether the new start also
    /// becomes the activity's state (see `replacesState`).
    package func makeWay(for start: PublishInput, in keyState: KeyState) -> Bool {
        defer { request(replacedBy: start, keyState).map(cancel) }
        return replacesState(start, in: keyState)
    }

    /// Whether a start for the running instance becomes its newest state, instead of only adding to the audience. It
    /// does if all earlier starts are cancelled or replaced by it, and no device has the present state.
    package func replacesState(_ start: PublishInput, in keyState: KeyState) -> Bool {
        let former: StartRequest? = request(replacedBy: start, keyState)
        let lost: [StartRequest] = records[keyState].map { $0.lostStarts.replaced(by: start, in: $0) } ?? []
        func isGone(_ request: StartRequest) -> Bool {
            request.isCancelled || request === former || lost.contains { $0 === request }
        }
        guard start.audience?.isLasting != true, let plan = records[keyState], plan.anchor.map(isGone) == true,
            count(of: keyState) == (former == nil ? 0 : 1), let state = keyState.newest, !state.isEnd,
            state.isDue(now: context.now) || state === former?.storedEvent, keyState.participation == nil
        else { return false }
        let mayHaveReachedTokens: Bool = !state.isStart && keyState.tokenCount > 0
        let hasLowerRevision: Bool = (start.revision ?? .max) < (state.record.revision ?? .min)
        guard !mayHaveReachedTokens, !hasLowerRevision else { return false }
        return !plan.mayHaveCards && plan.requests.all.allSatisfy { isGone($0.value) }
    }
}
