/// Produces elements on a second thread while the caller's thread consumes the earlier ones.
public enum ReadAhead {
    /// The number of elements that are passed on together, so that the threads seldom wake each other.
    private static let pieceCount = 512
    /// The most batches of `pieceCount` elements that may await the consumer. The reading thread pauses at this limit.
    private static let piecesMax = 8

    /// Runs `read` on a new thread called `name`, and passes each element that it emits to `use` on the calling thread,
    /// in order. An error from `read` is rethrown after all elements were used. Use it only at startup, because it
    /// traps if no thread can be created.
    public static func run<Element: Sendable, Failure: Error>(
        name: String, read: @escaping @Sendable ((Element) -> Void) throws(Failure) -> Void, use: (Element) -> Void
    ) throws(Failure) {
        let mailbox = Mailbox<[Element]>(capacity: piecesMax)
        let reader = LoopThread(name: name)
        let failure = Lock<Failure?>(nil)
        reader.start {
            var piece: [Element] = []
            func post() {
                while !mailbox.post(piece) { pause(until: reader.wakeup) }
                piece = []
            }
            do throws(Failure) {
                try read { element in
                    piece.append(element)
                    if piece.count == pieceCount { post() }
                }
            } catch {
                failure.withLock { $0 = error }
            }
            post()
            mailbox.close()
            mailbox.wakeup.signal()
        }
        var pieces: [[Element]] = []
        var isLast = false
        while !isLast {
            pause(until: mailbox.wakeup)
            // `isClosed` is read before `take`, so that no element can be posted after the final `take`.
            isLast = mailbox.isClosed
            mailbox.take(into: &pieces)
            reader.wakeup.signal()
            for piece in pieces { piece.forEach(use) }
        }
        reader.join()
        if let error = failure.withLock({ $0 }) { throw error }
    }

    private static func pause(until wakeup: Wakeup) {
        wakeup.wait()
        wakeup.clear()
    }
}
