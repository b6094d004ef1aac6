import CarillonRandomness

/// Virtual time, with the actions that wait for it. It also lets the kit's tasks run between two actions.
@MainActor final class Timeline {
    static let epoch: Int64 = 1_800_000_000_000

    /// In milliseconds since 1970.
    private(set) var now = Timeline.epoch
    /// The first thing that went wrong. It stops the story.
    private(set) var failure: String?
    /// Set whenever the kit has been called or has run, so that it may have tasks left.
    var isKitBusy = false
    /// Tasks that have been resumed, and may still be on their way back to the main actor.
    var resumingCount = 0
    /// The latest first.
    private var actions: [(at: Int64, run: @MainActor () -> Void)] = []
    private var random: SplitMix64
    private let isTraced: Bool

    init(seed: UInt64, isTraced: Bool) { (random, self.isTraced) = (SplitMix64(seed: ~seed), isTraced) }

    func draw(_ range: ClosedRange<Int64>) -> Int64 { range.lowerBound + random.below(Int64(range.count)) }

    func drawPushDelay() -> Int64 { draw(0...3) == 0 ? draw(500...3_000) : draw(20...200) }

    func after(_ delay: Int64, _ action: @escaping @MainActor () -> Void) {
        let time = now + max(0, delay)
        actions.insert((time, action), at: actions.lastIndex { $0.at > time }.map { $0 + 1 } ?? 0)
    }

    func run(for duration: Int64, until isDone: () -> Bool = { false }) async {
        let end = now + duration
        await finishTasks()
        while failure == nil, !isDone() {
            guard let next = actions.last, next.at <= end else { return now = end }
            actions.removeLast()
            now = next.at
            next.run()
            await finishTasks()
        }
    }

    /// The main actor runs its tasks in order, so an empty one comes after all that are ready.
    func finishTasks() async {
        while isKitBusy || resumingCount > 0 {
            isKitBusy = false
            await Task { @MainActor in }.value
        }
    }

    func fail(_ text: String) {
        trace("FAILED: \(text)")
        failure = failure ?? "\(text), at \(Time.text(now - Self.epoch))"
    }

    func trace(_ text: @autoclosure () -> String) {
        if isTraced { print("[\(Time.text(now - Self.epoch))] \(text())") }
    }

    func discardActions() { actions = [] }
}
