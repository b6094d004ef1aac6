import CarillonPrimitives

/// A queue in which senders take turns, one element each. The elements of one sender keep their order, except
/// that those that may wait come after the others.
public struct FairQueue<Sender: Hashable, Element> {
    private struct Queue {
        var urgent = FIFO<Element>()
        var deferred = FIFO<Element>()

        var isEmpty: Bool { urgent.isEmpty && deferred.isEmpty }

        mutating func append(_ element: Element, mayWait: Bool) {
            if mayWait { deferred.append(element) } else { urgent.append(element) }
        }

        mutating func removeFirst() -> Element? { urgent.isEmpty ? deferred.removeFirst() : urgent.removeFirst() }
    }

    /// The waiting elements of each sender. A sender with none has no entry.
    private var queues: [Sender: Queue] = [:]
    private var turns = FIFO<Sender>()

    /// Makes an empty queue.
    public init() {}

    /// Whether nothing waits.
    public var isEmpty: Bool { turns.isEmpty }

    /// Adds an element behind those of its sender. With `mayWait`, the sender's later elements without it go first.
    public mutating func append(_ element: Element, from sender: Sender, mayWait: Bool = false) {
        if queues[sender] == nil { turns.append(sender) }
        queues[sender, default: Queue()].append(element, mayWait: mayWait)
    }

    /// Takes out the next element of the sender whose turn it is; nil when there is none.
    public mutating func removeFirst() -> Element? {
        guard let sender = turns.removeFirst(), let index = queues.index(forKey: sender) else { return nil }
        let element = queues.values[index].removeFirst()
        if queues.values[index].isEmpty { queues.remove(at: index) } else { turns.append(sender) }
        return element
    }
}
