/// A bounded queue from any thread to one loop, which takes all queued elements at once.
///
/// Each sender's elements keep their order. A post that would exceed `capacity` adds nothing and returns false; the
/// caller decides what overflow means and counts it. Only the first post after a `take` signals `wakeup`, so the reader
/// must call `take` after clearing the wake-up and before it sleeps again.
public final class Mailbox<Element: Sendable>: Sendable {
    private struct State {
        var elements: [Element] = []
        var signalled = false
        var closed = false
        var posted: UInt64 = 0
    }

    /// The largest array capacity that is kept while the mailbox is empty.
    private static var capacityKept: Int { 8_192 }

    private let state = Lock(State())
    /// Wakes the reader; several mailboxes of one loop may share it.
    public let wakeup: Wakeup
    /// Most elements that may wait.
    public let capacity: Int

    /// Makes a mailbox for at most `capacity` waiting elements that wakes its reader through `wakeup`.
    public init(capacity: Int, wakeup: Wakeup = Wakeup()) {
        precondition(capacity > 0)
        self.capacity = capacity
        self.wakeup = wakeup
    }

    /// Adds one element; false when the mailbox is full or closed.
    @discardableResult
    public func post(_ element: Element) -> Bool {
        add(1) { $0.append(element) }
    }

    /// Adds a batch in order, all or nothing; false when it does not fit or the mailbox is closed.
    @discardableResult
    public func post(_ batch: [Element]) -> Bool {
        batch.isEmpty ? true : add(batch.count) { $0.append(contentsOf: batch) }
    }

    private func add(_ count: Int, _ append: (inout [Element]) -> Void) -> Bool {
        let (accepted, wake) = state.withLock { state in
            guard !state.closed, state.elements.count + count <= capacity else { return (false, false) }
            append(&state.elements)
            state.posted += UInt64(count)
            defer { state.signalled = true }
            return (true, !state.signalled)
        }
        if wake { wakeup.signal() }
        return accepted
    }

    /// Replaces the contents of `batch` with all queued elements. The arrays are swapped, so senders reuse the old
    /// storage of `batch`. If nothing is queued, large arrays are freed, so that one burst does not hold memory
    /// forever.
    public func take(into batch: inout [Element]) {
        if !batch.isEmpty { batch.removeAll(keepingCapacity: true) }
        state.withLock { state in
            swap(&state.elements, &batch)
            state.signalled = false
            if batch.isEmpty, state.elements.capacity > Self.capacityKept { state.elements = [] }
        }
        if batch.isEmpty, batch.capacity > Self.capacityKept { batch = [] }
    }

    /// Refuses all further posts. Elements that are already queued can still be taken.
    public func close() {
        state.withLock { $0.closed = true }
    }

    /// Whether `close` was called.
    public var isClosed: Bool { state.withLock { $0.closed } }

    /// The total number of elements accepted so far, usable as a position in their sequence.
    public var posted: UInt64 { state.withLock { $0.posted } }

    /// How many elements wait at this moment.
    public var count: Int { state.withLock { $0.elements.count } }
}
