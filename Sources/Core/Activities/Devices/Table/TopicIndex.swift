import CarillonPrimitives

/// A position in an iteration over a topic's devices. The iteration starts over if the `DeviceTable` is replaced.
package struct TopicCursor: Hashable, Sendable {
    package var isFinished: Bool = false
    package var nextSlot: Int = 0
    var tableVersion: Int = 0

    package init() {}

    init(isFinished: Bool, nextSlot: Int, tableVersion: Int) {
        self.isFinished = isFinished
        self.nextSlot = nextSlot
        self.tableVersion = tableVersion
    }
}

/// The devices of each topic, as their slots in `DeviceTable`. A device keeps its slot, so a walk in the order of slots
/// neither misses nor repeats it while others come and go.
struct TopicIndex {
    private struct Topic: Hashable {
        let app: UInt16
        let name: [UInt8]

        func hash(into hasher: inout Hasher) {
            hasher.combine(app)
            name.withUnsafeBytes { hasher.combine(bytes: $0) }
        }
    }

    private var members = LargeMap<Topic, SlotSet>()

    var isEmpty: Bool { members.isEmpty }
    var count: Int { members.count }

    func topic(at position: Int) -> (app: UInt16, name: [UInt8], followerCount: Int) {
        let (topic, slots) = members.entry(at: position)
        return (topic.app, topic.name, slots.count)
    }

    func slots(of topic: [UInt8], app: UInt16) -> SlotSet { members[Topic(app: app, name: topic)] ?? SlotSet() }

    /// Changes the topics of the device in `slot` from `old` to `new`. Returns whether it has gained a topic.
    mutating func move(_ slot: Int, app: UInt16, from old: [[UInt8]], to new: [[UInt8]]) -> Bool {
        let kept: Set<[UInt8]> = old.isEmpty ? [] : Set(old).intersection(new)
        for name in old where !kept.contains(name) {
            let topic = Topic(app: app, name: name)
            members.change(topic) { $0.remove(slot) }
            members.removeValue(forKey: topic) { $0.count == 0 }
        }
        for name in new where !kept.contains(name) {
            members.change(Topic(app: app, name: name), from: SlotSet()) { $0.insert(slot) }
        }
        return new.count > kept.count
    }

    mutating func shrink(by count: Int) {
        for _ in 0..<min(count, members.count) { members.removeValue(forKey: members.entry(at: members.count - 1).key) }
    }
}

/// A sorted set of `DeviceTable` slots. It is stored as short arrays (runs), so that an insertion or removal shifts
/// only one of them.
package struct SlotSet {
    private static let runMax: Int = 512

    /// The runs in ascending order. None is empty.
    private var runs: [[Int32]] = []
    package private(set) var count: Int = 0

    mutating func insert(_ slot: Int) {
        if runs.isEmpty { runs = [[]] }
        let (run, offset) = position(of: slot)
        guard offset == runs[run].count || runs[run][offset] != slot else { return }
        runs[run].insert(Int32(slot), at: offset)
        count += 1
        guard runs[run].count == Self.runMax else { return }
        let full = runs[run]
        let half = Self.runMax / 2
        runs.replaceSubrange(run...run, with: [Array(full[..<half]), Array(full[half...])])
    }

    mutating func remove(_ slot: Int) {
        guard count > 0 else { return }
        let (run, offset) = position(of: slot)
        guard offset < runs[run].count, runs[run][offset] == slot else { return }
        runs[run].remove(at: offset)
        count -= 1
        if runs[run].isEmpty { runs.remove(at: run) }
    }

    func contains(_ slot: Int) -> Bool {
        guard count > 0 else { return false }
        let (run, offset) = position(of: slot)
        return offset < runs[run].count && runs[run][offset] == slot
    }

    /// How many slots in the set are at or above `first`.
    package func count(from first: Int) -> Int {
        guard count > 0, first > 0 else { return count }
        let (run, offset) = position(of: first)
        return runs[run...].reduce(-offset) { $0 + $1.count }
    }

    /// Up to `most` slots at or above `first`, in ascending order. `next` is the slot at which to continue, or nil at
    /// the end.
    func page(from first: Int, atMost most: Int) -> (slots: [Int], next: Int?) {
        page(from: first, atMost: most, testing: .max) { _ in true }
    }

    /// Like `page(from:atMost:)`, but returns only slots for which `isWanted` is true, and stops after examining
    /// `tests` slots.
    func page(from first: Int, atMost most: Int, testing tests: Int, where isWanted: (Int) -> Bool) -> (
        slots: [Int], next: Int?
    ) {
        var tests: Int = tests
        guard count > 0 else { return ([], nil) }
        let (run, offset) = position(of: first)
        var found: [Int] = []
        for index in run..<runs.count {
            for slot in runs[index].dropFirst(index == run ? offset : 0) {
                guard found.count < most, tests > 0 else { return (found, Int(slot)) }
                tests -= 1
                if isWanted(Int(slot)) { found.append(Int(slot)) }
            }
        }
        return (found, nil)
    }

    private func position(of slot: Int) -> (run: Int, offset: Int) {
        let run = bisect(runs.count - 1) { Int(runs[$0 + 1][0]) > slot }
        let slots = runs[run]
        return (run, bisect(slots.count) { Int(slots[$0]) >= slot })
    }
}

/// Binary search: the first number below `end` for which `holds` is true, or else `end`. Once true, `holds` must stay
/// true for all higher numbers.
func bisect(_ end: Int, _ holds: (Int) -> Bool) -> Int {
    var low = 0
    var high = end
    while low < high {
        let middle = (low + high) / 2
        if holds(middle) { high = middle } else { low = middle + 1 }
    }
    return low
}
