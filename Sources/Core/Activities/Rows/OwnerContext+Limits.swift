package import CarillonActivityTypes

/// The ceilings that apply now. Refusals and warnings both ask here. `own` is how much of `count` the app in question
/// has.
extension OwnerContext {
    package func usage(_ capacity: Capacity, count: Int, own: Int, most: Int) -> CapacityUsage {
        guard settings.followsMemory(capacity) else { return CapacityUsage(capacity, count: count, most: most) }
        return CapacityUsage(capacity, count: count, most: raised(most, capacity, count, own), followsMemory: true)
    }

    package func usage(_ capacity: Capacity, of producer: [UInt8], count: Int, own: Int, most: Int) -> CapacityUsage {
        let name = String(decoding: producer, as: UTF8.self)
        let most: Int = shards.scaled(most)
        guard settings.followsMemory(capacity, of: producer) else {
            return CapacityUsage(capacity, of: name, count: count, most: most)
        }
        return CapacityUsage(
            capacity, of: name, count: count, most: raised(most, capacity, count, own), followsMemory: true)
    }

    package func isFull(_ capacity: Capacity, count: Int, own: @autoclosure () -> Int, most: Int) -> Bool {
        count >= most && usage(capacity, count: count, own: own(), most: most).isFull
    }

    package func isFull(_ capacity: Capacity, of producer: [UInt8], count: Int, own: @autoclosure () -> Int, most: Int)
        -> Bool
    {
        count >= most && usage(capacity, of: producer, count: count, own: own(), most: most).isFull
    }

    private func raised(_ most: Int, _ capacity: Capacity, _ count: Int, _ own: Int) -> Int {
        max(most, count + memoryRoom.headroom(of: capacity, beyond: most, holding: min(own, count)))
    }
}

/// How much of a shared resource each app uses.
package struct AppCounts: Sendable {
    private var counts: [Int] = []

    package init() {}

    package subscript(app: UInt16) -> Int { Int(app) < counts.count ? counts[Int(app)] : 0 }
    package var largest: Int { counts.max() ?? 0 }
    package var total: Int { counts.reduce(0, +) }

    package mutating func add(_ change: Int, to app: UInt16) {
        while counts.count <= app { counts.append(0) }
        counts[Int(app)] += change
    }
}
