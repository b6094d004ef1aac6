/// A name's events that have no outcome yet, oldest first. There is seldom more than one, which needs no allocation.
package struct UnsettledEvents: RandomAccessCollection {
    private var oldest: Sending?
    private var later: [Sending] = []

    package var startIndex: Int { 0 }
    package var endIndex: Int { oldest == nil ? 0 : 1 + later.count }

    package subscript(position: Int) -> Sending {
        if position == 0, let oldest { oldest } else { later[position - 1] }
    }

    mutating func append(_ sending: Sending) {
        if oldest == nil { oldest = sending } else { later.append(sending) }
    }

    mutating func remove(_ sending: Sending) {
        if oldest === sending {
            oldest = later.isEmpty ? nil : later.removeFirst()
        } else {
            later.removeAll { $0 === sending }
        }
        // Most names rest for long, so an empty list gives its memory back.
        if later.isEmpty { later = [] }
    }
}
