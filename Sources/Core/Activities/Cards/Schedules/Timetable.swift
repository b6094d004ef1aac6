import CarillonActivityTypes
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// The scheduled starts that are not due yet. While an activity has one, it is neither ended for being idle nor
/// forgotten, and both timers restart when the start is due. Until then no other row depends on that time, so moving a
/// start changes only the start.
final class Timetable {
    /// Each activity's scheduled starts, by `EventID.mark`. No inner map is empty.
    private var waiting = LargeMap<KeyState, [UInt64: StartRequest]>()

    private let context: OwnerContext
    private let events: EventLayer

    init(context: OwnerContext, events: EventLayer) {
        self.context = context
        self.events = events
    }

    func activities(atMost count: Int) -> [KeyState] { waiting.last(count).map(\.key) }

    func count(of keyState: KeyState) -> Int { waiting[keyState]?.count ?? 0 }

    /// Up to `count` of the activity's scheduled starts, the earliest first.
    func requests(of keyState: KeyState, atMost count: Int) -> [StartRequest] {
        var earliest: [(rank: (WallTime, UInt64), request: StartRequest)] = []
        for request in (waiting[keyState] ?? [:]).values {
            let rank: (WallTime, UInt64) = (request.dueAt, request.storedEvent.originalSequence)
            let index: Int = earliest.lastIndex { $0.rank < rank }.map { $0 + 1 } ?? 0
            guard index < count else { continue }
            earliest.insert((rank, request), at: index)
            if earliest.count > count { earliest.removeLast() }
        }
        return earliest.map(\.request)
    }

    /// Whether the start is scheduled and not due yet, so that it can still be moved or cancelled. A former owner may
    /// have sent one that is due.
    func isAhead(_ request: StartRequest) -> Bool { contains(request) && request.dueAt > context.now.wall }

    /// Adds a start if it is scheduled and has no outcome yet. Call it for every `StartRequest` that is opened.
    func add(_ request: StartRequest) {
        let record: EventRecord = request.storedEvent.record
        guard record.state(isSettled: false) == .pending else { return }
        if request.outcome.isFinal {
            request.plan.lastScheduledAt = max(request.plan.lastScheduledAt, request.dueAt)
        } else {
            waiting.change(request.keyState, from: [:]) { $0[record.eventMark] = request }
        }
    }

    func remove(_ request: StartRequest) {
        guard contains(request) else { return }
        waiting.change(request.keyState) { $0[request.storedEvent.record.eventMark] = nil }
        waiting.removeValue(forKey: request.keyState, if: \.isEmpty)
    }

    /// If a scheduled start has become due, takes it off the timetable and restarts the activity's timers. Call it
    /// before the start gets a channel or sends anything. A later owner may safely do it again.
    func beginIfDue(_ request: StartRequest) {
        guard contains(request), !isAhead(request) else { return }
        let keyState: KeyState = request.keyState
        let time: WallTime = request.dueAt
        remove(request)
        request.plan.lastScheduledAt = max(request.plan.lastScheduledAt, time)
        restartTimers(for: request, at: time)
        // The new cards get earlier updates as soon as they subscribe, so make their stale dates count from the start.
        for case let state? in [keyState.participation, keyState.newest] where state.record.event == .update {
            guard state.record.dueAtMilliseconds < time, !state.isExpired(now: context.now) else { continue }
            state.redate(to: time, payload: StaleDate.payload(of: state.record, countingFrom: time))
            if state === keyState.newest {
                events.writer.touchRecord(keyState)
            } else {
                events.writer.writeProtected(keyState)
            }
        }
    }

    /// Postpones the activity's automatic end so that its idle time counts from `time`, and marks the activity as used.
    /// The start's `end_after_idle_s` applies, or else the newest event's.
    func restartTimers(for request: StartRequest, at time: WallTime) {
        let keyState: KeyState = request.keyState
        keyState.noteUse(now: context.now, notBefore: nil)
        guard let former = keyState.idleEndMilliseconds,
            let idle = request.storedEvent.record.idleSeconds ?? keyState.newest?.record.idleSeconds
        else { return }
        keyState.setIdleEnd(atSeconds: max(former.seconds, time.secondsRoundedUp + idle))
        events.writer.touchRecord(keyState)
        events.timers.watch(keyState)
    }

    private func contains(_ request: StartRequest) -> Bool {
        waiting[request.keyState]?[request.storedEvent.record.eventMark] === request
    }
}
