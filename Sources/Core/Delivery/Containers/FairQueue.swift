import CarillonPrimitives

/// A queue in which senders take turns, one element each. The elements of one sender keep their order.
public struct FairQueue<Sender: Hashable, Element> {
    /// The waiting elements of each sender. A sender with none has no entry.
    private var queues: [Sender: FIFO<Element>] = [:]
    private var turns = FIFO<Sender>()

    /// Makes an empty queue.
    public init() {}

    /// Whether nothing waits.
    public var isEmpty: Bool { turns.isEmpty }

    /// Adds an element behind those of its sender.
    public mutating func append(_ element: Element, from sender: Sender) {
        if queues[sender] == nil { turns.append(sender) }
        queues[sender, default: FIFO()].append(element)
    }

    /// Takes out the oldest element of the sender whose turn it is; nil when there is none.
    public mutating func removeFirst() -> Element? {
        guard let sender = turns.removeFirst(), let index = queues.index(forKey: sender) else { return nil }
        let element = queues.values[index].removeFirst()
        if queues.values[index].isEmpty { queues.remove(at: index) } else { turns.append(sender) }
        return element
    }
}
