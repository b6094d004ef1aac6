import CarillonActivityTypes
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Holds published starts (`StartRequest`) while they wait for their turn, for a time, or for the app's budget.
final class StartQueue {
    /// Devices that wait for the budget together.
    struct Chunk {
        let request: StartRequest
        let devices: [DeviceName]
        let isFirstPass: Bool
        let provider: PushProvider
    }

    private var ready = FIFO<StartRequest>()
    /// When waiting starts are woken: after a pause, or at a date.
    private var pauses = TimeLine<BootTime, StartRequest>()
    private var alarms = TimeLine<WallTime, StartRequest>()
    private var chunks: [UInt64: Chunk] = [:]
    private var serial: UInt64 = 0
    private let context: OwnerContext
    private let scheduler: SendScheduler

    init(context: OwnerContext, scheduler: SendScheduler) {
        self.context = context
        self.scheduler = scheduler
    }

    private var now: Moment { context.now }

    /// When the next start is ready or due to be woken; `.distantFuture` if none is waiting.
    var deadline: BootTime {
        guard ready.isEmpty else { return now.boot + 1 }
        let alarm = alarms.first.map { now.boot + max(1, $0.time - now.wall) }
        return min(pauses.first?.time ?? .distantFuture, alarm ?? .distantFuture)
    }

    /// Queues a published start for `next`, unless it takes no more devices, is already queued, or waits for a timer or
    /// the budget.
    func wake(_ request: StartRequest) {
        guard request.wait == .idle, request.closure == nil else { return }
        request.wait = .turn
        ready.append(request)
    }

    func pause(_ request: StartRequest, for milliseconds: Int64, because delay: Delay) {
        guard request.wait == .idle, request.closure == nil else { return }
        request.wait = .timer(delay)
        pauses.append(TimeLine.Entry(item: request, time: now.boot + milliseconds))
    }

    /// Wakes the published start at `time`.
    func setAlarm(for request: StartRequest, at time: WallTime) {
        if alarms.hasDoubled { alarms.keep { $0.item.closure == nil } }
        alarms.append(TimeLine.Entry(item: request, time: time))
    }

    /// Wakes the published starts whose time has come. Returns how many are then queued for `next`.
    func wakeDue() -> Int {
        while let request = pauses.takeDue(now.boot) ?? alarms.takeDue(now.wall) {
            if case .timer = request.wait { request.wait = .idle }
            wake(request)
        }
        return ready.count
    }

    func next() -> StartRequest? {
        ready.first?.wait = .idle
        return ready.removeFirst()
    }

    /// Parks a start until its paused app is resumed.
    func hold(_ request: StartRequest) {
        if request.wait == .idle, request.closure == nil { request.wait = .timer(.pause) }
        scheduler.paused.add(request.keyState)
    }

    // MARK: Budget

    /// Asks `Admission` for the budget to start a chunk's devices. Each chunk has a key handle of its own, so the
    /// pacing of the activity's key does not delay it.
    func requestBudget(for chunk: Chunk) {
        serial += 1
        let keyHandle = ChunkKind.starts.keyHandle(serial: serial)
        chunks[keyHandle] = chunk
        chunk.request.wait = .budget(keyHandle: keyHandle)
        let isUrgent = chunk.request.storedEvent.record.important && !chunk.request.hasTopics
        scheduler.request(
            keyHandle: keyHandle, for: chunk.request.keyState, cost: chunk.devices.count, isUrgent: isUrgent)
    }

    func takeChunk(_ keyHandle: UInt64) -> Chunk? {
        chunks[keyHandle]?.request.wait = .idle
        return chunks.removeValue(forKey: keyHandle)
    }

    func holdsFirstPass(of request: StartRequest) -> Bool {
        if case .budget(let keyHandle) = request.wait { chunks[keyHandle]?.isFirstPass == true } else { false }
    }

    func cancel(_ request: StartRequest) {
        if case .budget(let keyHandle) = request.wait, takeChunk(keyHandle) != nil {
            scheduler.withdraw(keyHandle: keyHandle)
        }
    }
}
